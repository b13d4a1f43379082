// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckReasonCode;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.Await;
import io.mortise.tests.distribution.Shipped;
import io.netty.util.ResourceLeakDetector;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What MQTT, Kafka, AMQP and HTTP clients see of a shipped plugin that asks another system. The
 * broker admits anonymous clients, and all users have the password {@code secret}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ExternalLoginsSuite {
    private static final String PASSWORD = "secret";
    private static final int MAX_CALLS = 10;
    private static final int RECONNECTING_CLIENTS = 10;
    private static final String USERS =
            """
            users:
              - {name: stored, password: secret}
            rules:
              - {principal: 'User:*', pattern: news}
              - {principal: 'Group:staff', pattern: orders}
              - {principal: 'Group:staff', resource: queue, pattern: '*'}
              - {principal: 'Group:staff', tenant: acme, pattern: acme-only}
            """;

    private final ResourceLeakDetector.Level leakLevel = ResourceLeakDetector.getLevel();
    private final AtomicInteger clients = new AtomicInteger();
    private final HttpClient http = HttpClient.newHttpClient();
    private EmbeddedBroker broker;

    abstract String pluginId();

    /** Starts the other system for the first time, and returns the plugin's settings for it. */
    abstract Map<String, Object> createServer(Path folder) throws Exception;

    abstract void stopServer() throws Exception;

    abstract void restartServer() throws Exception;

    abstract void closeServer() throws Exception;

    /** Adds a user who is in the group {@code staff}. */
    abstract void addUser(String name, String tenant) throws Exception;

    abstract void removeFromStaff(String name) throws Exception;

    abstract void deleteUser(String name) throws Exception;

    /** Returns how often the other system was asked to check a user's password. */
    abstract long loginCalls(String name) throws Exception;

    /** Returns the number of logins and polls for a user that reached the other system. */
    abstract long allCalls(String name) throws Exception;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // it holds classes
        String settings =
                LoginBroker.JSON.writeValueAsString(createServer(folder.resolve("server")));
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .bundles(bundles(folder.resolve("plugins")))
                        .config(
                                "plugins: {%s, %s: %s}"
                                        .formatted(QuickPasswords.SETTING, pluginId(), settings))
                        .users(UsersFile.read("users.yaml", USERS))
                        .start();
    }

    private Path bundles(Path folder) throws IOException {
        Files.createDirectory(folder);
        for (String id :
                List.of(
                        "storage-segment",
                        "protocol-mqtt",
                        "protocol-kafka",
                        "protocol-amqp",
                        "admin-http",
                        "auth-builtin",
                        pluginId())) {
            String jar = "mortise-%s-%s.jar".formatted(id, System.getProperty("mortise.version"));
            Files.copy(Shipped.home().resolve("plugins").resolve(jar), folder.resolve(jar));
        }
        return folder;
    }

    @AfterAll
    void stop() throws Exception {
        ResourceLeakDetector.setLevel(leakLevel);
        http.shutdownNow();
        try (var _ = broker) {
            closeServer();
        }
    }

    private MqttUser mqtt(String user, String password) {
        return MqttUser.connect(
                broker.port("mqtt"), "client-" + clients.incrementAndGet(), user, password);
    }

    private KafkaProducer<String, String> kafka(String user, String password) {
        String login =
                "%s required username=\"%s\" password=\"%s\";"
                        .formatted(PlainLoginModule.class.getName(), user, password);
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.port("kafka"),
                        "enable.metrics.push",
                        false,
                        "enable.idempotence",
                        false,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        login);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void send(KafkaProducer<String, String> producer, String topic)
            throws Exception {
        producer.send(new ProducerRecord<>(topic, "hello")).get();
    }

    private Connection amqp(String user, String password) throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setUsername(user);
        factory.setPassword(password);
        factory.setHandshakeTimeout(120_000);
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private HttpResponse<String> get(String listener, String path, String user, String password)
            throws IOException, InterruptedException {
        String login = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
        URI uri = URI.create("http://127.0.0.1:" + broker.port(listener) + path);
        return http.send(
                HttpRequest.newBuilder(uri).header("Authorization", "Basic " + login).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Asserts the refusals of MQTT, AMQP and both HTTP APIs. */
    private void assertRefused(
            String user, String password, Mqtt5ConnAckReasonCode code, int status)
            throws Exception {
        assertThatThrownBy(() -> mqtt(user, password))
                .isInstanceOfSatisfying(
                        Mqtt5ConnAckException.class,
                        it -> assertThat(it.getMqttMessage().getReasonCode()).isEqualTo(code));
        assertThatThrownBy(() -> amqp(user, password))
                .isInstanceOf(AuthenticationFailureException.class);
        assertThat(get("admin", "/api/v1/me", user, password).statusCode()).isEqualTo(status);
        assertThat(get("amqp-management", "/api/whoami", user, password).statusCode())
                .isEqualTo(status);
    }

    private static double closedConnections(KafkaProducer<?, ?> producer) {
        return producer.metrics().values().stream()
                .filter(it -> it.metricName().name().equals("connection-close-total"))
                .mapToDouble(it -> (Double) it.metricValue())
                .sum();
    }

    private List<String> alarms() {
        return broker.administration().health().alarms().stream()
                .map(it -> it.name() + ": " + it.message())
                .toList();
    }

    @Test
    void wrongAndEmptyPasswordsAndUnknownNamesAreRefused() throws Exception {
        addUser("eve", "default");
        assertRefused("eve", "wrong", Mqtt5ConnAckReasonCode.BAD_USER_NAME_OR_PASSWORD, 401);
        try (var producer = kafka("eve", "wrong")) {
            assertThatThrownBy(() -> send(producer, "news"))
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
        assertThatThrownBy(() -> mqtt("eve", "")).isInstanceOf(Mqtt5ConnAckException.class);
        assertRefused("nobody", PASSWORD, Mqtt5ConnAckReasonCode.BAD_USER_NAME_OR_PASSWORD, 401);
    }

    @Test
    void aUserActsInItsTenant() throws Exception {
        addUser("tom", "acme");
        try (MqttUser tom = mqtt("tom", PASSWORD)) {
            assertThat(tom.mayWrite("acme-only")).isTrue();
            assertThat(tom.mayWrite("orders")).isFalse();
        }
    }

    /** {@link Await} allows the 60 s within which a change must take effect. */
    @Test
    void changesReachOpenConnections() throws Exception {
        addUser("ann", "default");
        addUser("bob", "default");
        try (MqttUser ann = mqtt("ann", PASSWORD);
                MqttUser bob = mqtt("bob", PASSWORD);
                var producer = kafka("ann", PASSWORD);
                Connection connection = amqp("ann", PASSWORD)) {
            assertThat(ann.mayWrite("orders")).isTrue();
            send(producer, "orders");
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, Map.of());

            removeFromStaff("ann");
            deleteUser("bob");

            Await.until(
                    "the deleted user is disconnected and the group's rights end",
                    () -> !bob.client().getState().isConnected() && !ann.mayWrite("orders"));
            assertThat(ann.mayWrite("news")).isTrue();
            assertThatThrownBy(() -> send(producer, "orders"))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> channel.queueDelete("jobs"))
                    .hasStackTraceContaining("ACCESS_REFUSED");
        }
    }

    @Test
    void duringAnOutageStoredUsersLogInAndNobodyBecomesAnonymous() throws Exception {
        addUser("early", "default");
        addUser("late", "default");
        try (MqttUser early = mqtt("early", PASSWORD)) {
            stopServer();
            try {
                assertRefused("late", PASSWORD, Mqtt5ConnAckReasonCode.SERVER_UNAVAILABLE, 503);
                assertThat(alarms()).anyMatch(it -> it.startsWith(loginAlarm()));
                HttpResponse<String> ready = get("admin", "/health/ready", "", "");
                assertThat(ready.statusCode()).isEqualTo(200);
                assertThat(ready.body()).contains("authenticator-unavailable");
                try (MqttUser stored = mqtt("stored", PASSWORD);
                        var producer = kafka("stored", PASSWORD);
                        Connection connection = amqp("stored", PASSWORD)) {
                    assertThat(stored.mayWrite("news")).isTrue();
                    send(producer, "news");
                    assertThat(connection.isOpen()).isTrue();
                }
                assertThat(early.mayWrite("orders")).isTrue();
            } finally {
                restartServer();
            }
        }
        addUser("later", "default");
        try (MqttUser later = mqtt("later", PASSWORD)) {
            assertThat(later.mayWrite("orders")).isTrue();
        }
        assertThat(alarms()).noneMatch(it -> it.startsWith(loginAlarm()));
        assertThat(allCalls("stored")).isZero();
    }

    private String loginAlarm() {
        return "authenticator-unavailable: plugin '" + pluginId() + "' cannot verify logins";
    }

    @Test
    @Tag("system") // waits until the cached refusal expires
    void aKafkaClientRetriesUntilTheOutageEnds() throws Exception {
        addUser("kim", "default");
        stopServer();
        try (var producer = kafka("kim", PASSWORD)) {
            var sent =
                    new FutureTask<>(
                            () -> producer.send(new ProducerRecord<>("orders", "hello")).get());
            try {
                Thread.ofVirtual().start(sent);
                Await.until("a retry", () -> sent.isDone() || closedConnections(producer) > 1);
                assertThat(sent.isDone()).isFalse();
            } finally {
                restartServer();
            }
            assertThat(sent.get().hasOffset()).isTrue();
        }
    }

    @Test
    void reconnectsShareTheirCalls() throws Exception {
        reconnect("meter", 100);
    }

    @Test
    @Tag("deep")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void tenThousandReconnectsShareTheirCalls() throws Exception {
        long startNanos = System.nanoTime();
        reconnect("fleet", 10_000);
        System.out.printf(
                "%s: 10000 reconnects in %d s caused %d logins, and %d calls including polls%n",
                pluginId(),
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
                loginCalls("fleet"),
                allCalls("fleet"));
    }

    private void reconnect(String user, int count) throws Exception {
        addUser(user, "default");
        Callable<Boolean> client =
                () -> {
                    boolean allowed = true;
                    for (int i = 0; i < count / RECONNECTING_CLIENTS; i++) {
                        try (MqttUser connected = mqtt(user, PASSWORD)) {
                            allowed &= connected.mayRead("orders");
                        }
                    }
                    return allowed;
                };
        try (ExecutorService threads = Executors.newFixedThreadPool(RECONNECTING_CLIENTS)) {
            for (Future<Boolean> each :
                    threads.invokeAll(Collections.nCopies(RECONNECTING_CLIENTS, client))) {
                assertThat(each.get()).isTrue();
            }
        }
        assertThat(loginCalls(user)).isBetween(1L, (long) MAX_CALLS);
    }

    @Test
    void thePluginUnloadsAfterItHasServed() throws Exception {
        addUser("sam", "default");
        mqtt("sam", PASSWORD).close();

        broker.plugins().stop(pluginId());
        try {
            assertThat(broker.plugins().doctor())
                    .allMatch(finding -> finding.contains("held softly, by caches only"));
        } finally {
            broker.plugins().start(pluginId());
        }
        try (MqttUser sam = mqtt("sam", PASSWORD)) {
            assertThat(sam.mayWrite("orders")).isTrue();
        }
    }
}
