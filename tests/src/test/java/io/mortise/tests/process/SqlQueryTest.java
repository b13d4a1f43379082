// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.CommittedRecords;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.TestTools;
import io.mortise.tests.cluster.ClusterProcesses;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Runs connector-sql in the packaged broker: its manual's examples, kills and failovers. */
@Timeout(600)
@Tag("no-rerun")
@Tag("system")
class SqlQueryTest {

    private static final int KILLS = 10;
    private static final int FAILOVERS = 3;
    private static final int RECORDS_PER_HOUR = 600;
    private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final long firstHour = System.currentTimeMillis() / HOUR_MILLIS - 24;
    private int hours;

    @Test
    void theExamplesOfTheManualWork(@TempDir Path folder) throws Exception {
        TestTools.require("kcat", "mosquitto_pub", "mosquitto_sub");
        try (var broker = new BrokerProcess(folder).start()) {
            Path hot = Files.writeString(folder.resolve("hot.yaml"), blocks("yaml").getFirst());
            List<String> printed = new ArrayList<>();
            for (String line : blocks("sh").getFirst().lines().toList()) {
                if (line.startsWith("./mortise ")) {
                    run(broker, line.replace("./mortise ", "").replace("hot.yaml", hot.toString()));
                } else {
                    printed.addAll(Tool.run(broker, line));
                }
            }
            assertThat(printed).isEqualTo(blocks("text").getFirst().lines().toList());
            assertThat(run(broker, "connector try hot")).contains("\"celsius\":34.5");
            assertThatThrownBy(
                            () ->
                                    broker.command(
                                            "connector",
                                            "update",
                                            "hot",
                                            "--set",
                                            "sql=SELECT * FROM input LIMIT 1"))
                    .hasMessageContaining("line 1, column 21: LIMIT is not supported");

            // No valid message follows, so the clock must close the windows.
            Tool.run(broker, "mosquitto_pub -q 1 -t factory/line1/state -m broken");
            Path averages =
                    Files.writeString(
                            folder.resolve("averages.yaml"),
                            blocks("yaml").getLast().replace("1m", "100").replace("5s", "0"));
            run(broker, "topic create averages --partitions 1");
            run(
                    broker,
                    "connector create averages --set errors.tolerance=all --config " + averages);
            assertThat(results(broker, "averages", 2))
                    .map(it -> it.replaceAll("\"window_start\":\\d+00,", ""))
                    .containsExactly(
                            "{\"line\":\"line1\",\"mean\":21.5}",
                            "{\"line\":\"line2\",\"mean\":34.5}");
            assertThat(run(broker, "connector status averages -o json"))
                    .containsPattern("\"rejected\" ?: ?1\\b");
        }
    }

    @Test
    void problemsAreCountedAndAFailedQueryBlocksNoPublisher(@TempDir Path folder) throws Exception {
        TestTools.require("kcat", "mosquitto_pub");
        try (var broker = new BrokerProcess(folder).start()) {
            run(broker, "topic create numbers --partitions 1");
            createQuery(broker, "strict", "sql=SELECT sqrt(payload.n) FROM input");
            createQuery(
                    broker,
                    "roots",
                    "sql=SELECT sqrt(sum(payload.n)) FROM input",
                    "window.size.ms=1s",
                    "window.grace.ms=0",
                    "window.time=payload.t",
                    "errors.tolerance=all");
            String publish = "mosquitto_pub -q 1 -t numbers/a -m ";
            Tool.run(broker, publish + "'{\"t\":0,\"n\":-4}'");
            awaitStatus(broker, "strict", "state     FAILED");

            // Each client exits only after its acknowledgement.
            Tool.run(broker, publish + "'{\"t\":1000,\"n\":9}'");
            Tool.run(broker, publish + "'{\"t\":1,\"n\":1}'");
            Tool.run(broker, "echo '{\"t\":2,\"n\":1}' | kcat -b localhost:9092 -P -t numbers");

            assertThat(results(broker, "roots", 1)).containsExactly("{\"sqrt\":3.0}");
            awaitStatus(broker, "roots", "written   4");
            assertThat(run(broker, "connector status roots").lines())
                    .contains("late_records 2", "failed_groups 1", "rejected  0");
            var admin = new AdminClient(broker);
            String metric =
                    "mortise_connector_events_total{connector=\"roots\",event=\"EVENT\",task=\"0\"}";
            assertThat(admin.metric(metric.replace("EVENT", "late_records"))).isEqualTo(2);
            assertThat(admin.metric(metric.replace("EVENT", "failed_groups"))).isEqualTo(1);
        }
    }

    @Test
    @Tag("deep")
    void aBatchThatWouldFillTheHeapFailsOnlyItsQuery(@TempDir Path folder) throws Exception {
        TestTools.require("kcat", "mosquitto_pub");
        try (var broker =
                new BrokerProcess(folder).under("env", "MORTISE_JAVA_OPTS=-Xmx256m").start()) {
            run(broker, "topic create numbers --partitions 1");
            Tool.run(
                    broker,
                    "seq 3000 | sed \"s/.*/[$(seq -s, 1000)]/\" | kcat -b localhost:9092 -P -t"
                            + " numbers");
            broker.command(
                    "connector",
                    "create",
                    "wide",
                    "--plugin=connector-sql",
                    "--topics=numbers",
                    "--set=output.topic=wide",
                    "--set=window.gap.ms=10m",
                    "--set=state.max.bytes=4GB",
                    "--set=sql=SELECT min(p), avg(p) FROM input, UNNEST(payload) p GROUP BY offset,"
                            + " p");
            awaitStatus(broker, "wide", "raise -Xmx");
            broker.kill();
            broker.start();
            awaitStatus(broker, "wide", "raise -Xmx");
            Tool.run(broker, "mosquitto_pub -q 1 -t numbers/a -m 1");
        }
    }

    /** Prints the delays for the manual. */
    @Test
    @Tag("deep")
    void quietWindowsReachAConsumer(@TempDir Path folder) throws Exception {
        TestTools.require("kcat", "mosquitto_pub");
        try (var broker = new BrokerProcess(folder).start()) {
            run(broker, "topic create numbers --partitions 1");
            for (int grace : List.of(0, 2_000)) {
                String name = "grace" + grace;
                createQuery(
                        broker,
                        name,
                        "sql=SELECT sum(payload), window_end FROM input WHERE key = '" + name + "'",
                        "window.size.ms=500",
                        "window.grace.ms=" + grace);
                String consume =
                        "kcat -b localhost:9092 -C -q -X fetch.wait.max.ms=10 -o beginning -t "
                                + name;
                var delays = new LongSummaryStatistics();
                for (int i = 0; i < 10; i++) {
                    Tool.run(broker, "mosquitto_pub -q 1 -t numbers/" + name + " -m " + i);
                    String result = Tool.run(broker, consume + " -c " + (i + 1)).getLast();
                    long now = System.currentTimeMillis();
                    JsonNode row = new ObjectMapper().readTree(result);
                    assertThat(row.get("sum").asInt()).isEqualTo(i);
                    delays.accept(now - row.get("window_end").asLong() - grace);
                }
                System.out.println("ms after a grace of " + grace + " ms: " + delays);
            }
        }
    }

    @Test
    @Tag("deep")
    void everyResultExistsOnceAfterKills(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(folder).start()) {
            createQueries(broker);
            for (int i = 0; i < KILLS; i++) {
                load(broker);
                broker.kill();
                broker.start();
            }
            verify(broker);
        }
    }

    @Test
    @Tag("deep")
    void everyResultExistsOnceAfterFailovers(@TempDir Path folder) throws Exception {
        try (var cluster = new ClusterProcesses(folder, 3).start()) {
            createQueries(cluster.node(cluster.awaitInSync()));
            for (int i = 0; i < FAILOVERS; i++) {
                int active = cluster.awaitInSync();
                load(cluster.node(active));
                cluster.kill(active);
                cluster.awaitActive();
                cluster.restart(active);
            }
            verify(cluster.node(cluster.awaitInSync()));
        }
    }

    private static void createQueries(BrokerProcess broker) throws IOException {
        run(broker, "topic create numbers --partitions 3");
        createQuery(broker, "even", "sql=SELECT * FROM input WHERE payload % 2 = 0");
        createQuery(
                broker,
                "sums",
                "sql=SELECT count(*), sum(payload) FROM input",
                "window.size.ms=1h",
                "window.grace.ms=1h");
    }

    private static void createQuery(BrokerProcess broker, String name, String... settings)
            throws IOException {
        run(broker, "topic create " + name + " --partitions 1");
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "connector",
                                "create",
                                name,
                                "--plugin=connector-sql",
                                "--topics=numbers",
                                "--set=batch.max.records=10",
                                "--set=output.topic=" + name));
        for (String setting : settings) {
            words.add("--set=" + setting);
        }
        broker.command(words.toArray(String[]::new));
    }

    /** Returns while the queries are at work on new records. */
    private void load(BrokerProcess broker) throws Exception {
        int before = hours * RECORDS_PER_HOUR / 2;
        produceAnHour(broker);
        results(broker, "even", before + 1);
        produceAnHour(broker);
    }

    private void produceAnHour(BrokerProcess broker) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", broker.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (int number : numbers(hours).toArray()) {
                long time = firstHour * HOUR_MILLIS + number * (HOUR_MILLIS / RECORDS_PER_HOUR);
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        "numbers",
                                        number % 3,
                                        time,
                                        "k",
                                        Integer.toString(number))));
            }
            for (Future<?> each : sent) {
                each.get();
            }
        }
        hours++;
    }

    private void verify(BrokerProcess broker) throws Exception {
        List<String> sums =
                IntStream.range(0, hours)
                        .mapToObj(
                                hour ->
                                        "{\"count\":%d,\"sum\":%d}"
                                                .formatted(RECORDS_PER_HOUR, numbers(hour).sum()))
                        .toList();
        produceAnHour(broker);
        produceAnHour(broker);
        assertThat(results(broker, "sums", sums.size())).isEqualTo(sums);
        List<Integer> even =
                IntStream.range(0, hours * RECORDS_PER_HOUR / 2).mapToObj(it -> 2 * it).toList();
        assertThat(
                        results(broker, "even", even.size()).stream()
                                .map(Integer::valueOf)
                                .sorted()
                                .toList())
                .isEqualTo(even);
    }

    private static IntStream numbers(int hour) {
        return IntStream.range(hour * RECORDS_PER_HOUR, (hour + 1) * RECORDS_PER_HOUR);
    }

    static List<String> results(BrokerProcess broker, String topic, int minCount) {
        ConnectorBroker.await(
                () -> CommittedRecords.values(broker.bootstrap(), topic).size() >= minCount,
                () -> topic + " has fewer than " + minCount + " records\n" + broker.log());
        return CommittedRecords.values(broker.bootstrap(), topic);
    }

    private static void awaitStatus(BrokerProcess broker, String name, String line) {
        ConnectorBroker.await(
                () -> run(broker, "connector status " + name).contains(line),
                () -> "the status of " + name + " lacks " + line + "\n" + broker.log());
    }

    private static String run(BrokerProcess broker, String command) throws IOException {
        return broker.command(command.split(" ", -1));
    }

    private static List<String> blocks(String language) throws IOException {
        return blocks("sql.md", language);
    }

    /** Returns the code blocks in a language from a page about connectors. */
    static List<String> blocks(String page, String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(
                        Files.readString(
                                Path.of(
                                        System.getProperty("mortise.root"),
                                        "docs/connectors",
                                        page)))
                .results()
                .map(it -> it.group(1))
                .toList();
    }
}
