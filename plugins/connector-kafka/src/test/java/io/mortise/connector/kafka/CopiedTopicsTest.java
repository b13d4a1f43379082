// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The topics that the source creates for those of an Apache Kafka that keeps 90 days. */
@Tag("system")
class CopiedTopicsTest {
    private static final String PLUGIN = "connector-kafka";
    private static final String NINETY_DAYS = Long.toString(Duration.ofDays(90).toMillis());
    private static final String ONE_WEEK = Long.toString(Duration.ofDays(7).toMillis());

    private static ApacheKafka kafka;

    @TempDir private Path data;

    @BeforeAll
    static void fill() throws Exception {
        kafka = new ApacheKafka(FreePorts.next(), "log.retention.hours=2160");
        create("history", 6, Map.of(), 30);
        create("customers", 1, Map.of("cleanup.policy", "compact"), 200);
        create("ledger", 1, Map.of("retention.ms", "-1"), 200);
        create("brief", 1, Map.of("retention.ms", "86400000", "retention.bytes", "1000000"), 0);
    }

    @AfterAll
    static void stop() throws Exception {
        kafka.close();
    }

    private static void create(String topic, int partitions, Map<String, String> configs, int days)
            throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrap());
        try (Admin admin = Admin.create(config);
                var producer =
                        new KafkaProducer<>(
                                config, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                    .all()
                    .get();
            long timestamp = System.currentTimeMillis() - Duration.ofDays(days).toMillis();
            producer.send(new ProducerRecord<>(topic, partitions - 1, timestamp, "k", topic)).get();
        }
    }

    @Test
    void aNewTopicKeepsRecordsAtLeastAsLongAsItsOrigin() throws Exception {
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            copy(broker, "\"partition\": \"same\", \"topic\": \"old.${topic}\"");

            assertThat(config(broker, "old.history", "retention.ms")).isEqualTo(NINETY_DAYS);
            assertThat(broker.read("old.history", 1).getFirst().partition()).isEqualTo(5);
            assertThat(config(broker, "old.ledger", "retention.ms")).isEqualTo("-1");
            assertThat(config(broker, "old.customers", "retention.ms")).isEqualTo("-1");
            assertThat(config(broker, "old.customers", "cleanup.policy")).isEqualTo("delete");
            assertThat(config(broker, "old.brief", "retention.ms")).isEqualTo(ONE_WEEK);
            assertThat(config(broker, "old.brief", "retention.bytes")).isEqualTo("-1");
            assertThat(broker.status("in").path("lastError").asText("")).isEmpty();
        }
    }

    @Test
    void compactionIsAdoptedOnRequest() throws Exception {
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            copy(broker, "\"topic.configs\": \"all\"");

            assertThat(config(broker, "customers", "cleanup.policy")).isEqualTo("compact");
            assertThat(config(broker, "history", "cleanup.policy")).isEqualTo("delete");
            assertThat(config(broker, "history", "retention.ms")).isEqualTo(NINETY_DAYS);
        }
    }

    @Test
    void aTopicWithSeveralOriginsGetsTheLongestRetentionAndNoCompaction() throws Exception {
        try (var broker = ConnectorBroker.start(data, PLUGIN)) {
            copy(broker, "\"topic.configs\": \"all\", \"topic\": \"all\"");

            assertThat(config(broker, "all", "retention.ms")).isEqualTo("-1");
            assertThat(config(broker, "all", "cleanup.policy")).isEqualTo("delete");
        }
    }

    @Test
    void anExistingTopicIsUnchangedAndItsExpiredRecordsAreReported() throws Exception {
        try (var log = new CapturedLog();
                var broker = ConnectorBroker.start(data, PLUGIN)) {
            broker.topic("ledger", 1);

            copy(broker, "\"partition\": \"key\"");

            assertThat(config(broker, "ledger", "retention.ms")).isEqualTo(ONE_WEEK);
            assertThat(broker.status("in").path("lastError").asText())
                    .contains("older than retention.ms of topic ledger");
            assertThat(log.text().lines().filter(it -> it.contains("older than its retention.ms")))
                    .singleElement()
                    .asString()
                    .contains("ledger");
        }
    }

    private static void copy(ConnectorBroker broker, String settings) throws Exception {
        broker.connector(
                "in",
                PLUGIN,
                "",
                """
                {"type": "source", "bootstrap.servers": "%s", "source.topics.pattern": ".*", %s}
                """
                        .formatted(kafka.bootstrap(), settings));
        ConnectorBroker.await(
                () -> broker.status("in").path("written").asInt() == 4, () -> "no copy");
    }

    private static String config(ConnectorBroker broker, String topic, String name)
            throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin =
                Admin.create(Map.<String, Object>of("bootstrap.servers", broker.bootstrap()))) {
            return admin.describeConfigs(List.of(resource))
                    .all()
                    .get()
                    .get(resource)
                    .get(name)
                    .value();
        }
    }
}
