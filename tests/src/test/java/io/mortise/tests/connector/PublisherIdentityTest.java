// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.connector;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.login.QuickPasswords;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The topic setting {@code message.publisher.enable}, from real clients to a sink. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("system")
class PublisherIdentityTest {
    private static final String HOST = "127.0.0.1";
    private static final String PLUGIN = "connector-headers";
    private static final String DESCRIPTOR =
            """
            {
              "id": "connector-headers",
              "kind": "connector",
              "version": "1.0.0",
              "spi": {"io.mortise.spi.connector": "[1.0,2)"},
              "provides": ["io.mortise.spi.connector.ConnectorProvider"],
              "config": {},
              "licence": "Apache-2.0",
              "upgrade": "live"
            }
            """;

    private Path home;
    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        home = folder;
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(home.resolve("data"))
                                .plugins(
                                        "storage-segment",
                                        "auth-builtin",
                                        "protocol-mqtt",
                                        "protocol-kafka",
                                        "protocol-amqp")
                                .config(QuickPasswords.CONFIG));
        broker.plugins().addClassPath(sinkPlugin(home.resolve("plugin")), PLUGIN::equals);
        broker.plugins().start(PLUGIN);
        call("PUT", "/users/ann", "{'password': 'ann-secret', 'role': 'operator'}");
        call("POST", "/rules", "{'principal': 'User:*', 'resource': 'topic', 'pattern': '*'}");
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    /**
     * Copies {@link HeaderSink} to a folder, because a plugin's classes must be beside its
     * descriptor.
     */
    private static ClassLoader sinkPlugin(Path root) throws IOException {
        Files.writeString(newFile(root, "META-INF/mortise/plugin.json"), DESCRIPTOR);
        Files.writeString(
                newFile(root, "META-INF/services/" + ConnectorProvider.class.getName()),
                HeaderSink.class.getName());
        ClassLoader parent = HeaderSink.class.getClassLoader();
        for (Class<?> type : HeaderSink.class.getNestMembers()) {
            String file = type.getName().replace('.', '/') + ".class";
            try (InputStream in = parent.getResourceAsStream(file)) {
                Files.copy(in, newFile(root, file));
            }
        }
        return new URLClassLoader(new URL[] {root.toUri().toURL()}, parent) {
            @Override
            protected synchronized Class<?> loadClass(String name, boolean resolve)
                    throws ClassNotFoundException {
                return name.startsWith(HeaderSink.class.getName()) && findLoadedClass(name) == null
                        ? findClass(name)
                        : super.loadClass(name, resolve);
            }
        };
    }

    private static Path newFile(Path root, String name) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return root.resolve(name);
    }

    private String call(String method, String path, String body) {
        var request =
                new Administration.Request(
                        method,
                        "/api/v1" + path,
                        Map.of(),
                        null,
                        body.replace('\'', '"').getBytes(UTF_8));
        var response = broker.administration().handle(request).toCompletableFuture().join();
        String text = new String(response.body(), UTF_8);
        assertThat(response.status()).as(text).isEqualTo(200);
        return text;
    }

    private void createTopic(String name, String configs) {
        call(
                "POST",
                "/topics",
                "{'name': '%s', 'partitions': 1, 'configs': {%s}}".formatted(name, configs));
    }

    /** Starts a sink named after its arguments, and returns its lines once there are enough. */
    private List<String> export(String topic, boolean needsPublisher, int count)
            throws IOException {
        String name = topic + "-" + needsPublisher;
        Path file = Files.createFile(home.resolve(name));
        call(
                "POST",
                "/connectors",
                "{'name': '%s', 'plugin': '%s', 'topics': ['%s'], 'settings': {'file': '%s', 'publisher': '%s'}}"
                        .formatted(name, PLUGIN, topic, file, needsPublisher));
        Await.until(count + " records", () -> lines(file).size() >= count);
        return lines(file);
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Mqtt5BlockingClient client(String id) {
        return Mqtt5Client.builder()
                .identifier(id)
                .serverHost(HOST)
                .serverPort(broker.port("mqtt"))
                .buildBlocking();
    }

    private Mqtt5BlockingClient connectAsAnn(String id, String willTopic, int willDelaySeconds) {
        Mqtt5BlockingClient client = client(id);
        client.connectWith()
                .sessionExpiryInterval(willDelaySeconds)
                .willPublish(
                        message(willTopic, "will", 1)
                                .asWill()
                                .extendAsWill()
                                .delayInterval(willDelaySeconds)
                                .build())
                .simpleAuth()
                .username("ann")
                .password("ann-secret".getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        return client;
    }

    private static void leaveWill(Mqtt5BlockingClient client) {
        client.disconnectWith()
                .reasonCode(Mqtt5DisconnectReasonCode.DISCONNECT_WITH_WILL_MESSAGE)
                .send();
    }

    private static Mqtt5Publish message(String topic, String payload, int qos) {
        return Mqtt5Publish.builder()
                .topic(topic)
                .qos(MqttQos.fromCode(qos))
                .payload(payload.getBytes(UTF_8))
                .build();
    }

    @Test
    void everyMqttMessageHasItsPublisherWhichSubscribersDoNotSee() throws Exception {
        createTopic("plant", "'message.publisher.enable': 'true'");
        Mqtt5BlockingClient guest = client("guest");
        try (var inbox = guest.publishes(MqttGlobalPublishFilter.ALL)) {
            guest.connect();
            guest.subscribeWith().topicFilter("plant/#").send();
            guest.publish(message("plant/a", "anonymous", 1));
            Mqtt5BlockingClient press = connectAsAnn("prés", "plant/a", 0);
            for (int qos = 0; qos <= 2; qos++) {
                press.publish(message("plant/a", "qos" + qos, qos));
            }
            press.publish(message("$delayed/1/plant/a", "delayed", 1));
            leaveWill(press);
            leaveWill(connectAsAnn("pump", "plant/a", 1));

            assertThat(export("plant", true, 7))
                    .containsExactlyInAnyOrder(
                            "anonymous m.c=guest",
                            "qos0 m.c=prés m.w=ann",
                            "qos1 m.c=prés m.w=ann",
                            "qos2 m.c=prés m.w=ann",
                            "delayed m.c=prés m.w=ann",
                            "will m.c=prés m.w=ann",
                            "will m.c=pump m.w=ann");
            for (int i = 0; i < 7; i++) {
                assertThat(
                                inbox.receive(60, TimeUnit.SECONDS)
                                        .orElseThrow()
                                        .getUserProperties()
                                        .asList())
                        .isEmpty();
            }
            guest.disconnect();
        }
    }

    @Test
    void clientsCannotForgeThePublisher() throws Exception {
        createTopic("on", "'message.publisher.enable': 'true'");
        publishWithFalseHeaders("on");

        assertThat(export("on", true, 4))
                .containsExactly(
                        "mqtt user.m.w=boss m.c=lathe m.w=ann",
                        "amqp user.m.c=boss m.w=ann",
                        "kafka",
                        "http user.m.w=boss");
        assertThat(export("on", false, 4))
                .containsExactly(
                        "mqtt user.m.w=boss",
                        "amqp user.m.c=boss",
                        "kafka m.c=boss m.w=boss",
                        "http user.m.w=boss");
        assertThat(call("POST", "/connectors/on-true/try", "{'limit': 4}"))
                .contains("m.c=lathe m.w=ann", "\"kafka\"");
        String sample =
                "{'sample': {'value': 'typed', 'headers': [{'name': 'm.w', 'value': 'boss'}]}}";
        assertThat(call("POST", "/connectors/on-true/try", sample)).contains("\"typed\"");
    }

    @Test
    void byDefaultNoMessageHasAPublisher() throws Exception {
        createTopic("off", "");
        publishWithFalseHeaders("off");

        assertThat(export("off", true, 4))
                .containsExactly(
                        "mqtt user.m.w=boss", "amqp user.m.c=boss", "kafka", "http user.m.w=boss");
    }

    private void publishWithFalseHeaders(String topic) throws Exception {
        Mqtt5BlockingClient lathe = connectAsAnn("lathe", topic, 0);
        lathe.publish(
                message(topic + "/a", "mqtt", 1)
                        .extend()
                        .userProperties()
                        .add("m.w", "boss")
                        .applyUserProperties()
                        .build());
        lathe.disconnect();

        var factory = new ConnectionFactory();
        factory.setUri("amqp://ann:ann-secret@" + HOST + ":" + broker.port("amqp"));
        try (var connection = factory.newConnection()) {
            var channel = connection.createChannel();
            channel.confirmSelect();
            var properties =
                    new AMQP.BasicProperties.Builder().headers(Map.of("m.c", "boss")).build();
            channel.basicPublish("amq.topic", topic + ".a", properties, "amqp".getBytes(UTF_8));
            channel.waitForConfirmsOrDie();
        }

        Map<String, Object> settings =
                Map.of("bootstrap.servers", HOST + ":" + broker.port("kafka"));
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var record = new ProducerRecord<>(topic, "a", "kafka");
            record.headers().add("m.c", "boss".getBytes(UTF_8)).add("m.w", "boss".getBytes(UTF_8));
            producer.send(record).get();
        }

        call(
                "POST",
                "/messages",
                "{'topic': '%s', 'value': 'http', 'headers': [{'name': 'm.w', 'value': 'boss'}]}"
                        .formatted(topic));
    }
}
