// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.ConnectorBroker;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Two brokers, the second of which is nothing but a Kafka cluster to the first. */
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
                        .containsExactlyElementsOf(first.headers());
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
}
