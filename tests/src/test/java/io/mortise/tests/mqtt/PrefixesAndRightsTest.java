// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Disconnect;
import io.mortise.protocol.mqtt.codec.Ping;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.UnsubAck;
import io.mortise.protocol.mqtt.codec.Unsubscribe;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Shared and exclusive subscriptions and persistent sessions, with clients of different rights and
 * limits.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PrefixesAndRightsTest {
    private static final String USERS =
            """
            users:
              - {name: root, password: secret}
              - {name: leaver, password: secret}
              - {name: nobody, password: secret}
              - {name: shallow, password: secret}
              - {name: deep, password: secret}
              - {name: denied, password: secret}
              - {name: regex, password: secret}
            rules:
              - {principal: "User:root", pattern: "*"}
              - {principal: "User:leaver", pattern: "*"}
              - {principal: "User:shallow", patternType: FILTER, pattern: "one/+"}
              - {principal: "User:deep", pattern: one}
              - {principal: "User:denied", pattern: "*"}
              - {principal: "User:denied", effect: DENY, patternType: PREFIX, pattern: one/a/se}
              - {principal: "User:regex", patternType: REGEX, pattern: "^one/[0-9]"}
            """;
    private static final Properties PERSISTENT =
            Properties.builder().number(Property.SESSION_EXPIRY_INTERVAL, 600).build();

    private final List<CodecClient> clients = new ArrayList<>();
    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker =
                EmbeddedBroker.builder(data)
                        .config(QuickPasswords.CONFIG)
                        .plugins("protocol-mqtt", "storage-segment", "auth-builtin")
                        .users(UsersFile.read("users.yaml", USERS))
                        .start();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (CodecClient client : clients) {
            client.close();
        }
        clients.clear();
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({
        "root, nobody, one/a, false",
        "root, nobody, $share/g/one/#, false",
        "root, deep, one/#, true",
        "root, deep, +/#, false",
        "shallow, deep, +/#, true",
        "deep, shallow, +/#, false",
        "deep, shallow, one/+, true",
        "root, denied, one/#, false",
        "root, denied, one/b/#, true",
        "denied, root, +/#, true",
        "regex, nobody, one/#, false",
        "regex, deep, one/#, true"
    })
    void anotherUserResumesASessionOnlyIfNothingIsLost(
            String owner, String other, String filter, boolean allowed) throws Exception {
        String id = owner + other + filter;
        CodecClient first = connected(owner, id, PERSISTENT);
        first.subscribe(filter, 1);
        assertThat(connect(other, id, false, PERSISTENT))
                .isEqualTo(allowed ? ReasonCode.SUCCESS : ReasonCode.NOT_AUTHORIZED);
        if (!allowed) {
            first.send(Ping.REQUEST);
            assertThat(first.receive()).isInstanceOf(Ping.class);
        }
    }

    @Test
    void aCleanStartOfAnotherUserDiscardsOnlyASessionWithoutABacklog() throws Exception {
        for (String id : List.of("bills", "idle")) {
            try (CodecClient owner = connected("root", id, PERSISTENT)) {
                owner.subscribe(id + "/#", 1);
            }
        }
        publish("bills/a", "waiting", false);
        assertThat(connect("nobody", "idle", true, PERSISTENT)).isEqualTo(ReasonCode.SUCCESS);
        assertThat(connect("nobody", "bills", true, PERSISTENT))
                .isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(connect("nobody", "bills", false, PERSISTENT))
                .isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(next(connected("root", "bills", PERSISTENT))).isEqualTo("waiting");
    }

    @Test
    void aCleanStartOfAnotherUserLeavesOnlyAGroupWithoutMessages() throws Exception {
        for (String id : List.of("busy", "empty")) {
            try (CodecClient owner = connected("root", id, PERSISTENT)) {
                owner.subscribe("$share/g/" + id + "/#", 1);
            }
        }
        publish("busy/a", "waiting", false);
        assertThat(connect("nobody", "busy", true, PERSISTENT))
                .isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(connect("nobody", "empty", true, PERSISTENT)).isEqualTo(ReasonCode.SUCCESS);
        assertThat(next(connected("root", "busy", PERSISTENT))).isEqualTo("waiting");
    }

    @ParameterizedTest
    @CsvSource({"draining, drain/#, 1", "member, $share/g/drain/#, 2"})
    void aMessageInFlightKeepsAnotherUserOutAfterAnUnsubscribe(String id, String filter, int qos)
            throws Exception {
        try (CodecClient owner = connected("root", id, PERSISTENT)) {
            owner.subscribe(filter, qos);
            connected("root", "", Properties.EMPTY)
                    .publish("drain/a", qos, 1, "unacknowledged".getBytes(UTF_8));
            assertThat(owner.receive()).isInstanceOf(Publish.class);
            owner.send(new Unsubscribe(9, Properties.EMPTY, List.of(filter)));
            assertThat(owner.receive()).isInstanceOf(UnsubAck.class);
        }
        for (boolean cleanStart : List.of(false, true)) {
            assertThat(connect("nobody", id, cleanStart, PERSISTENT))
                    .isEqualTo(ReasonCode.NOT_AUTHORIZED);
        }
        assertThat(next(connected("root", id, PERSISTENT))).isEqualTo("unacknowledged");
    }

    @Test
    void aRemainingFilterDoesNotHideAMessageInFlight() throws Exception {
        try (CodecClient owner = connected("root", "narrowed", PERSISTENT)) {
            owner.subscribe("one/open", 1);
            owner.subscribe("one/a/secret", 1);
            publish("one/a/secret", "unacknowledged", false);
            assertThat(owner.receive()).isInstanceOf(Publish.class);
            owner.send(new Unsubscribe(9, Properties.EMPTY, List.of("one/a/secret")));
            assertThat(owner.receive()).isInstanceOf(UnsubAck.class);
        }
        assertThat(connect("shallow", "narrowed", false, PERSISTENT))
                .isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(next(connected("root", "narrowed", PERSISTENT))).isEqualTo("unacknowledged");
    }

    @Test
    void onlyAnotherPasswordClosesAUsersConnections() throws Exception {
        ask("PUT", "/users/device", Map.of(), "{\"password\": \"secret\"}");
        CodecClient client = connected("device", "", Properties.EMPTY);
        ask("PUT", "/users/device", Map.of(), "{\"password\": \"secret\"}");
        connected("device", "", Properties.EMPTY);
        client.send(Ping.REQUEST);
        assertThat(client.receive()).isInstanceOf(Ping.class);

        ask("PUT", "/users/device", Map.of(), "{\"password\": \"another\"}");
        assertThat(client.receive()).isInstanceOf(Disconnect.class);
        assertThat(connect("device", "", true, Properties.EMPTY).isError()).isTrue();
    }

    @Test
    void sharedMessagesWaitForAMemberThatMayReadThemAndTakesTheirSize() throws Exception {
        subscribed("nobody", "$queue/orders/#");
        String large = "x".repeat(500);
        publish("orders/a", large, false);
        publish("orders/a", "small", false);
        CodecClient limited =
                connected(
                        "root",
                        "limited",
                        Properties.builder().number(Property.MAXIMUM_PACKET_SIZE, 300).build());
        limited.subscribe("$queue/orders/#", 1);
        assertThat(next(limited)).isEqualTo("small");
        CodecClient worker = subscribed("root", "$queue/orders/#");
        for (int i = 0; i < 4; i++) {
            assertThat(next(worker)).isEqualTo(large);
            publish("orders/a", large, false);
        }
    }

    @Test
    void onlyAPersistentSessionSharesAtQos2UnlessConfigured(@TempDir Path data) throws Exception {
        assertThat(
                        connected("root", "clean", Properties.EMPTY)
                                .subscribe("$share/g/jobs", 2)
                                .reasons())
                .containsExactly(ReasonCode.granted(1));
        assertThat(connected("root", "kept", PERSISTENT).subscribe("$share/g/jobs", 2).reasons())
                .containsExactly(ReasonCode.granted(2));
        try (MqttBroker configured =
                        MqttBroker.start(
                                data,
                                "plugins: {protocol-mqtt: {sharedQos2ForCleanSessions: true}}");
                CodecClient client = CodecClient.connectV5(configured.mqttPort())) {
            client.open("clean", true);
            assertThat(client.subscribe("$share/g/jobs", 2).reasons())
                    .containsExactly(ReasonCode.granted(2));
        }
    }

    @Test
    void aClaimIsShownAndEndsWithItsUser() throws Exception {
        connected("leaver", "holder", PERSISTENT).subscribe("$exclusive/lock/a", 1);
        assertThat(ask("GET", "/sessions/holder", Map.of(), ""))
                .containsIgnoringWhitespaces("\"exclusive\":[\"lock/a\"]");
        assertThat(ask("GET", "/sessions", Map.of("search", "lock/a"), "")).contains("holder");
        assertThat(ask("GET", "/clients", Map.of("search", "$exclusive/lock"), ""))
                .contains("holder");
        CodecClient rival = connected("root", "rival", Properties.EMPTY);
        assertThat(rival.subscribe("$exclusive/lock/a", 1).reasons())
                .containsExactly(ReasonCode.QUOTA_EXCEEDED);
        ask("DELETE", "/users/leaver", Map.of(), "");
        Await.until(
                "the end of the claim",
                () -> !ask("GET", "/sessions", Map.of("search", "lock/a"), "").contains("holder"));
        assertThat(rival.subscribe("$exclusive/lock/a", 1).reasons())
                .containsExactly(ReasonCode.granted(1));
        assertThat(ask("GET", "/sessions/rival", Map.of(), "")).contains("exclusive", "lock/a");
    }

    @Test
    void aRuleForOneLevelAllowsNoClaimOfAllLevels() throws Exception {
        assertThat(
                        subscribed("shallow", "$exclusive/one/+")
                                .subscribe("$exclusive/one/#", 1)
                                .reasons())
                .containsExactly(ReasonCode.NOT_AUTHORIZED);
    }

    @Test
    void unsubscribingAReplayLeavesThePlainSubscription() throws Exception {
        CodecClient client = subscribed("root", "b/#");
        client.subscribe("$replay/1h/b/#", 1);
        client.send(
                new Unsubscribe(2, Properties.EMPTY, List.of("$replay/1h/b/#", "$replay/1h/b/#")));
        assertThat(((UnsubAck) client.receive()).reasons())
                .containsExactly(ReasonCode.SUCCESS, ReasonCode.NO_SUBSCRIPTION_EXISTED);
        publish("b/a", "live", false);
        assertThat(next(client)).isEqualTo("live");
    }

    @Test
    void theStateOfABridgeIsSharedAndRetained() throws Exception {
        String topic = "$SYS/broker/connection/edge/state";
        List<CodecClient> members =
                List.of(
                        subscribed("root", "$share/g/" + topic),
                        subscribed("root", "$share/g/" + topic));
        for (CodecClient member : members) {
            member.send(Ping.REQUEST);
            member.receive();
        }
        publish(topic, "0", true);
        publish(topic, "1", true);
        assertThat(List.of(next(members.get(0)), next(members.get(1))))
                .containsExactlyInAnyOrder("0", "1");
        assertThat(next(subscribed("root", topic))).isEqualTo("1");
    }

    @Test
    void aTraceShowsPacketsWithAPrefix() throws Exception {
        String id =
                ask("POST", "/traces", Map.of(), "{\"filter\":\"d/#\"}")
                        .replaceFirst("(?s).*\"id\": ?\"([^\"]+).*", "$1");
        List<String> filters =
                List.of("$share/g/d/a", "$queue/d/a", "$exclusive/d/a", "$replay/1m/d/a");
        for (String filter : filters) {
            subscribed("root", filter);
        }
        publish("$delayed/600/d/a", "later", false);
        assertThat(ask("GET", "/traces/" + id, Map.of(), ""))
                .contains(filters)
                .contains("$delayed/600/d/a");
    }

    private ReasonCode connect(String user, String id, boolean cleanStart, Properties properties)
            throws IOException {
        CodecClient client = CodecClient.connectV5(broker.port("mqtt"));
        clients.add(client);
        client.send(
                new Connect(
                        ProtocolVersion.V5,
                        cleanStart,
                        0,
                        id,
                        properties,
                        null,
                        user,
                        "secret".getBytes(UTF_8)));
        return ((ConnAck) client.receive()).reason();
    }

    private CodecClient connected(String user, String id, Properties properties)
            throws IOException {
        assertThat(connect(user, id, id.isEmpty(), properties)).isEqualTo(ReasonCode.SUCCESS);
        return clients.getLast();
    }

    private CodecClient subscribed(String user, String filter) throws IOException {
        CodecClient client = connected(user, "", Properties.EMPTY);
        assertThat(client.subscribe(filter, 1).reasons()).containsExactly(ReasonCode.granted(1));
        return client;
    }

    private void publish(String topic, String text, boolean retain) throws IOException {
        CodecClient client = connected("root", "", Properties.EMPTY);
        client.send(Publish.of(topic, 1, false, retain, 1, Properties.EMPTY, text.getBytes(UTF_8)));
        assertThat(((Acknowledgement) client.receive()).reason().isError()).isFalse();
    }

    private static String next(CodecClient client) throws IOException {
        return CodecClient.text((Publish) client.receive());
    }

    private String ask(String method, String path, Map<String, String> query, String body) {
        var request =
                new Administration.Request(
                        method, "/api/v1" + path, query, "application/json", body.getBytes(UTF_8));
        Administration.Response response =
                broker.administration().handle(request).toCompletableFuture().join();
        assertThat(response.status()).isBetween(200, 299);
        return new String(response.body(), UTF_8);
    }
}
