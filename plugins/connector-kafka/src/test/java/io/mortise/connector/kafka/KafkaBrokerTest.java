// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.testing.connector.SinkHarness;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Two brokers, the second of which is nothing but a Kafka cluster to the first. */
@Tag("system")
class KafkaBrokerTest {
    private static final String PLUGIN = "connector-kafka";

    @TempDir private Path near;
    @TempDir private Path far;

    private static List<String> read(ConnectorBroker broker, String topic, int count) {
        return broker.read(topic, count).stream().map(it -> it.key() + "=" + it.value()).toList();
    }

    /** There, and back again; the broker is stopped in the middle. */
    @Test
    void carriesRecordsBothWaysOnce() throws Exception {
        try (var other = ConnectorBroker.start(far)) {
            other.topic("copy.orders", 1);
            try (var broker = ConnectorBroker.start(near, PLUGIN)) {
                broker.topic("orders", 1);
                broker.topic("back.copy.orders", 1);
                broker.connector(
                        "out",
                        PLUGIN,
                        "orders",
                        """
                        {"type": "sink", "bootstrap.servers": "%s", "topic": "copy.${topic}",
                         "transactions": false}
                        """
                                .formatted(other.bootstrap()));
                broker.connector(
                        "in",
                        PLUGIN,
                        "",
                        """
                        {"type": "source", "bootstrap.servers": "%s", "topic": "back.${topic}",
                         "source.topics.pattern": "copy[.].*"}
                        """
                                .formatted(other.bootstrap()));
                var first = new ProducerRecord<>("orders", "1", "tea");
                first.headers().add("h", null).add("h", new byte[0]);
                try (var producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of("bootstrap.servers", broker.bootstrap()),
                                new StringSerializer(),
                                new StringSerializer())) {
                    producer.send(first).get();
                }
                broker.produce("orders", "2", null);
                assertThat(read(other, "copy.orders", 2)).containsExactly("1=tea", "2=null");
                assertThat(broker.read("back.copy.orders", 2).getFirst().headers())
                        .startsWith(first.headers().toArray())
                        .extracting(it -> it.key())
                        .containsExactly("h", "h", "mortise-bridge", "mortise-bridge");
            }
            other.produce("copy.orders", "3", "milk");
            try (var broker = ConnectorBroker.start(near, PLUGIN)) {
                broker.produce("orders", "4", "bread");
                assertThat(read(broker, "back.copy.orders", 4))
                        .containsExactlyInAnyOrder("1=tea", "2=null", "3=milk", "4=bread");
                assertThat(read(other, "copy.orders", 4)).hasSize(4);
            }
        }
    }

    /**
     * The lost record has a later leader epoch than the backup, and the log grows past it again.
     */
    @Test
    void sourceResumesWhereARestoredClusterDiffers() throws Exception {
        Path backup = far.resolve("backup");
        try (var other = ConnectorBroker.start(far.resolve("lost"))) {
            other.topic("commands", 1);
            other.produce("commands", "a", "saved");
            other.backup(backup);
        }
        try (var broker = ConnectorBroker.start(near, PLUGIN)) {
            broker.topic("commands", 1);
            try (var other = ConnectorBroker.start(far.resolve("lost"))) {
                other.produce("commands", "b", "lost");
                broker.connector(
                        "in",
                        PLUGIN,
                        "",
"""
{"type": "source", "bootstrap.servers": "%s", "source.topics": "commands"}
"""
                                .formatted(other.bootstrap()));
                assertThat(read(broker, "commands", 2)).containsExactly("a=saved", "b=lost");
            }
            try (var other = ConnectorBroker.restore(backup, far.resolve("restored"))) {
                other.produce("commands", "c", "new");
                other.produce("commands", "d", "new");
                broker.request(
                        "PATCH",
                        "/connectors/in",
"""
{"settings": {"bootstrap.servers": "%s"}}
"""
                                .formatted(other.bootstrap()));
                assertThat(read(broker, "commands", 4))
                        .containsExactly("a=saved", "b=lost", "c=new", "d=new");
            }
        }
    }

    @Test
    void namesWrongSettings() throws Exception {
        try (var broker = ConnectorBroker.start(near, PLUGIN)) {
            assertThatThrownBy(
                            () ->
                                    broker.connector(
                                            "wrong",
                                            PLUGIN,
                                            "",
                                            """
                                            {"type": "source", "bootstrap.servers": "localhost:1",
                                             "consumer.group.id": "x", "source.topics.pattern": "("}
                                            """))
                    .hasMessageContainingAll(
                            "consumer.group.id", "remove it", "not a valid regular expression");
        }
    }

    /** This cluster refuses a whole batch without saying which of its records is at fault. */
    @Test
    void onlyTheRefusedRecordOfABatchIsRejected() throws Exception {
        try (var other = ConnectorBroker.start(far);
                var broker = ConnectorBroker.start(near, PLUGIN)) {
            other.request(
                    "POST",
                    "/topics",
                    """
                    {"name": "keyed", "partitions": 1, "configs": {"cleanup.policy": "compact"}}
                    """);
            broker.topic("keyed", 1);
            broker.produce("keyed", "a", "1");
            broker.produce("keyed", "b", "2");
            broker.produce("keyed", null, "3");
            broker.produce("keyed", "c", "4");
            broker.connector(
                    "out",
                    PLUGIN,
                    "keyed",
                    """
                    {"bootstrap.servers": "%s", "errors.tolerance": "all", "producer.linger.ms": 1000}
                    """
                            .formatted(other.bootstrap()));
            ConnectorBroker.await(
                    () -> broker.status("out").path("written").asInt() > 0,
                    () -> "nothing is written");
            assertThat(broker.status("out").path("rejected").asInt()).isOne();
            assertThat(read(other, "keyed", 3)).containsExactly("a=1", "b=2", "c=4");
        }
    }

    @Test
    void aSecondBrokerWithTheSameNamesSkipsNoRecord() throws Exception {
        try (var other = ConnectorBroker.start(far)) {
            other.topic("sites", 1);
            for (String site : List.of("first", "second")) {
                try (var broker = ConnectorBroker.start(near.resolve(site), PLUGIN)) {
                    broker.topic("sites", 1);
                    broker.produce("sites", "k", site);
                    broker.connector(
                            "out",
                            PLUGIN,
                            "sites",
                            "{\"bootstrap.servers\": \"%s\"}".formatted(other.bootstrap()));
                    ConnectorBroker.await(
                            () -> broker.status("out").path("written").asInt() == 1,
                            () -> "the " + site + " broker has not written its record");
                }
            }
            assertThat(read(other, "sites", 2)).containsExactly("k=first", "k=second");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\"bridge.name\": \"b\", "})
    void bridgeSkipsItsOwnAndOldRecords(String name) throws Exception {
        try (var other = ConnectorBroker.start(far);
                var broker = ConnectorBroker.start(near, PLUGIN)) {
            other.topic("both", 1);
            broker.topic("both", 1);
            try (var producer =
                    new KafkaProducer<>(
                            Map.<String, Object>of("bootstrap.servers", other.bootstrap()),
                            new StringSerializer(),
                            new StringSerializer())) {
                long twoHoursAgo = System.currentTimeMillis() - 7_200_000;
                producer.send(new ProducerRecord<>("both", 0, twoHoursAgo, "far", "old")).get();
            }
            String common = "{\"bootstrap.servers\": \"%s\", %s".formatted(other.bootstrap(), name);
            broker.connector("out", PLUGIN, "both", common + "\"type\": \"sink\"}");
            broker.connector(
                    "in",
                    PLUGIN,
                    "",
                    common
                            + "\"type\": \"source\", \"source.topics\": \"both\", \"max.age.ms\":"
                            + " 3600000}");
            // An echo would arrive before the record that follows it.
            broker.produce("both", "near", "1");
            assertThat(read(other, "both", 2)).containsExactly("far=old", "near=1");
            other.produce("both", "far", "2");
            assertThat(read(broker, "both", 2)).containsExactly("near=1", "far=2");
            broker.produce("both", "near", "3");
            assertThat(read(other, "both", 4))
                    .containsExactly("far=old", "near=1", "far=2", "near=3");
        }
    }

    @Test
    void rateLimitHoldsBackTheNextBatch() throws Exception {
        try (var other = ConnectorBroker.start(far);
                var broker = ConnectorBroker.start(near, PLUGIN)) {
            other.topic("paced", 1);
            broker.topic("paced", 1);
            broker.produce("paced", "a", "x".repeat(5_000));
            broker.produce("paced", "b", "x");
            long began = System.nanoTime();
            broker.connector(
                    "out",
                    PLUGIN,
                    "paced",
                    "{\"bootstrap.servers\": \"%s\", \"bytes.per.second\": 1250}"
                            .formatted(other.bootstrap()));
            assertThat(read(other, "paced", 2)).hasSize(2);
            // A lower bound, which a busy machine cannot break.
            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .isGreaterThan(Duration.ofSeconds(4));
        }
    }

    /** The second task would fail on the damaged record if it read the whole positions topic. */
    @Test
    void reconnectReadsOnlyTheEndOfThePositions() throws Exception {
        try (var other = ConnectorBroker.start(far);
                var harness =
                        new SinkHarness(
                                new KafkaSink(),
                                "out",
                                Map.of(
                                        "bootstrap.servers",
                                        other.bootstrap(),
                                        "producer.retry.backoff.ms",
                                        "1"),
                                "t")) {
            harness.append(0, 0, null, new byte[1]);
            harness.append(1, 0, null, new byte[1]);
            try (var run = harness.task()) {
                run.start();
                run.put(2);
                other.produce("mortise-positions", "out/9/t", "not a number");
                for (int offset = 1; offset < 80; offset++) {
                    harness.append(0, offset, null, new byte[1]);
                    run.put(1);
                }
            }
            try (var run = harness.task()) {
                assertThat(run.start())
                        .isEqualTo(
                                Map.of(
                                        new SinkPartition("t", 0),
                                        80L,
                                        new SinkPartition("t", 1),
                                        1L));
            }
        }
    }

    @Test
    void positionsSurviveChangesOfTheTaskCount() throws Exception {
        try (var other = ConnectorBroker.start(far);
                var broker = ConnectorBroker.start(near, PLUGIN)) {
            other.topic("t", 1);
            broker.topic("t", 4);
            broker.connector(
                    "out",
                    PLUGIN,
                    "t",
                    "{\"bootstrap.servers\": \"%s\"}".formatted(other.bootstrap()));
            List<String> sent = new ArrayList<>();
            for (int tasks : List.of(2, 1, 3, 2)) {
                broker.request(
                        "PATCH",
                        "/connectors/out",
                        "{\"settings\": {\"tasks.max\": %d}}".formatted(tasks));
                for (int key = 0; key < 12; key++) {
                    broker.produce("t", "k" + key, "v" + sent.size());
                    sent.add("k" + key + "=v" + sent.size());
                }
                assertThat(read(other, "t", sent.size())).containsExactlyInAnyOrderElementsOf(sent);
            }
        }
    }
}
