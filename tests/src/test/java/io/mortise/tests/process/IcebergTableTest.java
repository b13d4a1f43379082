// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.endurance.IcebergSystem;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Runs connector-iceberg in the packaged broker, and reads its tables with pyiceberg. */
@Tag("deep")
@Timeout(900)
@Tag("no-rerun")
class IcebergTableTest {
    private static final Path GUIDE =
            Path.of(System.getProperty("mortise.root"), "docs/connectors/datasets.md");
    private static final int KILLS = 10;
    private static final int FAILOVERS = 3;
    private static final int RECORDS_PER_ROUND = 300;
    private static final String LOAD_TABLE =
            """
            from pyiceberg.catalog import load_catalog
            table = load_catalog("default").load_table("plant.readings")
            """;

    @TempDir private Path folder;
    private IcebergSystem lake;
    private int produced;

    @BeforeEach
    void start() throws Exception {
        lake = new IcebergSystem(folder);
    }

    @AfterEach
    void stop() throws Exception {
        lake.close();
    }

    @Test
    void theTagOfTheGuideOutlivesTheRetention() throws Exception {
        try (var broker = new BrokerProcess(folder, "logs: {retentionCheckSeconds: 1}\n").start()) {
            for (String line : blocks("sh").getFirst().lines().toList()) {
                if (line.startsWith("./mortise connector create")) {
                    createConnector(broker, line);
                } else if (line.startsWith("./mortise")) {
                    run(broker, line.replace("./mortise ", ""));
                } else {
                    Tool.run(broker, line);
                }
            }
            awaitWritten(broker, 4);
            lake.python(blocks("python").getFirst());
            List<String> batches = lake.python(blocks("python").getLast());
            assertThat(batches).isEqualTo(blocks("text").getFirst().lines().toList());

            Tool.run(broker, "mosquitto_pub -q 1 -t factory/line1/temp -m '{\"celsius\":1}'");
            awaitWritten(broker, 5);
            run(broker, "topic config factory --set retention.ms=1 --set segment.ms=1000 --force");
            ConnectorBroker.await(
                    () -> Tool.run(broker, "kcat -b localhost:9092 -C -t factory -e -q").isEmpty(),
                    () -> "retention has not emptied the topic");
            assertThat(lake.python(blocks("python").getLast())).isEqualTo(batches);
            assertThat(lake.python(LOAD_TABLE + "print(len(table.scan().to_arrow()))"))
                    .containsExactly("5");
        }
    }

    @Test
    void pyicebergReadsEveryTypeAndAnAddedColumn() throws Exception {
        try (var broker = new BrokerProcess(folder).start()) {
            create(broker, "columns=a:int");
            produce(broker, List.of("{\"a\": 1}"));
            awaitWritten(broker, 1);
            run(
                    broker,
                    "connector update lake --set"
                        + " columns=b:decimal(5,2),c:decimal(15,2),d:decimal(30,2),e:date,f:time,g:timestamp,h:localtimestamp,i:binary,j:json,k:boolean,a:int");
            produce(
                    broker,
                    List.of(
                            """
                            {"a": 2, "b": -1.5, "c": 300, "d": -0.01, "e": "2026-01-02", "f": "03:04:05",
                             "g": 1000, "h": "2026-01-02T03:04:05", "i": "YQ==", "j": [1], "k": true}
                            """));
            awaitNoLag(broker);
            assertThat(
                            lake.python(
                                    LOAD_TABLE
                                            + """
                                            for where in ("b IS NULL", "b = -1.50 AND c = 300.00 AND e = '2026-01-02'"):
                                                for row in table.scan(where).to_arrow().to_pylist():
                                                    print(*(row[name] for name in "abcdefghijk"))
                                            """))
                    .containsExactly(
                            "1" + " None".repeat(10),
                            "2 -1.50 300.00 -0.01 2026-01-02 03:04:05 1970-01-01 00:00:01+00:00"
                                    + " 2026-01-02 03:04:05 b'a' [1] True");
        }
    }

    @Test
    void everyRowExistsOnceAfterKills() throws Exception {
        try (var broker = new BrokerProcess(folder).start()) {
            createBusyConnector(broker);
            for (int i = 0; i < KILLS; i++) {
                load(broker);
                broker.kill();
                broker.start();
            }
            verify(broker);
        }
    }

    @Test
    void everyRowExistsOnceAfterFailovers() throws Exception {
        try (var cluster = new ClusterProcesses(folder, 3).start()) {
            createBusyConnector(cluster.node(cluster.awaitInSync()));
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

    private void createBusyConnector(BrokerProcess broker) throws IOException {
        create(broker, "columns=id:long", "batch.max.records=30", "commit.max.bytes=4000");
    }

    private void create(BrokerProcess broker, String... settings) throws IOException {
        run(broker, "topic create factory --partitions 3");
        createConnector(
                broker,
                "connector create lake --config lake.yaml --set "
                        + String.join(" --set ", settings));
    }

    /** Creates the guide's connector with the addresses and logins of the test's servers. */
    private void createConnector(BrokerProcess broker, String command) throws IOException {
        Path file = Files.writeString(folder.resolve("lake.yaml"), blocks("yaml").getFirst());
        var line =
                new StringBuilder(
                        command.replace("./mortise ", "").replace("lake.yaml", file.toString()));
        lake.sinkSettings().forEach((name, value) -> line.append(" --set " + name + "=" + value));
        run(broker, line + " --set catalog.password=unused --set catalog.uri=" + lake.catalogUri());
    }

    /** Returns while the connector is committing new records. */
    private void load(BrokerProcess broker) throws Exception {
        produceRound(broker);
        awaitWritten(broker, 1);
        produceRound(broker);
    }

    private void produceRound(BrokerProcess broker) throws Exception {
        produce(
                broker,
                IntStream.range(produced, produced + RECORDS_PER_ROUND)
                        .mapToObj(it -> "{\"id\":" + it + "}")
                        .toList());
        produced += RECORDS_PER_ROUND;
    }

    private static void produce(BrokerProcess broker, List<String> values) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", broker.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (String value : values) {
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        "factory", sent.size() % 3, "line1/temp", value)));
            }
            for (Future<?> each : sent) {
                each.get();
            }
        }
    }

    private void verify(BrokerProcess broker) throws Exception {
        load(broker);
        awaitNoLag(broker);
        assertThat(
                        lake.python(
                                LOAD_TABLE
                                        + "for it in table.scan().to_arrow().sort_by('id')['id']:"
                                        + " print(it)"))
                .isEqualTo(IntStream.range(0, produced).mapToObj(Integer::toString).toList());
    }

    private static void awaitWritten(BrokerProcess broker, int count) {
        ConnectorBroker.await(() -> status(broker).path("written").asInt() >= count, broker::log);
    }

    private static void awaitNoLag(BrokerProcess broker) {
        ConnectorBroker.await(
                () ->
                        status(broker)
                                .path("lag")
                                .findValuesAsText("lag")
                                .equals(List.of("0", "0", "0")),
                broker::log);
    }

    private static JsonNode status(BrokerProcess broker) throws IOException {
        return new ObjectMapper()
                .readTree(run(broker, "connector status lake -o json"))
                .path("status");
    }

    private static String run(BrokerProcess broker, String command) throws IOException {
        return broker.command(command.split(" ", -1));
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(GUIDE))
                .results()
                .map(it -> it.group(1))
                .toList();
    }
}
