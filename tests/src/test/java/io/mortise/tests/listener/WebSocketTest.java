// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.listener;

import static io.mortise.tests.listener.RawWebSocket.CONNECT;
import static io.mortise.tests.listener.RawWebSocket.answer;
import static io.mortise.tests.listener.RawWebSocket.frame;
import static io.mortise.tests.listener.RawWebSocket.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import com.sun.net.httpserver.HttpServer;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.mqtt.LeakWatch;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** MQTT over WebSocket at a broker as it is installed: on loopback, and open to every client. */
@Timeout(180)
@Tag("system")
class WebSocketTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String ACCEPTED = "HTTP/1.1 101 ";
    private static final String FORBIDDEN = "HTTP/1.1 403 ";
    private static final String CONNACK = "8204" + "20020000";
    private static final byte[] PINGREQ = {(byte) 0xC0, 0};
    private static final String PINGRESP = "8202" + "d000";

    @TempDir private static Path folder;
    private static LeakWatch leaks;
    private static EmbeddedBroker broker;
    private static byte[] serverKey;

    @BeforeAll
    static void start() throws Exception {
        serverKey =
                new Certificates(folder)
                        .issue("server", Certificates.EC, 1)
                        .getPublicKey()
                        .getEncoded();
        leaks = new LeakWatch();
        int shared = FreePorts.next();
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .home(folder)
                        .plugins("storage-segment", "protocol-mqtt", "admin-http")
                        .config(
                                """
                                listeners:
                                  ws: {protocol: mqtt, websocket: true}
                                  wss:
                                    protocol: mqtt
                                    tls: {certificate: server.crt, key: server.key}
                                    websocket: {path: /mqtt}
                                  app:
                                    protocol: mqtt
                                    websocket: {path: /app, origins: ['https://app.example']}
                                  one: {protocol: mqtt, websocket: true, maxConnections: 1}
                                  both-tcp: {protocol: mqtt, port: %1$d}
                                  both: {protocol: mqtt, port: %1$d, websocket: true}
                                  proxied: {protocol: admin, proxyProtocol: {from: 127.0.0.1}}
                                  opened: {protocol: admin, websocket: true}
                                  closed: {protocol: admin, websocket: false}
                                plugins:
                                  protocol-mqtt: {connectTimeoutSeconds: 3}
                                """
                                        .formatted(shared))
                        .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
        leaks.close();
    }

    @Test
    void mqttJsInChromiumPublishesAndSubscribesUnlessItsPageIsForeign() throws Exception {
        BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
        HttpServer pages = servePage(outcomes);
        String page = ":" + pages.getAddress().getPort() + "/page.html?";
        String foreign =
                ("http://foreign.test" + page)
                        + ("url=ws://foreign.test:" + broker.port("admin") + "/mqtt")
                        + ("&url=ws://127.0.0.1:" + broker.port("ws") + "/mqtt");
        String local =
                ("http://localhost" + page)
                        + ("url=ws://localhost:" + broker.port("admin") + "/mqtt")
                        + ("&url=ws://localhost:" + broker.port("ws"))
                        + ("&url=wss://localhost:" + broker.port("wss") + "/mqtt")
                        + ("&then=" + URLEncoder.encode(foreign, UTF_8));
        ChildProcess chromium = chromium(local);
        try {
            assertThat(outcomes.poll(120, TimeUnit.SECONDS))
                    .as(() -> "Chromium's log is " + folder.resolve("chromium.log"))
                    .isEqualTo("received ".repeat(6).strip());
            assertThat(outcomes.poll(60, TimeUnit.SECONDS)).isEqualTo("refused ".repeat(4).strip());
        } finally {
            chromium.close();
            pages.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ws", "admin", "both"})
    void packetsMayBeSplitOverFramesAndJoinedInThem(String listener) throws Exception {
        try (var client = new RawWebSocket(broker.port(listener))) {
            assertThat(
                            client.send(upgrade("/mqtt?a=b", "Sec-WebSocket-Protocol: x, mqtt"))
                                    .response())
                    .startsWith(ACCEPTED)
                    .contains("Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n", "Protocol: mqtt\r\n")
                    .doesNotContain("Extensions");
            for (byte next : CONNECT) {
                client.send(frame(new byte[] {next}));
            }
            assertThat(client.nextFrame()).isEqualTo(CONNACK);
            client.send(frame(HexFormat.of().parseHex("c000c000")));
            assertThat(client.nextFrame()).isEqualTo("8204" + "d000d000");
            client.send(HexFormat.of().parseHex("898100000000" + "2a"));
            assertThat(client.nextFrame()).isEqualTo("8a01" + "2a");
            client.send(HexFormat.of().parseHex("888200000000" + "03e8"));
            assertThat(client.nextFrame()).isEqualTo("8802" + "03e8");
            assertThat(client.ends()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ws", "admin", "both"})
    void aClientNeedNotWaitForTheHandshake(String listener) throws Exception {
        var eager = new ByteArrayOutputStream();
        eager.write(upgrade("/mqtt").getBytes(US_ASCII));
        eager.write(frame(CONNECT));
        try (var client = new RawWebSocket(broker.port(listener))) {
            assertThat(client.send(eager.toByteArray()).response()).startsWith(ACCEPTED);
            assertThat(client.nextFrame()).isEqualTo(CONNACK);
        }
    }

    @Test
    void theUpgradeMayFollowOtherRequestsOfAConnection() throws Exception {
        String token = Files.readString(folder.resolve("data/admin.token")).strip();
        String topics =
                "GET /api/v1/topics HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n"
                        .formatted(token);
        try (var client = new RawWebSocket(broker.port("admin"))) {
            assertThat(client.send(topics).response()).startsWith("HTTP/1.1 200 ");
            client.send(topics + upgrade("/mqtt"));
            assertThat(client.response()).startsWith("HTTP/1.1 200 ");
            assertThat(client.response()).startsWith(ACCEPTED);
            assertThat(client.send(frame(CONNECT)).nextFrame()).isEqualTo(CONNACK);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ws", "admin"})
    void onlyPagesOfThisMachineMayConnect(String listener) throws Exception {
        int port = broker.port(listener);
        assertThat(answer(port, "/mqtt", "Host: any.test")).startsWith(ACCEPTED);
        assertThat(answer(port, "/mqtt", "Origin: http://[::1]:3000")).startsWith(ACCEPTED);
        assertThat(answer(port, "/mqtt", "Origin: null")).startsWith(FORBIDDEN);
        String rebound = "localhost.rebound.test:" + port;
        assertThat(answer(port, "/mqtt", "Host: " + rebound, "Origin: http://" + rebound))
                .startsWith(FORBIDDEN)
                .contains("listeners." + listener + ".websocket.origins");
    }

    @Test
    void namedOriginsAndPathsAreTheOnlyOnes() throws Exception {
        int port = broker.port("app");
        assertThat(answer(port, "/app", "Origin: https://app.example")).startsWith(ACCEPTED);
        assertThat(answer(port, "/app", "Origin: http://app.example")).startsWith(FORBIDDEN);
        assertThat(answer(port, "/mqtt")).startsWith("HTTP/1.1 404 ").contains("is at /app");
        assertThat(answer(broker.port("admin"), "/app")).doesNotStartWith(ACCEPTED);
        assertThat(answer(broker.port("closed"), "/mqtt")).doesNotStartWith(ACCEPTED);
    }

    @Test
    void saysWhatIsWrongWithAHandshake() throws Exception {
        int port = broker.port("ws");
        assertThat(answer(port, "/", "Sec-WebSocket-Protocol: mqttv3.1"))
                .contains("Protocol: mqttv3.1\r\n");
        assertThat(answer(port, "/", "Sec-WebSocket-Protocol: chat"))
                .contains("subprotocol 'mqtt'");
        assertThat(answer(port, "/", "Cookie: " + "a".repeat(9_000))).startsWith(ACCEPTED);
        assertThat(answer(port, "/", "Cookie: " + "a".repeat(20_000))).startsWith("HTTP/1.1 400 ");
        try (var client = new RawWebSocket(port)) {
            assertThat(client.send("GET / HTTP/1.1\r\n\r\n").response())
                    .startsWith("HTTP/1.1 426 ");
        }
    }

    @Test
    void theConsolesPortOpensMqttToNobodyWhomItsListenersShutOut() throws Exception {
        String afar = "X-Forwarded-For: 192.0.2.7";
        assertThat(answer(broker.port("admin"), "/mqtt", afar))
                .startsWith(FORBIDDEN)
                .contains("listeners.admin.websocket");
        assertThat(answer(broker.port("admin"), "/mqtt", "Forwarded: for=\"[::1]:7\";proto=http"))
                .startsWith(ACCEPTED);
        assertThat(answer(broker.port("opened"), "/mqtt", afar)).startsWith(ACCEPTED);
        try (var client = new RawWebSocket(broker.port("proxied"))) {
            client.send("PROXY TCP4 192.0.2.7 192.0.2.1 7 8080\r\n" + upgrade("/mqtt"));
            assertThat(client.response()).startsWith(FORBIDDEN);
        }
    }

    @Test
    void whoSendsNoConnectIsClosed() throws Exception {
        try (var silent = new RawWebSocket(broker.port("ws"));
                var own = new RawWebSocket(broker.port("ws"));
                var handedOver = new RawWebSocket(broker.port("admin"));
                var connected = new RawWebSocket(broker.port("admin")).connect()) {
            own.send(upgrade("/mqtt")).response();
            handedOver.send(upgrade("/mqtt")).response();
            assertThat(silent.ends()).isTrue();
            assertThat(own.nextFrame()).startsWith("88");
            assertThat(handedOver.nextFrame()).startsWith("88");
            assertThat(connected.send(frame(PINGREQ)).nextFrame()).isEqualTo(PINGRESP);
        }
    }

    /** The plugin would wait for its goodbye when it stops. */
    @Test
    void whoLeavesDuringTheHandOverIsForgotten() throws Exception {
        for (int i = 0; i < 50; i++) {
            assertThat(answer(broker.port("admin"), "/mqtt")).startsWith(ACCEPTED);
        }
        while (metrics().noneMatch(line -> line.matches("mortise_mqtt_connections\\S* 0\\.0"))) {
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private static Stream<String> metrics() {
        return new String(broker.administration().metrics(Caller.OWNER).body(), UTF_8).lines();
    }

    @Test
    void oneConnectionTooManyIsClosed() throws Exception {
        try (var first = new RawWebSocket(broker.port("one")).connect();
                var second = new RawWebSocket(broker.port("one"))) {
            assertThat(second.ends()).isTrue();
            assertThat(first.send(frame(PINGREQ)).nextFrame()).isEqualTo(PINGRESP);
        }
    }

    private static HttpServer servePage(BlockingQueue<String> outcomes) throws Exception {
        Path source = ROOT.resolve("tests/src/test/clients/mqttjs");
        Path installed = Files.createDirectories(ROOT.resolve("tests/target/clients/mqttjs"));
        for (String file : List.of("package.json", "package-lock.json")) {
            Files.copy(source.resolve(file), installed.resolve(file), REPLACE_EXISTING);
        }
        Programs.run(installed, "npm install --prefer-offline --no-audit --no-fund");
        HttpServer pages = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        serve(pages, source.resolve("page.html"), "text/html");
        serve(pages, installed.resolve("node_modules/mqtt/dist/mqtt.min.js"), "text/javascript");
        pages.createContext(
                "/outcomes",
                exchange -> {
                    outcomes.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        pages.start();
        return pages;
    }

    private static void serve(HttpServer pages, Path file, String type) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        pages.createContext(
                "/" + file.getFileName(),
                exchange -> {
                    exchange.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
                    exchange.sendResponseHeaders(200, bytes.length);
                    exchange.getResponseBody().write(bytes);
                    exchange.close();
                });
    }

    /** Finds no host but this one, by two names. */
    private static ChildProcess chromium(String url) throws Exception {
        byte[] pin = MessageDigest.getInstance("SHA-256").digest(serverKey);
        // Not in the test's folder, which its processes may write to until they are all gone.
        Path profile = Files.createTempDirectory(ROOT.resolve("tests/target/clients"), "chromium");
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--headless",
                                "--disable-gpu",
                                "--disable-quic",
                                "--no-first-run",
                                "--disable-background-networking",
                                "--disable-component-update",
                                "--disable-sync",
                                "--no-proxy-server",
                                "--host-resolver-rules=MAP foreign.test 127.0.0.1, MAP * ~NOTFOUND,"
                                        + " EXCLUDE localhost, EXCLUDE 127.0.0.1",
                                "--ignore-certificate-errors-spki-list="
                                        + Base64.getEncoder().encodeToString(pin),
                                "--user-data-dir=" + profile,
                                url));
        if (System.getProperty("user.name").equals("root")) {
            arguments.addFirst("--no-sandbox");
        }
        return Programs.start(folder, "chromium", arguments);
    }
}
