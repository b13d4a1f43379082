// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.CodecClient.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Disconnect;
import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.Ping;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.Will;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.protocol.ConnectionHandover;
import io.mortise.spi.testing.Await;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.plugin.DefectiveBuild;
import io.mortise.tests.plugin.RepeatedUse;
import io.mortise.tests.plugin.Tokens;
import io.mortise.tests.process.ChildProcess;
import io.netty.util.ResourceLeakDetector;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Connections in various states while the MQTT plugin is upgraded. */
@Tag("system")
@Timeout(300)
class PluginUpgradeTest {
    private static final int DEVICES = Boolean.getBoolean("mortise.deep") ? 5_000 : 200;

    private final ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();
    private final List<CodecClient> clients = new ArrayList<>();
    @TempDir private Path folder;
    private EmbeddedBroker broker;

    @BeforeEach
    void start() throws Exception {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // It holds classes.
        Path bundles = Files.createDirectory(folder.resolve("bundles"));
        for (String id : List.of("storage-segment", "auth-builtin", "auth-jwt", "protocol-mqtt")) {
            Files.copy(Shipped.bundle(id), bundles.resolve(Shipped.bundle(id).getFileName()));
        }
        configure("", "");
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .config(new ConfigDirectory(folder))
                        .bundles(bundles)
                        .start();
        command("acl add --user ANONYMOUS --resource all *");
    }

    @AfterEach
    void stop() throws IOException {
        for (CodecClient client : clients) {
            client.close();
        }
        broker.close();
        ResourceLeakDetector.setLevel(level);
    }

    @Test
    void mosquittoSubStaysConnected() throws Exception {
        try (var subscriber =
                ChildProcess.bash(
                        "exec stdbuf -oL mosquitto_sub -d -h 127.0.0.1 -q 1 -t 'room/#' -C 1"
                                + " --will-topic room/will --will-payload gone -p "
                                + broker.port("mqtt"))) {
            subscriber.await("received SUBACK");

            upgradeKeeping(1);
            open("sender").publish("room/a", 1, 1, bytes("21.5"));

            assertThat(subscriber.succeeds())
                    .contains("21.5")
                    .containsOnlyOnce("sending CONNECT")
                    .doesNotContain("gone");
        }
    }

    @Test
    void bothAliasTablesAndTheSizeLimitOfAGroupMemberAreKept() throws Exception {
        CodecClient sender = open("sender");
        CodecClient member = connect();
        member.open(
                "member",
                true,
                0,
                Properties.builder()
                        .number(Property.TOPIC_ALIAS_MAXIMUM, 2)
                        .number(Property.MAXIMUM_PACKET_SIZE, 300)
                        .build());
        member.subscribe("$share/g/room/#", 1);
        sendAliased(sender, "room/温度", "first");
        long alias = receivePublish(member).properties().number(Property.TOPIC_ALIAS, 0);

        upgradeKeeping(2);
        upgradeKeeping(2);
        sendAliased(sender, "", "x".repeat(400));
        sendAliased(sender, "", "second");

        Publish second = receivePublish(member);
        assertThat(text(second)).isEqualTo("second");
        assertThat(second.topic()).isEmpty();
        assertThat(second.properties().number(Property.TOPIC_ALIAS, 0))
                .isPositive()
                .isEqualTo(alias);
    }

    @Test
    void exactlyOnceFlowsContinueInBothDirections() throws Exception {
        CodecClient sender = open("sender");
        CodecClient reader = open("reader");
        reader.subscribe("room/#", 2);
        sender.publish("room/a", 2, 7, bytes("once"));
        expect(sender, PacketType.PUBREC);
        int deliveryId = receivePublish(reader).packetId();

        upgradeKeeping(2);
        sender.send(Publish.of("room/a", 2, false, true, 7, Properties.EMPTY, bytes("once")));
        expect(sender, PacketType.PUBREC);
        sender.acknowledge(PacketType.PUBREL, 7);
        expect(sender, PacketType.PUBCOMP);
        reader.acknowledge(PacketType.PUBREC, deliveryId);
        expect(reader, PacketType.PUBREL);
        sender.publish("room/a", 1, 8, bytes("next"));

        assertThat(text(receivePublish(reader))).isEqualTo("next");
    }

    @Test
    void incompletePacketsAreCompletedAfterwards() throws Exception {
        String payload =
                IntStream.range(0, 100_000)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining());
        CodecClient late = connect();
        byte[] connect = late.encode(connectPacket("late", 0, null, null));
        late.send(Arrays.copyOf(connect, 5));
        CodecClient sender = open("sender");
        byte[] publish =
                sender.encode(
                        Publish.of("room/a", 1, false, false, 1, Properties.EMPTY, bytes(payload)));
        sender.send(Arrays.copyOf(publish, 300_000));

        upgradeKeeping(2);
        late.send(Arrays.copyOfRange(connect, 5, connect.length));
        assertThat(((ConnAck) late.receive()).reason()).isEqualTo(ReasonCode.SUCCESS);
        late.subscribe("room/#", 1);
        sender.send(Arrays.copyOfRange(publish, 300_000, publish.length));

        assertThat(text(receivePublish(late))).isEqualTo(payload);
    }

    @Test
    void aSubscriberThatDoesNotReadGetsItsBacklogInOrder() throws Exception {
        CodecClient sender = open("sender");
        CodecClient reader = open("reader");
        reader.subscribe("room/#", 1);
        for (int i = 0; i < 200; i++) {
            sender.publish("room/a", 1, 1, bytes(i + " ".repeat(100_000)));
            expect(sender, PacketType.PUBACK);
        }

        upgradeKeeping(2);

        for (int i = 0; i < 200; i++) {
            assertThat(text(receivePublish(reader)).strip()).isEqualTo(Integer.toString(i));
        }
    }

    @Test
    void keepAliveExpiryRevocationAndBansStillEndAConnection() throws Exception {
        createAnn("default");
        command("acl add --user * *");
        CodecClient watcher =
                open(connectPacket("watcher", 0, "watcher", Tokens.token("watcher", 3_600)));
        watcher.subscribe("wills/silent", 1);
        CodecClient revoked = open(connectPacket("revoked", 0, "ann", "secret"));
        CodecClient banned = open(connectPacket("banned", 0, "ann", "secret"));
        CodecClient expiring = open(connectPacket("expiring", 0, "bob", Tokens.token("bob", 15)));
        CodecClient silent = open(connectPacket("silent", 10, "eve", Tokens.token("eve", 3_600)));

        upgradeKeeping(5);

        command("ban add client banned");
        expectDisconnect(banned, ReasonCode.ADMINISTRATIVE_ACTION);
        command("user delete ann");
        expectDisconnect(revoked, ReasonCode.NOT_AUTHORIZED);
        expectDisconnect(expiring, ReasonCode.NOT_AUTHORIZED);
        expectDisconnect(silent, ReasonCode.KEEP_ALIVE_TIMEOUT);
        assertThat(text(receivePublish(watcher))).isEqualTo("gone");
    }

    @Test
    void keptConnectionsCountAgainstTheLimitsOfListenerAndTenant() throws Exception {

        command("tenant create acme --set connections=1");
        createAnn("acme");
        command("acl add --tenant acme --user ann *");
        CodecClient first = open(connectPacket("first", 0, "ann", "secret"));

        upgradeKeeping(1);
        upgradeKeeping(1);
        assertThat(tryLogin()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
        configure("", "maxConnections: 1");
        upgrade();
        assertThatThrownBy(this::tryLogin).isInstanceOf(UncheckedIOException.class);

        configure("", "");
        upgradeKeeping(1);
        first.close();
        Await.until("the quota is free", () -> tryLogin() == ReasonCode.SUCCESS);
    }

    @Test
    void aFailedStartKeepsTheConnectionsAndALowerLimitClosesThem() throws Exception {
        CodecClient client = open("client");
        configure("receiveMaximum: 0", "");
        assertThatThrownBy(() -> upgrade()).hasMessageContaining("keeps running");
        client.publish("room/a", 1, 1, bytes("still here"));
        expect(client, PacketType.PUBACK);

        configure("receiveMaximum: 2000", "");
        upgradeKeeping(1);

        configure("receiveMaximum: 10", "");
        assertThat(upgrade())
                .contains("connections: 0 kept, 1 closed, because receiveMaximum is lower");
        expectDisconnect(client, ReasonCode.SERVER_SHUTTING_DOWN);
        assertThat(broker.plugins().stop("protocol-mqtt").note()).isNull();
        assertThat(broker.plugins().doctor()).isEmpty();
    }

    @Test
    void onlyAConnectionThatStaysBusyIsClosed() throws Exception {
        CodecClient sender = open("sender");
        CodecClient stuck = open("stuck");
        stuck.subscribe("room/#", 1);
        sender.publish("room/a", 1, 1, new byte[12 << 20]);
        expect(sender, PacketType.PUBACK);

        assertThat(upgrade()).contains("connections: 1 kept, 1 closed, because they stayed busy");

        sender.send(Ping.REQUEST);
        assertThat(sender.receive()).isEqualTo(Ping.RESPONSE);
        assertThat(broker.plugins().doctor()).isEmpty();
    }

    @Test
    void aBuildThatCannotServeIsRefusedWithoutClosingAConnection() throws Exception {
        CodecClient device = open("device");
        try (var wills = watchWills()) {
            assertThatThrownBy(() -> upgrade(build().without("PublishHandler")))
                    .hasMessageContainingAll("PublishHandler, which its jar lacks");
            for (String method : List.of("prepareAdoption", "checkHandover")) {
                assertThatThrownBy(() -> upgrade(build().throwing("MqttServer", method)))
                        .hasMessageContainingAll(DefectiveBuild.DEFECT, "keeps running")
                        .hasMessageNotContaining("connections closed");
            }
            device.publish("wills/none", 1, 1, bytes("no will"));
            assertThat(wills.succeeds()).contains("no will").containsOnlyOnce("sending CONNECT");
        }
        open("late");
        assertThat(broker.plugins().status("protocol-mqtt").version()).isNotEqualTo("9.0.0");
        assertThat(broker.plugins().stop("protocol-mqtt").note()).isNull();
    }

    @Test
    void aFailedAdoptionCostsOnlyThatConnectionAndNoWill() throws Exception {
        List<CodecClient> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(open("device-" + i));
        }
        CodecClient fatal = open("x".repeat(2_000));
        DefectiveBuild build =
                build().throwing("MqttServer", "adopt", PluginUpgradeTest::isStateLarge);
        var upgrading = new AtomicBoolean(true);
        try (var wills = watchWills();
                var threads = Executors.newSingleThreadExecutor()) {
            // Connections with a pending publish have paused when the handover stops.
            Future<?> load =
                    threads.submit(
                            () -> {
                                do {
                                    publishOnEach(devices);
                                } while (upgrading.get());
                                return null;
                            });
            try {
                assertThatThrownBy(() -> upgrade(build))
                        .hasMessageContainingAll(
                                DefectiveBuild.DEFECT, "connections closed: 1;", "keeps running");
            } finally {
                upgrading.set(false);
            }
            load.get();
            publishOnEach(devices);
            assertThatThrownBy(fatal::receive).isInstanceOf(IOException.class);
            open("late").publish("wills/none", 1, 1, bytes("no will"));
            assertThat(wills.succeeds()).contains("no will").containsOnlyOnce("sending CONNECT");
        }
        Await.until("the watcher has left", () -> mqttClients() == DEVICES + 1);
        assertThat(upgrade()).endsWith("connections: " + (DEVICES + 1) + " kept, 0 closed\n");
    }

    @Test
    void aBuildThatAdoptsNothingCostsAtMostOneConnectionForEachLoop() throws Exception {
        for (int i = 0; i < DEVICES; i++) {
            open("device-" + i);
        }
        long loops =
                Thread.getAllStackTraces().keySet().stream()
                        .filter(it -> it.getName().matches("mortise-protocol-mqtt-\\d+"))
                        .count();

        CodecClient watcher = connect();
        Properties lasting =
                Properties.builder().number(Property.SESSION_EXPIRY_INTERVAL, 600).build();
        watcher.open("watcher", true, 0, lasting);
        watcher.subscribe("wills/#", 1);
        watcher.close();
        Await.until("the watcher has left", () -> mqttClients() == DEVICES);

        assertThatThrownBy(() -> upgrade(build().throwing("MqttServer", "adopt")))
                .hasMessageContaining("keeps running");

        assertThat(mqttClients()).isBetween(DEVICES - loops, DEVICES - 1L);
        open("late").publish("wills/none", 1, 1, bytes("no will"));
        CodecClient returned = connect();
        returned.open("watcher", false, 0, lasting);
        assertThat(text(receivePublish(returned))).isEqualTo("no will");
    }

    @Test
    void aBuildThatFailsItsFirstLoginsReturnsAllConnectionsAndFailsTheCommand() throws Exception {
        List<CodecClient> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(open("device-" + i));
        }
        try (var wills = watchWills();
                var _ = new RepeatedUse(this::connectWithoutWill)) {
            assertThatThrownBy(() -> upgrade(build().throwing("ConnectHandler", "onConnect")))
                    .hasMessageContainingAll(
                            "failed at its first use", DefectiveBuild.DEFECT, "runs again");
            publishOnEach(devices);
            open("late").publish("wills/none", 1, 1, bytes("no will"));
            assertThat(wills.succeeds()).contains("no will").containsOnlyOnce("sending CONNECT");
        }
        assertThat(broker.administration().health().alarms()).isEmpty();
        assertThat(broker.plugins().status("protocol-mqtt").shipped()).isTrue();
    }

    @Test
    void aBuildThatFailsOnPacketsClosesOnlyTheirSendersAndPublishesNoWill() throws Exception {
        List<CodecClient> idle = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            idle.add(open("device-" + i));
        }
        List<CodecClient> busy = List.of(open("a"), open("b"), open("c"));
        var turn = new AtomicInteger();
        try (var wills = watchWills()) {
            try (var _ =
                    new RepeatedUse(
                            () ->
                                    busy.get(turn.getAndIncrement() % busy.size())
                                            .publish("room/a", 0, 0, bytes("21.5")))) {
                assertThatThrownBy(() -> upgrade(build().throwing("PublishHandler", "onPublish")))
                        .hasMessageContainingAll(
                                "failed at its first use", DefectiveBuild.DEFECT, "runs again");
            }
            publishOnEach(idle);
            open("late").publish("wills/none", 1, 1, bytes("no will"));
            assertThat(wills.succeeds()).contains("no will").containsOnlyOnce("sending CONNECT");
        }
    }

    private void connectWithoutWill() throws IOException {
        try (CodecClient client = CodecClient.connectV5(broker.port("mqtt"))) {
            client.open("visitor", true, 0, Properties.EMPTY);
        }
    }

    @Test
    void failingEveryNewConnectionRaisesAnAlarmUntilTheRollback() throws Exception {
        CodecClient device = open("device");
        upgrade(build().throwing("ConnectHandler", "onConnect"));
        for (int i = 0; i < 3; i++) {
            assertThat(broker.administration().health().alarms()).isEmpty();
            assertThatThrownBy(() -> open("late")).isInstanceOf(IOException.class);
        }
        Administration.Health health = broker.administration().health();
        assertThat(health.ready()).isTrue();
        assertThat(health.alarms()).extracting(it -> it.name()).containsExactly("plugin-failed");

        Await.until("the failed clients have left", () -> mqttClients() == 1);
        assertThat(command("plugin rollback protocol-mqtt"))
                .contains(System.getProperty("mortise.version") + " is active", "1 kept, 0 closed");
        assertThat(broker.administration().health().alarms()).isEmpty();
        publishOnEach(List.of(device, open("late")));
    }

    /** Pushes a value other than 0 if the exported state, the second parameter, is large. */
    private static void isStateLarge(CodeBuilder code) {
        code.aload(2)
                .invokevirtual(
                        ClassDesc.of(ConnectionHandover.Exported.class.getName()),
                        "state",
                        MethodTypeDesc.of(ConstantDescs.CD_byte.arrayType()))
                .arraylength()
                .loadConstant(1_000)
                .idiv();
    }

    private long mqttClients() {
        long count = 0;
        var query = new HashMap<>(Map.of("limit", "1000"));
        while (true) {
            var request =
                    new Administration.Request(
                            "GET", "/api/v1/clients", Map.copyOf(query), null, new byte[0]);
            byte[] body =
                    broker.administration().handle(request).toCompletableFuture().join().body();
            JsonNode page;
            try {
                page = new ObjectMapper().readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            count +=
                    Collections.frequency(page.get("clients").findValuesAsText("listener"), "mqtt");
            if (!page.hasNonNull("next")) {
                return count;
            }
            query.put("after", page.get("next").asText());
        }
    }

    private static void publishOnEach(List<CodecClient> devices) throws IOException {
        for (CodecClient device : devices) {
            device.publish("room/a", 1, 1, bytes("21.5"));
        }
        for (CodecClient device : devices) {
            expect(device, PacketType.PUBACK);
        }
    }

    /** Starts a subscriber that ends after the first message on the topic of the wills. */
    private ChildProcess watchWills() throws Exception {
        var subscriber =
                ChildProcess.bash(
                        "exec stdbuf -oL mosquitto_sub -d -h 127.0.0.1 -q 1 -t 'wills/#' -C 1 -p "
                                + broker.port("mqtt"));
        subscriber.await("received SUBACK");
        return subscriber;
    }

    private static DefectiveBuild build() throws IOException {
        return new DefectiveBuild("protocol-mqtt", "9.0.0");
    }

    private void upgrade(DefectiveBuild build) throws IOException {
        command("plugin upgrade " + build.writeTo(folder.resolve("defective.jar")));
    }

    private void configure(String settings, String listener) throws IOException {
        Files.writeString(
                folder.resolve("mortise.yaml"),
                """
                security: {anonymous: true}
                listeners: {mqtt: {%s}}
                plugins:
                  protocol-mqtt: {%s}
                  auth-builtin: {iterations: 10000}
                  auth-jwt: {secret: "%s", clockSkewSeconds: 0}
                """
                        .formatted(listener, settings, Tokens.SECRET));
    }

    private void createAnn(String tenant) {
        var request =
                new Administration.Request(
                        "PUT",
                        "/api/v1/users/ann",
                        Map.of("tenant", tenant),
                        null,
                        bytes("{\"password\": \"secret\"}"));
        assertThat(broker.administration().handle(request).toCompletableFuture().join().status())
                .isEqualTo(200);
    }

    private String upgrade() {
        return command("plugin upgrade " + Shipped.bundle("protocol-mqtt"));
    }

    /** A further line of output would say that the old version's classes are still loaded. */
    private void upgradeKeeping(int connections) {
        assertThat(upgrade())
                .as(() -> broker.plugins().doctor().toString())
                .endsWith(" is active\nconnections: " + connections + " kept, 0 closed\n");
    }

    private String command(String line) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        assertThat(Main.run(out, out, (line + " --data=" + folder.resolve("data")).split(" ")))
                .as("%s", printed)
                .isZero();
        return printed.toString();
    }

    private CodecClient connect() throws IOException {
        clients.add(CodecClient.connectV5(broker.port("mqtt")));
        return clients.getLast();
    }

    private CodecClient open(String id) throws IOException {
        return open(connectPacket(id, 0, null, null));
    }

    private CodecClient open(Connect packet) throws IOException {
        CodecClient client = connect();
        client.send(packet);
        assertThat(((ConnAck) client.receive()).reason()).isEqualTo(ReasonCode.SUCCESS);
        return client;
    }

    private ReasonCode tryLogin() {
        try (CodecClient client = connect()) {
            client.send(connectPacket("second", 0, "ann", "secret"));
            return ((ConnAck) client.receive()).reason();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Connect connectPacket(
            String id, int keepAliveSeconds, @Nullable String user, @Nullable String password) {
        var will = new Will("wills/" + id, 1, false, bytes("gone"), Properties.EMPTY);
        return new Connect(
                ProtocolVersion.V5,
                true,
                keepAliveSeconds,
                id,
                Properties.EMPTY,
                will,
                user,
                password == null ? null : bytes(password));
    }

    private static void sendAliased(CodecClient client, String topic, String text)
            throws IOException {
        Properties alias = Properties.builder().number(Property.TOPIC_ALIAS, 3).build();
        client.send(Publish.of(topic, 1, false, false, 1, alias, bytes(text)));
        expect(client, PacketType.PUBACK);
    }

    private static Publish receivePublish(CodecClient client) throws IOException {
        return (Publish) client.receive();
    }

    private static void expect(CodecClient client, PacketType type) throws IOException {
        var answer = (Acknowledgement) client.receive();
        assertThat(answer.type()).isEqualTo(type);
        assertThat(answer.reason()).isEqualTo(ReasonCode.SUCCESS);
    }

    private static void expectDisconnect(CodecClient client, ReasonCode reason) throws IOException {
        assertThat(((Disconnect) client.receive()).reason()).isEqualTo(reason);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
