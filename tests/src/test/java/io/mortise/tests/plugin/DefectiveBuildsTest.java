// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import apache.rocketmq.v2.Code;

import com.rabbitmq.client.ConnectionFactory;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.rocketmq.grpc.RawClient;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Builds of each kind of plugin that fail at their start, their first use or their stop. */
@Tag("system")
@Timeout(300)
class DefectiveBuildsTest {
    private static final String NEXT = "9.0.0";

    @TempDir private Path folder;
    private EmbeddedBroker broker;

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({
        "protocol-mqtt, MqttProtocol, start, MqttServer, close",
        "admin-http, AdminHttp, start, AdminHttp$Server, close",
        "auth-builtin, BuiltinAuth, open, PasswordAuthenticator, close",
        "tracing-otlp, OtlpTracing, open, OtlpTracer, close",
        "storage-directory, DirectoryStoreProvider, open, PlatformThreadStore, close",
        "connector-jdbc, JdbcConnectorProvider, start, JdbcConnectorProvider, lambda$start$0"
    })
    void aFailedStartOrStopFailsTheCommand(
            String id, String provider, String start, String running, String stop)
            throws Exception {
        start(id);
        assertFails(
                upgrade(new DefectiveBuild(id, NEXT).throwing(provider, start)), "keeps running");

        String failingStop = upgrade(new DefectiveBuild(id, NEXT).throwing(running, stop));
        succeed(failingStop);
        assertFails("plugin stop " + id, "stopped nevertheless");
        succeed("plugin start " + id);
        assertFails("plugin rollback " + id, "rolled back nevertheless");

        assertRunsShipped(id);
        publish();
    }

    @ParameterizedTest
    @CsvSource({
        "admin-http, ResourceHandler, answer",
        "auth-builtin, PasswordAuthenticator, authenticate",
        "tracing-otlp, OtlpTracer, record",
        "storage-directory, PlatformThreadStore, list"
    })
    void aFailedFirstUseFailsTheCommand(String id, String type, String method) throws Exception {
        start(id);
        try (var _ = new RepeatedUse(id.equals("admin-http") ? this::getHealth : this::publish)) {
            assertFails(
                    upgrade(new DefectiveBuild(id, NEXT).throwing(type, method)),
                    "failed at its first use",
                    "runs again");
        }
        assertRunsShipped(id);
        publish();
    }

    @ParameterizedTest
    @CsvSource({
        "storage-memory, MemoryStorageProvider, open",
        "storage-memory, MemoryEngine, close",
        "storage-rocksdb, RocksLog, append",
        "storage-segment, SegmentEngine, openLog"
    })
    void anEngineThatFailsItsTrialIsNotInstalled(String id, String type, String method)
            throws Exception {
        start(id);
        String engine = id.substring("storage-".length());
        succeed(
                "topic create scratch --config durability=%s --config storage.engine=%s"
                        .formatted(engine.equals("memory") ? "MEMORY" : "DISK", engine));

        assertFails(
                upgrade(new DefectiveBuild(id, NEXT).throwing(type, method)), "stays installed");

        succeed("publish scratch x");
        assertThat(broker.plugins().status(id).note()).isNull();
        assertThat(folder.resolve("data/engine-trial")).doesNotExist();
        assertThat(succeed(upgrade(new DefectiveBuild(id, NEXT))))
                .contains("takes effect at restart");
        succeed("publish scratch x");
    }

    @Test
    void anUntestedEngineThatFailsItsFirstAppendFailsOnlyItsOwnTopics() throws Exception {
        String id = "storage-rocksdb";
        start(id);
        succeed("topic create scratch --config storage.engine=rocksdb");
        succeed(
                upgrade(
                        new DefectiveBuild(id, NEXT)
                                .untested("RocksStorageProvider")
                                .throwing("RocksLog", "append")));
        restart();

        assertThat(run("publish scratch x", new StringWriter())).isNotZero();
        succeed("publish orders x");

        succeed("plugin rollback " + id);
        restart();
        succeed("publish scratch x");
    }

    @Test
    void anEngineThatFailsItsStopCanBeStartedAgain() throws Exception {
        String id = "storage-memory";
        start(id);
        succeed(
                upgrade(
                        new DefectiveBuild(id, NEXT)
                                .untested("MemoryStorageProvider")
                                .throwing("MemoryEngine", "close")));
        restart();

        assertFails("plugin stop " + id, "stopped nevertheless");
        succeed("plugin start " + id);
        publish();
    }

    @Test
    void aConnectorPluginThatFailsItsFirstRecordsFailsTheCommand() throws Exception {
        String id = "connector-file";
        start("auth-builtin");
        Path shipped =
                Shipped.jars("connectors").stream()
                        .filter(it -> it.getFileName().toString().startsWith("mortise-" + id))
                        .findFirst()
                        .orElseThrow();
        succeed("plugin install " + shipped);
        succeed("topic create orders");
        succeed("connector create out --plugin " + id + " --topics orders --set path=out");
        Await.until("a running connector", () -> succeed("connector list").contains("RUNNING"));

        try (var _ = new RepeatedUse(() -> succeed("publish orders 1"))) {
            assertFails(
                    upgrade(new DefectiveBuild(shipped, NEXT).throwing("FileSinkTask", "put")),
                    "failed at its first use: connector 'out'",
                    "upgraded nevertheless");
        }

        assertThat(succeed("connector list")).contains(DefectiveBuild.DEFECT);
        succeed("publish orders 2");
        succeed("plugin stop " + id);
        succeed("plugin rollback " + id);
        succeed("plugin start " + id);
        Await.until("a running connector", () -> succeed("connector list").contains("RUNNING"));
    }

    @ParameterizedTest
    @CsvSource({
        "admin-http, admin, 'GET /%zz HTTP/1.1||GET / HTTP/1.1|Content-Length: x||'",
        "protocol-amqp, amqp, 'AMQP\0\0\t\1 is followed by no frame'",
        "protocol-amqp, amqp, 'AMQP\3\1\0\0 is followed by no frame'",
        "protocol-rocketmq, rocketmq-grpc, 'GET / HTTP/1.1|Host: localhost||'",
        "protocol-rocketmq, rocketmq-grpc, 'PRI * HTTP/2.0||SM|| is followed by no frame'"
    })
    void malformedRequestsRaiseNoAlarm(String id, String listener, String request)
            throws Exception {
        start(id);
        for (int i = 0; i < 5; i++) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port(listener))) {
                socket.setSoTimeout(30_000);
                socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(US_ASCII));
                socket.shutdownOutput();
                var _ = socket.getInputStream().readAllBytes();
            } catch (SocketException _) {
                // The broker has closed the connection without reading everything.
            }
        }
        assertThat(alarms()).isEmpty();
    }

    @Test
    void aTracerThatThrowsFailsNoPublish() throws Exception {
        start("tracing-otlp");
        succeed(upgrade(new DefectiveBuild("tracing-otlp", NEXT).throwing("OtlpTracer", "record")));
        publish();
    }

    @Test
    void amqpReportsItsInternalErrors() throws Exception {
        String id = "protocol-amqp";
        start(id);
        assertRaisesAlarm(
                id,
                new DefectiveBuild(id, NEXT)
                        .throwingIn("mortise-amqp-wire", "AmqpChannelHandler", "readHeader"),
                this::connectAmqp091);
        assertRaisesAlarm(
                id,
                new DefectiveBuild(id, NEXT)
                        .throwingIn("mortise-amqp-wire10", "Handshake", "onOpen"),
                this::connectAmqp10);
        assertRaisesAlarm(
                id,
                new DefectiveBuild(id, NEXT).throwing("AmqpDetector", "isAmqp10"),
                this::connectAmqp091);
    }

    @Test
    void grpcReportsItsInternalErrors() throws Exception {
        String id = "protocol-rocketmq";
        start(id);
        // The first fails in a call, the second in its dispatch, and the others in HTTP/2 and
        // before it.
        for (String method : List.of("session", "serve", "begin", "channelRead")) {
            assertRaisesAlarm(
                    id,
                    new DefectiveBuild(id, NEXT).throwing("GrpcClient", method),
                    this::callGrpc);
        }
    }

    private void assertRaisesAlarm(String id, DefectiveBuild build, RepeatedUse.Use use)
            throws Exception {
        succeed(upgrade(build));
        assertThat(alarms()).isEmpty();
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(use::run).isNotNull();
        }
        Await.until("the alarm", () -> alarms().contains("plugin-failed"));
        succeed("plugin rollback " + id);
        use.run();
        assertThat(alarms()).isEmpty();
    }

    private void start(String id) throws Exception {
        Path bundles = Files.createDirectory(folder.resolve("bundles"));
        List<String> ids =
                new ArrayList<>(List.of("storage-segment", "auth-builtin", "protocol-mqtt", id));
        String config = "{}";
        if (id.equals("tracing-otlp")) {
            config =
                    "plugins: {tracing-otlp: {endpoint: 'http://127.0.0.1:%d', rootSampleRatio: '1'}}"
                            .formatted(FreePorts.next());
        } else if (id.equals("storage-directory")) {
            ids.add("storage-tiered");
            config =
                    "remoteStorage: {store: directory}\nplugins: {storage-directory: {path: '%s'}}"
                            .formatted(Files.createDirectory(folder.resolve("bucket")));
        }
        for (String each : Set.copyOf(ids)) {
            Files.copy(Shipped.bundle(each), bundles.resolve(each + ".jar"));
        }
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .bundles(bundles)
                        .config(config)
                        .start();
        if (id.equals("storage-directory")) {
            Await.until(
                    "the store is in use", () -> Files.exists(folder.resolve("bucket/backups")));
        }
    }

    private void restart() throws Exception {
        broker.close();
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .bundles(folder.resolve("bundles"))
                        .start();
    }

    private String upgrade(DefectiveBuild build) throws IOException {
        return "plugin upgrade " + build.writeTo(folder.resolve("next.jar"));
    }

    private void assertRunsShipped(String id) {
        assertThat(broker.plugins().status(id).version())
                .isEqualTo(System.getProperty("mortise.version"));
        assertThat(broker.plugins().status(id).state()).isEqualTo(PluginState.ACTIVE);
    }

    private List<String> alarms() {
        return broker.administration().health().alarms().stream().map(it -> it.name()).toList();
    }

    private String succeed(String line) {
        var printed = new StringWriter();
        assertThat(run(line, printed)).as("%s", printed).isZero();
        return printed.toString();
    }

    private void assertFails(String line, String... parts) {
        var printed = new StringWriter();
        assertThat(run(line, printed)).as("%s", printed).isNotZero();
        assertThat(printed.toString()).contains(DefectiveBuild.DEFECT).contains(parts);
    }

    private int run(String line, StringWriter printed) {
        var out = new PrintWriter(printed, true);
        return Main.run(out, out, (line + " --data=" + folder.resolve("data")).split(" "));
    }

    private void publish() throws Exception {
        ChildProcess.run(
                "mosquitto_pub -V 5 -u ann -P secret -h 127.0.0.1 -q 1 -t orders/1 -m x -p "
                        + broker.port("mqtt"));
    }

    private void getHealth() throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port("admin"))) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(
                            "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                    .getBytes(US_ASCII));
            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(US_ASCII)
                    .isEqualTo("HTTP/1.1 200");
        }
    }

    private void connectAmqp091() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setAutomaticRecoveryEnabled(false);
        factory.newConnection().close();
    }

    private void connectAmqp10() throws Exception {
        try (var connection =
                new JmsConnectionFactory("amqp://127.0.0.1:" + broker.port("amqp"))
                        .createConnection()) {
            connection.start();
        }
    }

    private void callGrpc() {
        try (var client = new RawClient(broker.port("rocketmq-grpc"))) {
            assertThat(client.pullStatus("readers", "absent", 0)).isEqualTo(Code.TOPIC_NOT_FOUND);
        }
    }
}
