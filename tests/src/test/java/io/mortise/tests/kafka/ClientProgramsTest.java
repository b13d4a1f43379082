// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.amqp.ForeignProgram;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Client libraries and Kafka's own verifying tools, each in a process of its own.
 *
 * <p>Every library does the same for a name N: it writes 100 records to {@code N-in}; reads them in
 * the group {@code N-copy}; copies them to {@code N-out} with the group's offsets, in a transaction
 * that it aborts and in one that it commits; reads {@code N-out} in the group {@code N-read},
 * prints each record and commits. Then it reads and prints the {@link TopicWithGaps}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class ClientProgramsTest {
    private static final int COPIED = 100;
    private static final int VERIFIED = 2_000;

    private final List<ForeignProgram> programs = new ArrayList<>();
    private Path folder;
    private KafkaBroker broker;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        // Written before a restart, so that the clients read it from files.
        try (var earlier = new KafkaBroker(folder.resolve("data"), TopicWithGaps.BROKER_CONFIG);
                var itsAdmin = earlier.admin()) {
            TopicWithGaps.create(earlier, itsAdmin);
        }
        broker = new KafkaBroker(folder.resolve("data"));
        admin = broker.admin();
    }

    @AfterAll
    void stop() {
        programs.forEach(ForeignProgram::close);
        admin.close();
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({"4.4, consumer", "3.9, classic", "2.8, classic"})
    void kafkasJavaClient(String version, String protocol) throws Exception {
        int major = Integer.parseInt(version.substring(0, 1));
        Path jar = major == 4 ? placeOf(Admin.class) : OldKafkaClient.jar(major);
        String classPath =
                String.join(
                        File.pathSeparator,
                        jar.toString(),
                        placeOf(LoggerFactory.class).toString(),
                        placeOf(CopyingClient.class).toString());
        String name = "java" + major;
        var command = JavaCommand.of(classPath, CopyingClient.class.getName(), name, protocol);
        assertThat(copies(name, command)).contains("version " + version);
    }

    @Test
    void librdkafkaOfDebian() throws Exception {
        ForeignProgram.needPython("confluent_kafka");
        copies("debian", List.of(ForeignProgram.PYTHON, pythonCopy(), "debian"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    @Tag("deep")
    void librdkafkaOfCondaForge(String protocol) throws Exception {
        String python = TestTools.program("python", "python-confluent-kafka").toString();
        copies(protocol, List.of(python, pythonCopy(), protocol, "group.protocol=" + protocol));
    }

    /** This library has no transactions: it also returns aborted records and markers. */
    @Test
    void kafkaPythonReadsPastGaps() throws Exception {
        ForeignProgram.needPython("kafka");
        Path script = ForeignProgram.CLIENTS.resolve("python/kafka_python_gaps.py");
        assertThat(gapValues(run(List.of(ForeignProgram.PYTHON, script.toString())).succeeds()))
                .filteredOn(it -> it.startsWith("kept"))
                .isEqualTo(TopicWithGaps.VALUES);
    }

    @Test
    void aConsumerReachesAnEndThatConsistsOfEmptyBatches() {
        assertThat(Stored.values(broker.bootstrap(), "gaps", "read_committed"))
                .isEqualTo(TopicWithGaps.VALUES);
    }

    /** KafkaJS would otherwise repeat such a fetch without a pause. */
    @Test
    void aFetchThatFindsOnlyEmptyBatchesWaits() {
        var gaps = new TopicPartition("gaps", 0);
        try (var consumer = broker.consumer("fetch.max.wait.ms", 25_000)) {
            consumer.assign(List.of(gaps));
            long last = consumer.endOffsets(List.of(gaps)).get(gaps) - 1;
            consumer.seek(gaps, last);
            consumer.poll(Duration.ofMillis(300));
            assertThat(consumer.position(gaps)).isEqualTo(last);
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    @Test
    void kafkaJs() throws Exception {
        Path script = ForeignProgram.withNodeModules("kafkajs").resolve("copy.mjs");
        copies("js", List.of("node", script.toString(), "js"));
    }

    @Test
    void verifiableConsumerGetsWhatVerifiableProducerWasAcknowledged() throws Exception {
        create("verified");
        String common = " --topic verified --max-messages " + VERIFIED;
        var producer = tool("VerifiableProducer --acks -1 --repeating-keys 7" + common);
        var consumer = tool("VerifiableConsumer --group-id verifier --verbose" + common);

        List<String> acknowledged = records(producer.succeeds(), "producer_send_success");
        assertThat(acknowledged).hasSize(VERIFIED);
        assertThat(records(consumer.succeeds(), "record_data"))
                .containsExactlyInAnyOrderElementsOf(acknowledged);
        assertThat(Stored.offsets(admin, "verifier")).isEqualTo(VERIFIED);
    }

    /** Runs a library's program, checks what it has left, and gives what it printed. */
    private String copies(String name, List<String> command) throws Exception {
        create(name + "-in");
        create(name + "-out");
        String printed = run(command).succeeds();

        List<String> copies = IntStream.range(0, COPIED).mapToObj(i -> "committed " + i).toList();
        assertThat(printed.lines().filter(it -> it.startsWith("read ")).map(it -> it.substring(5)))
                .containsExactlyInAnyOrderElementsOf(copies);
        assertThat(Stored.values(broker.bootstrap(), name + "-out", "read_committed"))
                .containsExactlyInAnyOrderElementsOf(copies);
        assertThat(Stored.values(broker.bootstrap(), name + "-out", "read_uncommitted"))
                .hasSize(2 * COPIED);
        assertThat(Stored.offsets(admin, name + "-copy")).isEqualTo(COPIED);
        assertThat(Stored.offsets(admin, name + "-read")).isGreaterThan(2 * COPIED);
        assertThat(gapValues(printed)).isEqualTo(TopicWithGaps.VALUES);
        return printed;
    }

    private static List<String> gapValues(String printed) {
        return printed.lines()
                .filter(it -> it.startsWith("gaps "))
                .map(it -> it.substring(5))
                .toList();
    }

    private void create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 3, (short) 1))).all().get();
    }

    /** Place, key and value of each record that a tool's events of that name tell of. */
    private static List<String> records(String printed, String name) throws IOException {
        var json = new ObjectMapper();
        List<String> records = new ArrayList<>();
        for (String line : printed.lines().filter(it -> it.contains('"' + name + '"')).toList()) {
            JsonNode it = json.readTree(line);
            records.add(
                    it.get("partition") + "@" + it.get("offset") + it.get("key") + it.get("value"));
        }
        return records;
    }

    /** Starts a class of kafka-tools with its arguments. */
    private ForeignProgram tool(String line) throws IOException {
        String words =
                "-Djava.io.tmpdir=. org.apache.kafka.tools.%s --bootstrap-server %s"
                        .formatted(line, broker.bootstrap());
        return run(JavaCommand.of(System.getProperty("java.class.path"), words.split(" ")));
    }

    private ForeignProgram run(List<String> command) throws IOException {
        programs.add(new ForeignProgram(folder, broker.bootstrap(), command));
        return programs.getLast();
    }

    private static String pythonCopy() {
        return ForeignProgram.CLIENTS.resolve("python/kafka_copy.py").toString();
    }

    private static Path placeOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
