// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An in-process broker that loads connector plugins from the class path. Tests write to it over
 * MQTT or Kafka and read from it over Kafka.
 */
public final class ConnectorBroker implements AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long LOOK_MILLIS = 20;

    private final EmbeddedBroker broker;
    private @Nullable KafkaProducer<String, @Nullable String> producer;
    private @Nullable Mqtt5BlockingClient mqtt;

    private ConnectorBroker(EmbeddedBroker broker) {
        this.broker = broker;
    }

    /** Starts a broker with the given connector plugins. */
    public static ConnectorBroker start(Path data, String... connectorPlugins)
            throws IOException, InterruptedException {
        return start(data, 0, connectorPlugins);
    }

    /**
     * Starts a broker on a fixed Kafka port, so that clients can reconnect after a restart. Port 0
     * selects a free port.
     */
    public static ConnectorBroker start(Path data, int kafkaPort, String... connectorPlugins)
            throws IOException, InterruptedException {
        return new ConnectorBroker(
                builder(data, connectorPlugins).port("kafka", kafkaPort).start());
    }

    /** Starts a broker with a configuration in YAML. */
    public static ConnectorBroker startWith(String config, Path data, String... connectorPlugins)
            throws IOException, InterruptedException {
        return new ConnectorBroker(builder(data, connectorPlugins).config(config).start());
    }

    private static EmbeddedBroker.Builder builder(Path data, String... connectorPlugins) {
        String[] plugins =
                Stream.concat(
                                Stream.of("protocol-mqtt", "protocol-kafka", "storage-segment"),
                                Stream.of(connectorPlugins))
                        .toArray(String[]::new);
        return EmbeddedBroker.builder(data).plugins(plugins);
    }

    /** Restores a backup into an empty directory, and starts a broker there. */
    public static ConnectorBroker restore(Path backup, Path data, String... connectorPlugins)
            throws IOException, InterruptedException {
        return restore(backup, data, 0, connectorPlugins);
    }

    /** Like {@link #restore(Path, Path, String...)}, on a fixed Kafka port. */
    public static ConnectorBroker restore(
            Path backup, Path data, int kafkaPort, String... connectorPlugins)
            throws IOException, InterruptedException {
        EmbeddedBroker.builder(data).plugins("storage-segment").restore(backup);
        return start(data, kafkaPort, connectorPlugins);
    }

    /** Returns the bootstrap address for Kafka clients. */
    public String bootstrap() {
        return "127.0.0.1:" + broker.port("kafka");
    }

    public int mqttPort() {
        return broker.port("mqtt");
    }

    public EmbeddedBroker broker() {
        return broker;
    }

    /**
     * Sends a request to the admin API. The path is relative to /api/v1.
     *
     * @param json the request body, or null for none
     * @throws IllegalStateException if the request fails; the message contains the response
     */
    public JsonNode request(String method, String path, @Nullable String json) throws IOException {
        var request =
                new Administration.Request(
                        method,
                        "/api/v1" + path,
                        Map.of(),
                        json == null ? null : "application/json",
                        json == null ? new byte[0] : json.getBytes(UTF_8));
        Administration.Response response =
                broker.administration().handle(request).toCompletableFuture().join();
        if (response.status() >= 300) {
            throw new IllegalStateException(
                    response.status() + ": " + new String(response.body(), UTF_8));
        }
        return response.body().length == 0
                ? MAPPER.createObjectNode()
                : MAPPER.readTree(response.body());
    }

    /** Writes a backup to a new file. */
    public void backup(Path file) throws IOException {
        request(
                "POST",
                "/backups",
                MAPPER.createObjectNode().put("file", file.toString()).toString());
    }

    /** Creates a topic that is stored on disk. */
    public void topic(String name, int partitions) throws IOException {
        request(
                "POST",
                "/topics",
                "{\"name\": \"%s\", \"partitions\": %d}".formatted(name, partitions));
    }

    /**
     * Creates a connector.
     *
     * @param topics comma-separated topic names; empty for a source that may write to any topic
     * @param settings the settings as a JSON object
     */
    public void connector(String name, String plugin, String topics, String settings)
            throws IOException {
        var body = MAPPER.createObjectNode().put("name", name).put("plugin", plugin);
        var list = body.putArray("topics");
        Stream.of(topics.split(",", -1)).filter(it -> !it.isEmpty()).forEach(list::add);
        body.set("settings", MAPPER.readTree(settings));
        request("POST", "/connectors", body.toString());
    }

    /** Returns the status of a connector from the admin API. */
    public JsonNode status(String name) throws IOException {
        return request("GET", "/connectors/" + name, null).path("status");
    }

    /** Waits until a connector is in a state, such as RUNNING. */
    public JsonNode awaitState(String name, String state) throws IOException {
        JsonNode[] last = new JsonNode[1];
        await(
                () -> {
                    last[0] = status(name);
                    return last[0].path("state").asText().equals(state);
                },
                () -> name + " is " + last[0] + " and not " + state);
        return last[0];
    }

    /** Sends a record and waits until it is durable. A null value is a tombstone. */
    public void produce(String topic, @Nullable String key, @Nullable String value)
            throws Exception {
        KafkaProducer<String, @Nullable String> open = producer;
        if (open == null) {
            Map<String, Object> config =
                    Map.of("bootstrap.servers", bootstrap(), "acks", "all", "linger.ms", 0);
            open = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
            producer = open;
        }
        open.send(new ProducerRecord<>(topic, key, value)).get();
    }

    /**
     * Sends a record in a transaction that stays open, and waits until it is durable.
     *
     * @return its producer, which the caller closes
     */
    public KafkaProducer<String, String> beginTransaction(
            String topic, String key, String value, int timeoutMillis) throws Exception {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        bootstrap(),
                        "transactional.id",
                        topic + "-" + key,
                        "transaction.timeout.ms",
                        timeoutMillis);
        var open = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        open.initTransactions();
        open.beginTransaction();
        open.send(new ProducerRecord<>(topic, key, value)).get();
        return open;
    }

    /** Publishes at QoS 1. */
    public void publish(String mqttTopic, String payload) {
        publish(mqttTopic, payload, false);
    }

    /** Clears the retained message of an MQTT topic. */
    public void clearRetained(String mqttTopic) {
        publish(mqttTopic, "", true);
    }

    public void publish(String mqttTopic, String payload, boolean retain) {
        mqtt().publishWith()
                .topic(mqttTopic)
                .retain(retain)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload.getBytes(UTF_8))
                .send();
    }

    /** Publishes a retained message with a Message Expiry Interval. */
    public void publishExpiring(String mqttTopic, String payload, long seconds) {
        mqtt().publishWith()
                .topic(mqttTopic)
                .retain(true)
                .messageExpiryInterval(seconds)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload.getBytes(UTF_8))
                .send();
    }

    /**
     * Returns what an MQTT subscriber receives while an action runs, up to a number of messages.
     */
    public List<Mqtt5Publish> receive(String filter, int count, Action action) throws Exception {
        List<Mqtt5Publish> all = new ArrayList<>();
        try (var received = mqtt().publishes(MqttGlobalPublishFilter.ALL)) {
            mqtt().subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
            action.run();
            while (all.size() < count) {
                all.add(received.receive(1, TimeUnit.MINUTES).orElseThrow());
            }
        }
        return all;
    }

    /** A step of a test. */
    public interface Action {
        void run() throws Exception;
    }

    private Mqtt5BlockingClient mqtt() {
        Mqtt5BlockingClient open = mqtt;
        if (open == null) {
            open =
                    Mqtt5Client.builder()
                            .identifier("connector-test")
                            .serverHost("127.0.0.1")
                            .serverPort(mqttPort())
                            .buildBlocking();
            open.connect();
            mqtt = open;
        }
        return open;
    }

    /** Reads a topic from its start with a Kafka consumer until it has {@code count} records. */
    public List<ConsumerRecord<String, String>> read(String topic, int count) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        bootstrap(),
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed");
        List<ConsumerRecord<String, String>> found = new ArrayList<>();
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            while (consumer.partitionsFor(topic).isEmpty() && System.nanoTime() < deadline) {
                Thread.onSpinWait();
            }
            consumer.assign(
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList());
            while (found.size() < count) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError(
                            topic
                                    + " has "
                                    + found.size()
                                    + " records, not "
                                    + count
                                    + ": "
                                    + found);
                }
                consumer.poll(Duration.ofMillis(200)).forEach(found::add);
            }
        }
        return found;
    }

    /** A condition to wait for. An exception counts as false. */
    public interface Question {
        boolean ask() throws Exception;
    }

    /** Waits until the condition is true, or fails with the supplied message after a timeout. */
    public static void await(Question question, java.util.function.Supplier<String> otherwise) {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        Exception last = null;
        while (System.nanoTime() < deadline) {
            try {
                if (question.ask()) {
                    return;
                }
                last = null;
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                break;
            } catch (Exception notYet) {
                last = notYet;
            }
        }
        throw new AssertionError(otherwise.get(), last);
    }

    @Override
    public void close() {
        if (producer != null) {
            producer.close();
        }
        if (mqtt != null) {
            mqtt.disconnect();
        }
        broker.close();
    }
}
