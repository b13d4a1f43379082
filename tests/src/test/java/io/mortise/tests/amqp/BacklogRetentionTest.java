// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Readers that are away get their messages, although retention and compaction have run meanwhile.
 */
@Tag("no-rerun")
class BacklogRetentionTest {
    private static final String CONFIG =
            "logs: {retentionCheckSeconds: 1, compactionCheckSeconds: 1}";
    private static final List<String> VALUES =
            IntStream.range(0, 20).mapToObj(Integer::toString).toList();

    private static AmqpBroker broker;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(AmqpBroker.builder(data).config(CONFIG));
        producer = new KafkaProducer<>(kafka(), new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stop() {
        producer.close();
        broker.close();
    }

    @Test
    void theDefaultRetentionSparesWhatStoredSessionsHavePending() throws Exception {
        Partition commands = create("commands", Map.of());
        Partition jobs = create("jobs", Map.of());
        Partition others = create("others", Map.of());
        subscribe("device", "commands/a");
        subscribe("worker", "$share/workers/jobs/#");
        subscribe("idle", "others/b");
        long expired = System.currentTimeMillis() - TimeUnit.DAYS.toMillis(8);
        producer.send(new ProducerRecord<>("commands", 0, expired, "b", "for nobody")).get();
        for (String topic : List.of("commands", "jobs", "others")) {
            write(topic, expired);
        }

        Await.until(
                "the retention",
                () -> others.logStartOffset() == VALUES.size() && commands.logStartOffset() > 0);

        assertThat(commands.logStartOffset()).isEqualTo(1);
        assertThat(jobs.logStartOffset()).isZero();
        assertThat(resume("device")).isEqualTo(VALUES);
        assertThat(resume("worker")).isEqualTo(VALUES);
        Await.until(
                "the end of the holds",
                () ->
                        commands.logStartOffset() > VALUES.size()
                                && jobs.logStartOffset() == VALUES.size());
    }

    @Test
    void compactionSparesTheActiveSegmentAndWhatSessionsAndQueuesHavePending() throws Exception {
        var eager = Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1");
        create("active", Map.of("cleanup.policy", "compact"));
        for (String topic : List.of("subscribed", "queued", "unread")) {
            create(topic, eager);
        }
        subscribe("billing", "subscribed/#");
        try (Connection connection = broker.connect();
                var consumer =
                        new KafkaConsumer<>(
                                kafka(), new StringDeserializer(), new StringDeserializer())) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("states", true, false, false, null);
            channel.queueBind("states", "amq.topic", "queued.#");
            for (String topic : List.of("active", "subscribed", "queued", "unread")) {
                write(topic, System.currentTimeMillis());
            }

            Await.until("the compaction", () -> read(consumer, "unread").size() == 1);

            assertThat(read(consumer, "active")).isEqualTo(VALUES);
            assertThat(resume("billing")).isEqualTo(VALUES);
            List<String> queued = new ArrayList<>();
            for (GetResponse next; (next = channel.basicGet("states", true)) != null; ) {
                queued.add(new String(next.getBody(), UTF_8));
            }
            assertThat(queued).isEqualTo(VALUES);
            Await.until(
                    "the end of the session's hold",
                    () -> read(consumer, "subscribed").size() == 1);
        }
    }

    private static Map<String, Object> kafka() {
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + broker.broker().port("kafka"),
                "fetch.max.wait.ms",
                20);
    }

    private static Partition create(String topic, Map<String, String> configs) {
        var topics = broker.broker().broker().topics();
        topics.create(new TopicSpec(TenantId.DEFAULT, topic, 1, configs, false))
                .toCompletableFuture()
                .join();
        Await.until(
                "the partition", () -> topics.find(TenantId.DEFAULT, topic).partition(0) != null);
        return topics.find(TenantId.DEFAULT, topic).partition(0);
    }

    private static void write(String topic, long timestampMillis) throws Exception {
        for (String value : VALUES) {
            producer.send(new ProducerRecord<>(topic, 0, timestampMillis, "a", value)).get();
        }
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, String topic) {
        var partition = new TopicPartition(topic, 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        List<String> values = new ArrayList<>();
        while (consumer.position(partition) < VALUES.size()) {
            consumer.poll(Duration.ofMillis(100)).forEach(it -> values.add(it.value()));
        }
        return values;
    }

    private static Mqtt5BlockingClient client(String id) {
        return Mqtt5Client.builder()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(broker.broker().port("mqtt"))
                .buildBlocking();
    }

    private static void subscribe(String id, String filter) {
        Mqtt5BlockingClient client = client(id);
        client.connectWith().noSessionExpiry().send();
        client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
        client.disconnect();
    }

    /** Returns the messages that have waited for a session. */
    private static List<String> resume(String id) throws InterruptedException {
        Mqtt5BlockingClient client = client(id);
        List<String> values = new ArrayList<>();
        try (var arrived = client.publishes(MqttGlobalPublishFilter.ALL)) {
            client.connectWith().cleanStart(false).noSessionExpiry().send();
            while (!values.contains(VALUES.getLast())) {
                values.add(
                        new String(
                                arrived.receive(30, TimeUnit.SECONDS)
                                        .orElseThrow()
                                        .getPayloadAsBytes(),
                                UTF_8));
            }
            // The client acknowledges in the background, and must do so before it disconnects.
            client.unsubscribeWith().topicFilter("none").send();
            client.disconnect();
        }
        return values;
    }
}
