// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.cluster.PassiveEntry;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Delayed messages are stored at once and appear when they are due, in every protocol. */
@Timeout(180)
@Tag("system")
final class DelayedMessagesTest {
    private static final String DELAY = "mortise-delay-ms";
    private static final String DUE = "mortise-deliver-at";
    private static final String AN_HOUR = "3600000";

    @TempDir private Path data;
    private EmbeddedBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .config("heldMessages: {maxPerTopic: 200}")
                                .plugins(
                                        "storage-segment",
                                        "protocol-kafka",
                                        "protocol-mqtt",
                                        "protocol-amqp"));
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private String bootstrap() {
        return "127.0.0.1:" + broker.port("kafka");
    }

    private void create(String topic, Map<String, String> configs) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                    .all()
                    .get();
        }
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.put("bootstrap.servers", bootstrap());
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private static ProducerRecord<String, String> record(
            String topic, String value, String header, Object time) {
        var record = new ProducerRecord<>(topic, "k", value);
        record.headers().add("kept", null).add(header, time.toString().getBytes(UTF_8));
        return record;
    }

    private List<ConsumerRecord<String, String>> read(String topic, int count) {
        try (var consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap(),
                                "auto.offset.reset",
                                "earliest",
                                "fetch.max.wait.ms",
                                50),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList());
            return KafkaBroker.poll(consumer, count);
        }
    }

    private Mqtt5BlockingClient device() {
        Mqtt5BlockingClient device =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        device.connect();
        return device;
    }

    private Connection amqp() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        return factory.newConnection();
    }

    private static BlockingQueue<String> queueOf(Connection connection, String bindingKey)
            throws Exception {
        Channel channel = connection.createChannel();
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "amq.topic", bindingKey);
        var queued = new LinkedBlockingQueue<String>();
        channel.basicConsume(
                queue, true, (_, it) -> queued.add(new String(it.getBody(), UTF_8)), _ -> {});
        return queued;
    }

    @Test
    void everyProtocolSeesARecordWhenItIsDue() throws Exception {
        create("orders", Map.of());
        List<String> expected = List.of("prompt", "sooner", "later");
        Mqtt5BlockingClient device = device();
        try (var arrived = device.publishes(MqttGlobalPublishFilter.ALL);
                Connection connection = amqp()) {
            device.subscribeWith().topicFilter("orders/#").send();
            BlockingQueue<String> queued = queueOf(connection, "orders.#");

            long sent = System.currentTimeMillis();
            try (var producer = producer(Map.of("linger.ms", 60_000, "compression.type", "zstd"))) {
                producer.send(
                        record("orders", "not today", DUE, Instant.now().plusSeconds(86_400)));
                producer.send(record("orders", "later", DELAY, 600));
                producer.send(record("orders", "prompt", DELAY, 0));
                producer.send(record("orders", "sooner", DUE, sent + 300));
            }

            List<ConsumerRecord<String, String>> records = read("orders", 3);
            assertThat(records).extracting(ConsumerRecord::value).isEqualTo(expected);
            assertThat(records.get(1).timestamp()).isGreaterThanOrEqualTo(sent + 300);
            assertThat(records.get(2).timestamp()).isGreaterThanOrEqualTo(sent + 600);
            assertThat(records.get(2).key()).isEqualTo("k");
            assertThat(records.get(2).headers())
                    .singleElement()
                    .satisfies(
                            it -> {
                                assertThat(it.key()).isEqualTo("kept");
                                assertThat(it.value()).isNull();
                            });
            for (String value : expected) {
                assertThat(arrived.receive(30, TimeUnit.SECONDS).orElseThrow().getPayloadAsBytes())
                        .asString()
                        .isEqualTo(value);
                assertThat(queued.poll(30, TimeUnit.SECONDS)).isEqualTo(value);
            }
        } finally {
            device.disconnect();
        }
    }

    @Test
    void aTopicDelaysWhatNamesNoTimeAndKeepsItsOrderOverARestart() throws Exception {
        create("slow", Map.of("delivery.delay.ms", "1500"));
        long sent = System.currentTimeMillis();
        List<String> expected = new ArrayList<>();
        try (var producer = producer(Map.of("batch.size", 200))) {
            for (int i = 0; i < 100; i++) {
                expected.add("kafka " + i);
                producer.send(new ProducerRecord<>("slow", "kafka " + i));
            }
        }
        Mqtt5BlockingClient device = device();
        device.publishWith()
                .topic("slow/a")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload("mqtt".getBytes(UTF_8))
                .send();
        expected.add("mqtt");
        device.publishWith()
                .topic("slow/a")
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload("retained".getBytes(UTF_8))
                .send();
        expected.add("retained");
        device.disconnect();
        stop();
        start();

        List<ConsumerRecord<String, String>> records = read("slow", expected.size());
        assertThat(records).extracting(ConsumerRecord::value).isEqualTo(expected);
        assertThat(records).allMatch(it -> it.timestamp() >= sent + 1500);
        assertThat(records.get(expected.indexOf("mqtt")).headers()).isEmpty();
    }

    @Test
    void aTransactionsRecordsWaitForItsCommitAndForTheirTime() throws Exception {
        create("orders", Map.of());
        Mqtt5BlockingClient device = device();
        try (var arrived = device.publishes(MqttGlobalPublishFilter.ALL);
                Connection connection = amqp();
                var plain = producer(Map.of());
                var producer = producer(Map.of("transactional.id", "t", "linger.ms", 60_000))) {
            device.subscribeWith().topicFilter("orders/#").send();
            BlockingQueue<String> queued = queueOf(connection, "orders.#");
            ThrowingConsumer<String> comes =
                    value -> {
                        assertThat(
                                        arrived.receive(60, TimeUnit.SECONDS)
                                                .orElseThrow()
                                                .getPayloadAsBytes())
                                .asString()
                                .isEqualTo(value);
                        assertThat(queued.poll(60, TimeUnit.SECONDS)).isEqualTo(value);
                    };
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record("orders", "aborted", DELAY, 0));
            producer.send(record("orders", "aborted and delayed", DELAY, 1));
            producer.flush();
            producer.abortTransaction();

            producer.beginTransaction();
            producer.send(record("orders", "not today", DELAY, AN_HOUR));
            producer.flush(); // a batch of which nothing is appended
            producer.send(record("orders", "overdue", DELAY, 1));
            producer.send(record("orders", "prompt", DELAY, 0));
            producer.flush();
            plain.send(record("orders", "overtakes", DELAY, 2)).get();
            comes.accept("overtakes");
            long due = System.currentTimeMillis() + 300;
            producer.send(record("orders", "later", DUE, due));
            producer.commitTransaction();

            List.of("prompt", "overdue", "later").forEach(comes);
            List<ConsumerRecord<String, String>> uncommitted = read("orders", 5);
            assertThat(uncommitted)
                    .extracting(ConsumerRecord::value)
                    .containsExactly("aborted", "prompt", "overtakes", "overdue", "later");
            assertThat(uncommitted.getLast().timestamp()).isGreaterThanOrEqualTo(due);
        } finally {
            device.disconnect();
        }
    }

    @Test
    void librdkafkaWritesAndReadsPastThePlacesThatStayEmpty() throws Exception {
        create("jobs", Map.of());
        kcat("1\n2\n", "-P", "-H", DELAY + "=" + AN_HOUR, "-X", "enable.idempotence=true");
        assertThat(kcat("", "-C", "-e")).isEmpty();
        kcat("3\n", "-P", "-H", DELAY + "=100");
        assertThat(kcat("", "-C", "-c", "1")).isEqualTo("3\n");
        kcat("4\n", "-P", "-H", DELAY + "=1", "-X", "transactional.id=kcat", "-m", "60");
        assertThat(kcat("", "-C", "-c", "2")).isEqualTo("3\n4\n");
    }

    private String kcat(String input, String... options) throws Exception {
        List<String> words =
                new ArrayList<>(
                        List.of("timeout", "60", "kcat", "-q", "-b", bootstrap(), "-t", "jobs"));
        words.addAll(List.of(options));
        Process kcat = new ProcessBuilder(words).redirectErrorStream(true).start();
        try (var in = kcat.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        String said = new String(kcat.getInputStream().readAllBytes(), UTF_8);
        assertThat(kcat.waitFor()).as(said).isZero();
        return said;
    }

    @Test
    void aDelayOfAmqpHoldsForKafkaToo() throws Exception {
        try (Connection connection = amqp()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare(
                    "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
            channel.queueBind(channel.queueDeclare().getQueue(), "later", "k");
            channel.confirmSelect();
            for (int delay : new int[] {3_600_000, 100}) {
                var properties =
                        new AMQP.BasicProperties.Builder()
                                .headers(Map.of("x-delay", delay))
                                .build();
                channel.basicPublish("later", "k", properties, ("after " + delay).getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(30_000);
            assertThat(read("amq.exchange.later", 1))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("after 100");
        }
    }

    /** Two bytes each, and next to none when compressed; but objects on the broker's heap. */
    @Test
    void tooManyHeadersAreRefusedBeforeTheyAreRead() throws Exception {
        create("t", Map.of());
        var record = record("t", "a", DELAY, 1);
        var empty = new RecordHeader("", null);
        for (int i = 0; i < 500_000; i++) {
            record.headers().add(empty);
        }
        try (var producer = producer(Map.of("compression.type", "zstd"))) {
            assertThatThrownBy(() -> producer.send(record).get())
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("at most 500000 records and headers");
        }
    }

    @Test
    void aTimeThatCannotBeReadIsRefusedWithTheReason() throws Exception {
        create("t", Map.of());
        try (var producer = producer(Map.of())) {
            Map.of(
                            record("t", "a", DELAY, "5s"),
                                    "must be a number of milliseconds as text",
                            record("t", "b", DELAY, -1), "must be a number of milliseconds as text",
                            record("t", "c", DUE, "2027-01-31 09:00"),
                                    "such as 2027-01-31T09:00:00Z",
                            record("t", "d", DELAY, Long.MAX_VALUE), "more than 366 days")
                    .forEach(
                            (record, reason) ->
                                    assertThatThrownBy(() -> producer.send(record).get())
                                            .hasCauseInstanceOf(InvalidRecordException.class)
                                            .hasMessageContaining(reason));
            producer.send(record("t", "fine", DELAY, " 1 ")).get();
        }
        assertThat(read("t", 1)).extracting(ConsumerRecord::value).containsExactly("fine");
    }

    @Test
    void aRefusedBatchStoresNothing() throws Exception {
        create("t", Map.of("max.message.bytes", "5000"));
        try (var producer = producer(Map.of("linger.ms", 60_000, "compression.type", "gzip"))) {
            // The producer splits a batch that is too large, and sends the parts again.
            producer.send(new ProducerRecord<>("t", "k".repeat(200), "once"));
            var large = producer.send(record("t", "x".repeat(8000), DELAY, AN_HOUR));
            producer.flush();
            assertThatThrownBy(large::get).hasMessageContaining("max.message.bytes");

            // It cannot split off a tiny record, so both must fail instead of being sent for ever.
            var tiny = producer.send(new ProducerRecord<>("t", "s"));
            producer.send(record("t", "x".repeat(8000), DELAY, AN_HOUR));
            producer.flush();
            assertThatThrownBy(tiny::get).hasMessageContaining("max.message.bytes");

            var refused = producer.send(new ProducerRecord<>("t", "never"));
            for (int i = 0; i <= 200; i++) {
                producer.send(record("t", "", DELAY, AN_HOUR));
            }
            producer.flush();
            assertThatThrownBy(refused::get).hasMessageContaining("heldMessages.maxPerTopic");
        }
        assertThat(Stored.values(bootstrap(), "t", "read_uncommitted")).containsExactly("once");
    }

    @Test
    void aProducerWithoutAcknowledgementsMayDisconnectAtOnce() throws Exception {
        create("t", Map.of());
        try (var producer = producer(Map.of("acks", "0", "batch.size", 0))) {
            for (int i = 0; i < 20; i++) {
                producer.send(record("t", "v", DELAY, 1));
            }
        }
        assertThat(read("t", 20)).hasSize(20);
    }
}
