// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.connected;
import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.publish;
import static io.mortise.tests.mqtt.Clients.subscribe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;
import io.mortise.tests.mqtt.Clients.Inbox;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

/** Past the bound on topics that come into being by use, the catch-all takes what is published. */
class BoundedTopicsTest {
    @Test
    void catchAllTakesWhatLiesBeyond(@TempDir Path data) throws Exception {
        String yaml = "topics:\n  autoCreate:\n    limit: 2\n";
        try (MqttBroker broker = MqttBroker.start(data, yaml)) {
            Mqtt5BlockingClient client = connected(broker.mqttPort(), "bounded");
            try (Inbox inbox = inbox(client)) {
                subscribe(client, "+/x", 1);
                for (int i = 0; i < 5; i++) {
                    publish(client, "level" + i + "/x", 1, "m" + i);
                    assertThat(inbox.texts(1)).containsExactly("m" + i);
                }
            }
            Topics topics = broker.broker().topics();
            assertThat(topics.find(TenantId.DEFAULT, "level0")).isNotNull();
            assertThat(topics.find(TenantId.DEFAULT, "level4")).isNull();
            assertThat(topics.find(TenantId.DEFAULT, "mqtt")).isNotNull();
            client.disconnect();
        }
    }

    @Test
    void aFleetLeavesRoomForOtherTopics(@TempDir Path data) throws Exception {
        String yaml = "topics: {defaults: {partitions: 1}, autoCreate: {limit: 10}}";
        try (MqttBroker broker = MqttBroker.start(data, yaml)) {
            Mqtt5BlockingClient client = connected(broker.mqttPort(), "fleet");
            for (int i = 0; i < 100; i++) {
                publish(client, new UUID(i, 31L * i) + "/telemetry", 1, "m");
            }
            publish(client, "factory/line1", 1, "m");
            Topics topics = broker.broker().topics();
            topics.createAutomatically(TenantId.DEFAULT, "orders").toCompletableFuture().get();

            assertThat(topics.all(TenantId.DEFAULT))
                    .filteredOn(topic -> !topic.internal())
                    .map(topic -> topic.name())
                    .hasSize(13)
                    .contains("mqtt", "factory", "orders");
            client.disconnect();
        }
    }

    @Test
    void unrelatedNamesLeaveRoomForClientsThatNeedTheirTopic(@TempDir Path data) throws Exception {
        String yaml = "topics: {defaults: {partitions: 1}, autoCreate: {limit: 10}}";
        try (MqttBroker broker = MqttBroker.start(data, yaml)) {
            Mqtt5BlockingClient client = connected(broker.mqttPort(), "restarts");
            for (char name = 'a'; name <= 'z'; name++) {
                publish(client, "MOL.REQ.node" + name, 1, "m");
            }
            Topics topics = broker.broker().topics();
            assertThat(topics.find(TenantId.DEFAULT, "MOL.REQ.nodez")).isNull();

            try (var producer =
                    new KafkaProducer<>(
                            Map.<String, Object>of(
                                    "bootstrap.servers",
                                    broker.kafkaBootstrap(),
                                    "enable.idempotence",
                                    false),
                            new StringSerializer(),
                            new StringSerializer())) {
                for (char name = 'a'; name < 'j'; name++) {
                    producer.send(new ProducerRecord<>("payments" + name, "m")).get();
                }
            }

            assertThat(topics.all(TenantId.DEFAULT))
                    .filteredOn(topic -> !topic.internal())
                    .hasSize(30);
            assertThatThrownBy(
                            () ->
                                    topics.createAutomatically(TenantId.DEFAULT, "more")
                                            .toCompletableFuture()
                                            .get())
                    .hasMessageContaining("topics.autoCreate.limit");
            client.disconnect();
        }
    }
}
