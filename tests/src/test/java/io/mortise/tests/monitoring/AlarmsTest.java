// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.runtime.Heap;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ForwardingFileLayer;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/** Each alarm appears in the health route, the metrics and {@code mortise status}, and ends. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("system")
final class AlarmsTest {
    private static final long PLENTY = 1L << 30;
    private static final long BELOW_THE_LIMIT_OF_AMQP = 100 << 20;
    private static final long BELOW_THE_RESERVE = 30 << 20;

    private final AtomicLong usableBytes = new AtomicLong(PLENTY);
    private final AtomicBoolean forcesFail = new AtomicBoolean();
    private final ReentrantLock diskHangs = new ReentrantLock();
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir private Path data;
    private EmbeddedBroker broker;
    private String failingFile = "commit/";

    private record Result(int exitCode, String output) {}

    private EmbeddedBroker.Builder builder() {
        return EmbeddedBroker.builder(data)
                .plugins(
                        "storage-segment",
                        "storage-rocksdb",
                        "admin-http",
                        "protocol-mqtt",
                        "protocol-kafka",
                        "protocol-amqp")
                .config("monitoring: {oldTransactionSeconds: 1}")
                .aroundLogs(
                        (_, files) ->
                                new ForwardingFileLayer(files) {
                                    @Override
                                    public long usableBytes() {
                                        diskHangs.lock();
                                        try {
                                            return usableBytes.get();
                                        } finally {
                                            diskHangs.unlock();
                                        }
                                    }

                                    @Override
                                    protected StorageFile around(StorageFile file) {
                                        return file.path().contains(failingFile)
                                                ? failing(file)
                                                : file;
                                    }
                                });
    }

    private StorageFile failing(StorageFile file) {
        return new ForwardingFileLayer.File(file) {
            @Override
            public void force() throws IOException {
                if (forcesFail.get()) {
                    throw new IOException("sector 7 is unwritable");
                }
                super.force();
            }
        };
    }

    @AfterEach
    void stop() {
        http.close();
        if (broker != null) {
            broker.close();
        }
    }

    private String get(String path) throws Exception {
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + broker.port("admin") + path))
                        .header(
                                "Authorization",
                                "Bearer " + Files.readString(data.resolve("admin.token")).strip());
        return http.send(request.build(), BodyHandlers.ofString()).body();
    }

    private JsonNode alarms() {
        try {
            return new ObjectMapper().readTree(get("/health/ready")).required("alarms");
        } catch (Exception e) {
            throw new AssertionError("the health route does not answer", e);
        }
    }

    private Result status(String options) {
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        int code =
                io.mortise.cli.Main.run(out, out, ("status --data " + data + options).split(" "));
        return new Result(code, text.toString());
    }

    private void awaitAlarm(String name, String message) throws Exception {
        Await.until(
                "the alarm " + name + ": " + message,
                () -> broker.administration().health().degraded().toString().contains(message));
        assertThat(alarms().findValuesAsText("name")).containsExactly(name);
        assertThat(get("/api/v1/health")).contains(message);
        assertThat(status("").output()).contains(message, "[" + name + "]");
        assertThat(get("/metrics")).contains("mortise_broker_alarms{alarm=\"" + name + "\"} 1");
    }

    private void awaitNoAlarm() throws Exception {
        Await.until("the alarm ends", () -> alarms().isEmpty());
    }

    private Mqtt5BlockingClient mqtt(String id) {
        return Mqtt5Client.builder()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(broker.port("mqtt"))
                .buildBlocking();
    }

    private static void resume(Mqtt5BlockingClient client) {
        client.connectWith().cleanStart(false).sessionExpiryInterval(3_600).send();
    }

    private static void publish(Mqtt5BlockingClient client, String text) {
        client.publishWith()
                .topic("plant/a")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(text.getBytes(UTF_8))
                .send();
    }

    private Connection amqp() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        return factory.newConnection();
    }

    @Test
    void aFailedSessionIndexIsReportedAndRecovers() throws Exception {
        failingFile = "forced";
        broker = builder().config("state: {index: rocksdb}").start();
        Mqtt5BlockingClient sleeper = mqtt("sleeper");
        resume(sleeper);
        sleeper.disconnect();

        forcesFail.set(true);
        var topic =
                new TopicSpec(
                        TenantId.DEFAULT, "tiny", 1, Map.of("storage.engine", "rocksdb"), false);
        broker.broker().topics().create(topic).toCompletableFuture().join();
        awaitAlarm("write-failed", "space sessions is unavailable");

        forcesFail.set(false);
        awaitNoAlarm();
        assertThat(sleeper.connectWith().cleanStart(false).send().isSessionPresent()).isTrue();
        sleeper.disconnect();
    }

    @Test
    void aFullDiskRefusesPublishersAndServesConsumers() throws Exception {
        broker = builder().start();
        Mqtt5BlockingClient sleeper = mqtt("sleeper");
        resume(sleeper);
        sleeper.subscribeWith().topicFilter("plant/#").qos(MqttQos.EXACTLY_ONCE).send();
        sleeper.disconnect();
        Mqtt5BlockingClient publisher = mqtt("publisher");
        publisher.connect();
        publish(publisher, "before");
        try (Connection connection = amqp()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish(
                    "", "jobs", MessageProperties.PERSISTENT_BASIC, "job".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(30_000);
        }

        usableBytes.set(BELOW_THE_LIMIT_OF_AMQP);
        awaitAlarm("disk-full", "AMQP publishers are blocked");

        usableBytes.set(BELOW_THE_RESERVE);

        awaitAlarm(
                "disk-full",
                data.getFileName()
                        + " is full, so publishers to its topics are refused. Free space");
        assertThat(get("/health/ready")).doesNotContain(data.getFileName().toString());
        assertThat(get("/api/v1/storage"))
                .contains("\"full\":true", "\"freeBytes\":" + BELOW_THE_RESERVE);
        assertThatThrownBy(() -> publish(publisher, "refused"))
                .isInstanceOfSatisfying(
                        Mqtt5PubAckException.class,
                        refusal ->
                                assertThat(
                                                refusal.getMqttMessage()
                                                        .getReasonString()
                                                        .orElseThrow()
                                                        .toString())
                                        .startsWith("topic 'plant' partition")
                                        .contains("is full. Free space"));
        try (var received = sleeper.publishes(MqttGlobalPublishFilter.ALL)) {
            resume(sleeper);
            assertThat(received.receive().getPayloadAsBytes()).asString().isEqualTo("before");
            assertKafkaReadsAndCommits("before");
            try (Connection connection = amqp()) {
                assertThat(connection.createChannel().basicGet("jobs", true).getBody())
                        .asString()
                        .isEqualTo("job");
            }
            assertThat(status(" --wait").exitCode()).as("ready for consumers").isZero();

            usableBytes.set(PLENTY);

            awaitNoAlarm();
            publish(publisher, "after");
            assertThat(received.receive().getPayloadAsBytes()).asString().isEqualTo("after");
        }
        sleeper.disconnect();
        publisher.disconnect();
    }

    private void assertKafkaReadsAndCommits(String value) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers", "127.0.0.1:" + broker.port("kafka"),
                        "group.id", "readers",
                        "group.protocol", "consumer",
                        "auto.offset.reset", "earliest");
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("plant"));
            assertThat(consumer.poll(Duration.ofSeconds(60)))
                    .map(it -> it.value())
                    .containsExactly(value);
            consumer.commitSync();
        }
    }

    @Test
    void aFailedWriteNamesItsCauseToOperatorsOnly() throws Exception {
        broker = builder().start();
        Mqtt5BlockingClient publisher = mqtt("publisher");
        publisher.connect();
        publish(publisher, "before");

        forcesFail.set(true);
        assertThatThrownBy(() -> publish(publisher, "refused"))
                .isInstanceOfSatisfying(
                        Mqtt5PubAckException.class,
                        refusal ->
                                assertThat(
                                                refusal.getMqttMessage()
                                                        .getReasonString()
                                                        .orElseThrow()
                                                        .toString())
                                        .startsWith("topic 'plant' partition")
                                        .doesNotContain("sector", "commit/", "Exception"));
        awaitAlarm("write-failed", "sector 7 is unwritable");
        assertThat(get("/health/ready")).doesNotContain("sector");

        forcesFail.set(false);
        Await.until("a write succeeds", () -> publishes(publisher));
        awaitNoAlarm();
        publisher.disconnect();
    }

    private static boolean publishes(Mqtt5BlockingClient client) {
        try {
            publish(client, "after");
            return true;
        } catch (Mqtt5PubAckException refused) {
            return false;
        }
    }

    @Test
    void memoryPressureIsReportedEvenWhileADiskHangs() throws Exception {
        var heap = new SimulatedHeap(new AtomicLong());
        broker = builder().plugins("storage-segment", "admin-http").heap(heap).start();
        diskHangs.lock();
        try {
            Await.until("the check of the free space hangs", diskHangs::hasQueuedThreads);
            heap.live().set(90 << 20);
            Await.until("the alarm", () -> !alarms().isEmpty());
        } finally {
            diskHangs.unlock();
        }

        awaitAlarm("memory-pressure", "takes 90 MB of the heap, and the limit is 80 MB");
        assertThat(status(" --wait").exitCode()).as("ready for consumers").isZero();
        heap.live().set(0);
        awaitNoAlarm();
    }

    private record SimulatedHeap(AtomicLong live) implements Heap {
        @Override
        public long capacityBytes() {
            return 100 << 20;
        }

        @Override
        public long occupiedBytes() {
            return live.get();
        }

        @Override
        public long liveBytes() {
            return live.get();
        }

        @Override
        public void collect() {}
    }

    @Test
    void anOldTransactionIsNamedUntilItEnds() throws Exception {
        broker = builder().start();
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.port("kafka"),
                        "transactional.id",
                        "slow");
        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", 0, "k", "v")).get();

            awaitAlarm("old-transaction", "in topic 'orders' partition 0");
            assertThat(get("/health/ready")).doesNotContain("orders");
            assertThat(status("").output()).as("without internal topics").contains("topics    1\n");

            producer.send(new ProducerRecord<>("payments", 0, "k", "v")).get();
            awaitAlarm("old-transaction", "It holds back 2 partitions in all");

            producer.commitTransaction();
            awaitNoAlarm();
        }
    }

    @Test
    void aListenerWhosePortIsTakenEndsTheWait() throws Exception {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            broker = builder().port("mqtt", taken.getLocalPort()).start();

            awaitAlarm("plugin-failed", "plugin 'protocol-mqtt' has failed");
            String port = Integer.toString(taken.getLocalPort());
            assertThat(get("/api/v1/plugins")).contains(port);
            assertThat(get("/health/ready")).doesNotContain(port);
            assertThat(get("/api/v1/health")).contains("\"failedPlugins\":[\"protocol-mqtt\"]");
            Result result = status(" --wait 600");
            assertThat(result.exitCode()).isOne();
            assertThat(result.output()).contains("the broker is not ready");
        }
    }

    @Test
    void statusWaitsForABrokerThatHasNotStartedYet() throws Exception {
        assertThat(status(" --wait 0").exitCode()).isOne();
        var waiting =
                CompletableFuture.supplyAsync(
                        () -> status(" --wait 120"), Thread::startVirtualThread);

        broker = builder().start();

        assertThat(waiting.get().exitCode()).isZero();
        assertThat(waiting.get().output()).startsWith("ready     yes");
    }

    @Test
    void aRequestWithTooManyMessagesIsRefusedWhole() throws Exception {
        broker = builder().start();
        String message = "{\"topic\":\"many\",\"value\":\"x\"}";
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + broker.port("admin")
                                                + "/api/v1/messages"))
                        .header(
                                "Authorization",
                                "Bearer " + Files.readString(data.resolve("admin.token")).strip())
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "[" + (message + ",").repeat(700_000) + message + "]"));

        var response = http.send(request.build(), BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).contains("Send several smaller requests");
        assertThat(status("").output()).contains("topics    0\n");
    }

    @Test
    void keysThatCannotBeRefreshed(@TempDir Path folder) throws Exception {
        String set = "{\"keys\":[{\"kty\":\"oct\",\"k\":\"" + "A".repeat(43) + "\"}]}";
        Path keys = Files.writeString(folder.resolve("keys.json"), set);
        broker =
                EmbeddedBroker.builder(data)
                        .plugins("storage-segment", "admin-http", "auth-jwt")
                        .config(
                                "plugins: {auth-jwt: {keys: '%s', refreshSeconds: 10}}"
                                        .formatted(keys.toUri()))
                        .start();
        Files.delete(keys);
        awaitAlarm("keys-stale", "plugin 'auth-jwt' cannot refresh its keys");
        Files.writeString(keys, set);
        awaitNoAlarm();
    }
}
