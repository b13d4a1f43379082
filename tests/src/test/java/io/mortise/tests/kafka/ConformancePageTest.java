// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ApacheKafka;

import org.apache.kafka.tools.BrokerApiVersionsCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables of docs/conformance/kafka.md say what Kafka's own tool finds that Mortise and a real
 * Apache Kafka advertise.
 */
@Timeout(value = 600, unit = TimeUnit.SECONDS)
@Tag("system")
class ConformancePageTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String ABSENT = "not advertised";
    private static final Pattern PRINTED =
            Pattern.compile("(\\w+)\\((\\d+)\\): (\\d+(?: to \\d+)?)");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| (\\d+) \\| (\\w+) \\|([^|]*)\\|([^|]*)\\|([^|]*)\\|");
    private static final Pattern TEST = Pattern.compile("`(\\w+Test)`");

    /**
     * @param api key and name
     */
    private record Row(String api, String kafka, String mortise, String tests) {}

    @TempDir Path data;

    @Test
    void mortiseAdvertisesWhatThePageSays() throws Exception {
        try (var broker = new KafkaBroker(data)) {
            assertThat(advertised(broker.bootstrap()))
                    .containsExactlyInAnyOrderEntriesOf(column(Row::mortise));
        }
    }

    @Test
    void apacheKafkaAdvertisesWhatThePageSays() throws Exception {
        try (var kafka = new ApacheKafka()) {
            assertThat(advertised(kafka.bootstrap()))
                    .containsExactlyInAnyOrderEntriesOf(column(Row::kafka));
        }
    }

    @Test
    void whatIsAdvertisedIsSoInAllOfKafkasVersionsAndHasATest() throws Exception {
        Set<String> tests = testClasses();
        assertThat(TEST.matcher(page()).results().map(it -> it.group(1))).isSubsetOf(tests);
        for (Row row : rows()) {
            if (!row.mortise.equals(ABSENT)) {
                assertThat(row.mortise).as(row.api).isEqualTo(row.kafka);
                assertThat(row.tests).as(row.api).containsPattern(TEST);
            }
        }
    }

    /** Versions by key and name. */
    private static Map<String, String> advertised(String bootstrap) {
        String printed = new AdminTool(BrokerApiVersionsCommand::main, bootstrap).run("");
        return PRINTED.matcher(printed)
                .results()
                .collect(
                        Collectors.toMap(
                                it -> it.group(2) + " " + it.group(1),
                                it -> it.group(3).replace(" to ", "-")));
    }

    private static Map<String, String> column(Function<Row, String> versions) throws IOException {
        return rows().stream()
                .filter(row -> !versions.apply(row).equals(ABSENT))
                .collect(Collectors.toMap(Row::api, versions));
    }

    private static List<Row> rows() throws IOException {
        return ROW.matcher(page())
                .results()
                .map(
                        it ->
                                new Row(
                                        it.group(1) + " " + it.group(2),
                                        it.group(3).strip(),
                                        it.group(4).strip(),
                                        it.group(5)))
                .toList();
    }

    private static String page() throws IOException {
        return Files.readString(ROOT.resolve("docs/conformance/kafka.md"));
    }

    private static Set<String> testClasses() throws IOException {
        try (Stream<Path> whole = Files.walk(ROOT.resolve("tests/src/test/java"));
                Stream<Path> own =
                        Files.walk(ROOT.resolve("plugins/protocol-kafka/src/test/java"))) {
            return Stream.concat(whole, own)
                    .map(it -> it.getFileName().toString().replace(".java", ""))
                    .collect(Collectors.toSet());
        }
    }
}
