// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.listener;

import static io.mortise.tests.listener.RawWebSocket.answer;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.mqtt.LeakWatch;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.smoke.LogLines;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;

/** One broker with users and many listeners, some of them behind HAProxy. */
@Timeout(180)
@Tag("system")
class SideBySideTest {
    private static final String CONFIG =
            """
            security: {anonymous: false}
            plugins: {auth-builtin: {iterations: 10000}}
            listeners:
              mqtts: {protocol: mqtt, tls: {SERVER}}
              devices:
                protocol: mqtt
                tls: {SERVER, clients: ca.crt, requireClientCertificate: true}
              ws: {protocol: mqtt, websocket: {path: /mqtt}}
              wss: {protocol: mqtt, websocket: {path: /mqtt}, tls: {SERVER}}
              mqtt-proxied: {protocol: mqtt, PROXIED}
              mqtts-proxied: {protocol: mqtt, tls: {SERVER}, PROXIED}
              wss-proxied: {protocol: mqtt, websocket: true, tls: {SERVER}, PROXIED}
              elsewhere: {protocol: mqtt, proxyProtocol: {from: [192.0.2.0/24]}}
              kafka-tls: {protocol: kafka, tls: {SERVER}, advertised: localhost}
              kafka-outside: {protocol: kafka, port: %d, advertised: 'localhost:%d', PROXIED}
              amqp: {enabled: false, bind: [0.0.0.0]}
              amqps: {protocol: amqp, tls: {SERVER}}
              amqp-proxied: {protocol: amqp, PROXIED}
              https: {protocol: admin, tls: {SERVER}}
            """
                    .replace("SERVER", "certificate: server.crt, key: server.key")
                    .replace("PROXIED", "proxyProtocol: {from: [127.0.0.0/8]}");

    /** HAProxy says that its clients are there; nothing is ever sent to that address. */
    private static final String CLIENT = "198.51.100.7";

    private static final Map<String, Integer> FRONTS = new HashMap<>();

    @TempDir private static Path folder;
    private static SSLContext trusting;
    private static LeakWatch leaks;
    private static EmbeddedBroker broker;
    private static ChildProcess haproxy;

    @BeforeAll
    static void start() throws Exception {
        var certificates = new Certificates(folder);
        certificates.issue("server", Certificates.EC, 1);
        certificates.issue("device", Certificates.EC, 1);
        trusting = certificates.trusting();
        int kafka = FreePorts.next();
        FRONTS.put("kafka", FreePorts.next());
        Files.writeString(
                folder.resolve("mortise.yaml"), CONFIG.formatted(kafka, FRONTS.get("kafka")));
        Files.writeString(
                folder.resolve("users.yaml"),
                """
                users: [{name: ann, password: secret}, {name: far, password: secret}]
                rules:
                  - {principal: 'User:ann', resource: all, pattern: '*'}
                  - {principal: 'User:ann', resource: cluster, pattern: management}
                  - {principal: 'User:far', resource: all, pattern: '*', host: 198.51.100.0/24}
                """);
        var conf = new ConfigDirectory(folder);
        leaks = new LeakWatch();
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .home(folder)
                        .config(conf)
                        .users(conf.users())
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "admin-http")
                        .start();
        startHaproxy(kafka);
    }

    private static void startHaproxy(int kafka) throws Exception {
        String checked = "send-proxy-v2 check check-ssl ca-file ca.crt inter 200 fall 1000";
        Files.writeString(
                folder.resolve("haproxy.cfg"),
                """
                global
                  nbthread 1
                  maxconn 100
                defaults
                  timeout connect 60s
                  timeout client 60s
                  timeout server 60s
                  timeout check 60s
                  option log-health-checks
                """
                        + front("v1", broker.port("mqtt-proxied"), "send-proxy")
                        + front(
                                "v2",
                                broker.port("mqtt-proxied"),
                                "send-proxy-v2 proxy-v2-options crc32c")
                        + front("tls", broker.port("mqtts-proxied"), checked)
                        + front("wss", broker.port("wss-proxied"), "send-proxy-v2")
                        + front("kafka", kafka, "send-proxy-v2")
                        + front("amqp", broker.port("amqp-proxied"), "send-proxy")
                        + front("http", broker.port("admin"), "")
                        + "  mode http\n  http-reuse always\n");
        haproxy = Programs.start(folder, "haproxy", List.of("-db", "-f", "haproxy.cfg"));
        // The check is a LOCAL header and then a TLS handshake.
        haproxy.await("Layer6 check passed");
    }

    private static String front(String name, int port, String options) throws Exception {
        FRONTS.putIfAbsent(name, FreePorts.next());
        return """
        listen %s
          bind 127.0.0.1:%d
          tcp-request connection set-src ipv4(%s)
          server broker 127.0.0.1:%d %s
        """
                .formatted(name, FRONTS.get(name), CLIENT, port, options);
    }

    @AfterAll
    static void stop() throws Exception {
        haproxy.close();
        broker.close();
        leaks.close();
    }

    @Test
    void mosquittosToolsMeetOverPlainAndTls() throws Exception {
        Programs.run(folder, mosquitto("pub", "ann", broker.port("mqtt")) + "-t a/b -r -q 1 -m hi");
        String subscribe = "--cafile ca.crt -t a/b -C 1 -W 60";
        assertThat(Programs.run(folder, mosquitto("sub", "ann", broker.port("mqtts")) + subscribe))
                .isEqualTo("hi\n");
        String device = mosquitto("sub", "ann", broker.port("devices")) + subscribe;
        assertThat(Programs.run(folder, device + " --cert device.crt --key device.key"))
                .isEqualTo("hi\n");
        String without = mosquitto("pub", "ann", broker.port("devices"));
        assertThat(Programs.attempt(folder, without + "--cafile ca.crt -t a/c -q 1 -m no").exit())
                .isNotZero();
    }

    @ParameterizedTest
    @CsvSource({"ws, ws", "wss, wss", "ws, admin", "wss, https"})
    void pahoSpeaksWebSocket(String scheme, String listener) throws Exception {
        String url = scheme + "://localhost:" + broker.port(listener) + "/mqtt";
        try (var client = new PahoClient(listener, url, scheme.equals("wss") ? trusting : null)) {
            client.roundTrip("short");
            client.roundTrip("long".repeat(50_000));
            assertThat(row(listener)).contains("\"listener\":\"" + listener + "\"", "mqtt\"");
        }
    }

    @Test
    void everyPageMayConnectWhereItHasToLogIn() throws Exception {
        assertThat(answer(broker.port("ws"), "/mqtt", "Origin: https://app.example"))
                .startsWith("HTTP/1.1 101 ");
    }

    @Test
    void webSocketPassesAReverseProxyThatKeepsItsConnections() throws Exception {
        try (var client = new RawWebSocket(FRONTS.get("http"))) {
            client.send("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");
            assertThat(client.response()).startsWith("HTTP/1.1 200 ");
            assertThat(client.send(RawWebSocket.upgrade("/mqtt")).response())
                    .startsWith("HTTP/1.1 101 ");
            assertThat(client.send(RawWebSocket.frame(RawWebSocket.CONNECT)).nextFrame())
                    .as("a CONNACK that refuses who has no password")
                    .startsWith("8204" + "2002")
                    .doesNotEndWith("00");
        }
    }

    @ParameterizedTest
    @CsvSource({"tcp, v1", "tcp, v2", "ssl, tls", "wss, wss"})
    void listsShowTheClientBehindTheProxy(String scheme, String front) throws Exception {
        String url = scheme + "://localhost:" + FRONTS.get(front);
        String id = "behind-" + front;
        try (var client = new PahoClient(id, url, scheme.equals("tcp") ? null : trusting)) {
            client.roundTrip("through");
            assertThat(row(id)).contains("\"address\":\"" + CLIENT + ":");
        }
    }

    @Test
    void rulesAndLogsKnowTheClientBehindTheProxy() throws Exception {
        String publish = "-V 5 -t a/far -q 1 -m hi";
        assertThat(Programs.run(folder, mosquitto("pub", "far", FRONTS.get("v2")) + publish))
                .isEmpty();
        assertThat(
                        Programs.attempt(
                                        folder,
                                        mosquitto("pub", "far", broker.port("mqtt")) + publish)
                                .output())
                .containsIgnoringCase("not authorized");
        try (var log = new LogLines("io.mortise.kernel.security")) {
            Programs.attempt(folder, mosquitto("pub", "nobody", FRONTS.get("v1")) + publish);
            assertThat(log.await("nobody")).contains(CLIENT);
        }
    }

    @Test
    void aHeaderIsNeededAndBelievedOfProxiesOnly() throws Exception {
        try (var log = new LogLines("io.mortise.connections");
                var direct = new RawWebSocket(broker.port("mqtt-proxied"));
                var stranger = new RawWebSocket(broker.port("elsewhere"))) {
            assertThat(stranger.ends()).isTrue();
            log.await("not among the addresses of proxyProtocol.from");
            assertThat(direct.send(RawWebSocket.CONNECT).ends()).isTrue();
            log.await("no PROXY header");
        }
    }

    @Test
    void eachKafkaListenerAdvertisesItself() throws Exception {
        advertises("kafka", "SASL_PLAINTEXT", "127.0.0.1", broker.port("kafka"));
        advertises("kafka-tls", "SASL_SSL", "localhost", broker.port("kafka-tls"));
        advertises("kafka-outside", "SASL_PLAINTEXT", "localhost", FRONTS.get("kafka"));
    }

    private static void advertises(String name, String security, String host, int port)
            throws Exception {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", "127.0.0.1:" + port);
        config.put("security.protocol", security);
        config.put("ssl.truststore.type", "PEM");
        config.put("ssl.truststore.location", folder.resolve("ca.crt").toString());
        config.put("sasl.mechanism", "PLAIN");
        config.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                        + " username=ann password=secret;");
        config.put("fetch.max.wait.ms", 10);
        var partition = new TopicPartition(name, 0);
        try (Admin admin = Admin.create(config);
                var producer =
                        new KafkaProducer<>(
                                config, new StringSerializer(), new StringSerializer());
                var consumer =
                        new KafkaConsumer<>(
                                config, new StringDeserializer(), new StringDeserializer())) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
            producer.send(new ProducerRecord<>(name, "by " + name)).get();
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(consumer.poll(Duration.ofSeconds(60)).iterator().next().value())
                    .isEqualTo("by " + name);
            admin.alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            List<Node> told = new ArrayList<>(admin.describeCluster().nodes().get());
            told.add(producer.partitionsFor(name).getFirst().leader());
            told.add(
                    admin.describeConsumerGroups(List.of(name))
                            .all()
                            .get()
                            .get(name)
                            .coordinator());
            assertThat(told)
                    .extracting(node -> node.host() + ":" + node.port())
                    .containsOnly(host + ":" + port);
        }
    }

    @Test
    void rabbitsClientMeetsItselfOverTlsAndAProxy() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPassword("secret");
        factory.setUsername("far");
        factory.setPort(FRONTS.get("amqp"));
        try (Connection proxied = factory.newConnection()) {
            Channel channel = proxied.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("side", true, false, false, null);
            channel.basicPublish("", "side", null, "hop".getBytes(UTF_8));
            channel.waitForConfirmsOrDie();
        }
        factory.setUsername("ann");
        factory.setPort(broker.port("amqps"));
        factory.useSslProtocol(trusting);
        try (Connection secure = factory.newConnection()) {
            assertThat(secure.createChannel().basicGet("side", true).getBody())
                    .asString(UTF_8)
                    .isEqualTo("hop");
        }
        assertThat(broker.broker().self().endpoints())
                .noneMatch(it -> it.listener().equals("amqp"));
    }

    @Test
    void rabbitsHealthChecksKnowFurtherListeners() throws Exception {
        String checks =
                "http://127.0.0.1:" + broker.port("amqp-management") + "/api/health/checks/";
        assertThat(get(checks + "ready-to-serve-clients")).contains("\"ok\"");
        assertThat(get(checks + "protocol-listener/amqp")).contains("\"ok\"");
    }

    private static String mosquitto(String tool, String user, int port) {
        return "mosquitto_%s -h 127.0.0.1 -p %d -u %s -P secret ".formatted(tool, port, user);
    }

    /** Of the list of clients, fetched over HTTPS. */
    private static String row(String client) throws Exception {
        String all = get("https://localhost:" + broker.port("https") + "/api/v1/clients");
        int name = all.indexOf("\"name\":\"" + client + "\"");
        assertThat(name).as(all).isPositive();
        return all.substring(all.lastIndexOf('{', name), all.indexOf('}', name));
    }

    private static String get(String url) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url))
                        .version(HttpClient.Version.HTTP_1_1)
                        .header("Authorization", "Basic YW5uOnNlY3JldA==") // ann:secret
                        .build();
        try (HttpClient http = HttpClient.newBuilder().sslContext(trusting).build()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
