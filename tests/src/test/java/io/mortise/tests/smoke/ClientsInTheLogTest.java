// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.tests.login.QuickPasswords;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;

/** The log tells an operator which clients are refused what they ask for, and why others ended. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientsInTheLogTest {
    private static final String USERS =
            """
            users:
              - {name: subscriber, password: secret}
              - {name: stranger, password: secret}
              - {name: looker, password: secret}
              - {name: member, password: secret}
              - {name: guest, password: guest}
            rules:
              - {principal: "User:looker", operation: DESCRIBE, pattern: shut}
              - {principal: "User:member", pattern: shut}
              - {principal: "User:guest", resource: all, pattern: "*"}
            """;

    private static final byte[] TLS_HELLO = {0x16, 3, 1, 2, 0, 1, 0, 1, (byte) 0xFC, 3, 3};

    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker =
                EmbeddedBroker.builder(data)
                        .config(QuickPasswords.CONFIG)
                        .users(UsersFile.read("users.yaml", USERS))
                        .start();
        var shut = new TopicSpec(TenantId.DEFAULT, "shut", 1, Map.of(), false);
        broker.broker().topics().create(shut).toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @Test
    void whoMayNotSubscribe() throws Exception {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .simpleAuth()
                        .username("subscriber")
                        .password("secret".getBytes(UTF_8))
                        .applySimpleAuth()
                        .buildBlocking();
        client.connect();
        try (var log = refusals()) {
            assertThatThrownBy(() -> client.subscribeWith().topicFilter("shut/a").send())
                    .isInstanceOf(Mqtt5SubAckException.class);
            log.await("User 'subscriber' at 127.0.0.1 is refused read on topic 'shut/a'");
        }
        client.disconnect();
    }

    @Test
    void whoMayNotFetch() throws Exception {
        assertRefused("stranger", "describe on topic 'shut'");
        assertRefused("looker", "read on topic 'shut'");
    }

    private void assertRefused(String user, String what) throws InterruptedException {
        var partition = new TopicPartition("shut", 0);
        try (var log = refusals();
                var consumer = consumer(user)) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThatThrownBy(() -> poll(consumer))
                    .isInstanceOf(TopicAuthorizationException.class);
            log.await("User '" + user + "' at 127.0.0.1 is refused " + what);
        }
    }

    @Test
    void whoMayNotJoinAGroup() throws Exception {
        try (var log = refusals();
                var consumer = consumer("member")) {
            consumer.subscribe(List.of("shut"));
            assertThatThrownBy(() -> poll(consumer))
                    .isInstanceOf(GroupAuthorizationException.class);
            log.await("User 'member' at 127.0.0.1 is refused describe on group 'readers'");
        }
    }

    @Test
    void whyKafkaClientsEnded() throws Exception {
        try (var log = connections()) {
            consumer("looker").close();
            sendAndAwaitTheEnd("kafka", new byte[] {0, 0, 0, 8, 0x7F, 0, 0, 0, 0, 0, 0, 1});
            log.await("closed: API key 32512 version 0 is not supported");
            try (var socket = new Socket("127.0.0.1", broker.port("kafka"))) {
                assertThat(socket.isConnected()).isTrue();
            }
            assertThat(log.await("the client closed the connection"))
                    .startsWith("kafka client at /127.0.0.1:");
            sendAndAwaitTheEnd("kafka", TLS_HELLO);
            log.await("closed: the client started a TLS handshake on a listener without TLS");
        }
    }

    /** Or one that tries again and again would fill the disk. */
    @Test
    void nothingIsSaidOfEachConnectionUnlessAskedFor() throws Exception {
        try (var log = new LogLines("io.mortise.connections", Level.INFO)) {
            for (String listener : List.of("kafka", "mqtt", "amqp")) {
                sendAndAwaitTheEnd(listener, TLS_HELLO);
            }
            assertThat(log.isEmpty()).isTrue();
        }
    }

    @Test
    void whyAmqpClientsEnded() throws Exception {
        var factory = new ConnectionFactory();
        factory.setPort(broker.port("amqp"));
        try (var log = connections()) {
            factory.newConnection().close();
            assertThat(log.await("sent connection.close")).startsWith("amqp client 'guest' at ");
            factory.setPassword("guess");
            assertThatThrownBy(factory::newConnection).isInstanceOf(IOException.class);
            log.await("closed: login refused: ");
            sendAndAwaitTheEnd("amqp", "GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
            log.await("closed: the client sent an unsupported protocol header");
        }
    }

    private void sendAndAwaitTheEnd(String listener, byte[] bytes) throws IOException {
        try (var socket = new Socket("127.0.0.1", broker.port(listener))) {
            socket.getOutputStream().write(bytes);
            socket.getInputStream().readAllBytes();
        }
    }

    private static LogLines refusals() {
        return new LogLines("io.mortise.kernel.security.RefusalLog");
    }

    private static LogLines connections() {
        return new LogLines("io.mortise.connections");
    }

    private KafkaConsumer<String, String> consumer(String user) {
        String login =
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                        + " username=\"%s\" password=\"secret\";".formatted(user);
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.port("kafka"),
                        "group.id",
                        "readers",
                        "enable.auto.commit",
                        false,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        login);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private static void poll(KafkaConsumer<String, String> consumer) {
        for (int i = 0; i < 100; i++) {
            consumer.poll(Duration.ofMillis(200));
        }
    }
}
