// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3ConnAckException;
import com.hivemq.client.mqtt.mqtt3.message.connect.connack.Mqtt3ConnAckReturnCode;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Bans of MQTT clients, by operators and for flapping. */
@Timeout(120)
class BansTest {
    private static final int BANNED = 0x8A;
    private static final int BAD_PASSWORD = 0x86;

    @TempDir private Path data;

    @Test
    void aBanDisconnectsItsClientWithoutItsWillAndSurvivesARestart() throws Exception {
        String id = "line/1 \"é\"";
        try (var api = new LiveApi(data)) {
            api.post("/topics", "{'name': 'wills'}");
            Mqtt5BlockingClient bystander = api.mqtt("bystander").buildBlocking();
            bystander.connect();
            var cause = new CompletableFuture<Throwable>();
            api.mqtt(id)
                    .addDisconnectedListener(it -> cause.complete(it.getCause()))
                    .buildBlocking()
                    .connectWith()
                    .willPublish()
                    .topic("wills/line")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .applyWillPublish()
                    .send();

            assertThat(api.command(0, "ban", "add", "client", id, "--reason=stolen\u001b[31m"))
                    .contains("is banned");

            assertThat(((Mqtt5DisconnectException) cause.get()).getMqttMessage().getReasonCode())
                    .isEqualTo(Mqtt5DisconnectReasonCode.ADMINISTRATIVE_ACTION);
            assertRefused(api.mqtt(id), BANNED);
            bystander.publishWith().topic("other").qos(MqttQos.AT_LEAST_ONCE).send();
            bystander.disconnect();
        }
        try (var api = new LiveApi(data)) {
            assertRefused(api.mqtt(id), BANNED);
            var old =
                    Mqtt3Client.builder()
                            .identifier(id)
                            .serverHost("127.0.0.1")
                            .serverPort(api.broker().port("mqtt"))
                            .buildBlocking();
            assertThatExceptionOfType(Mqtt3ConnAckException.class)
                    .isThrownBy(old::connect)
                    .extracting(it -> it.getMqttMessage().getReturnCode())
                    .isEqualTo(Mqtt3ConnAckReturnCode.NOT_AUTHORIZED);
            assertThat(api.command(0, "ban", "list"))
                    .contains(id, "stolen")
                    .doesNotContain("\u001b");

            api.command(0, "ban", "remove", "client", id);

            connectOnce(api.mqtt(id)); // The CONNACK follows any will of the earlier connection.
            assertThat(api.get("/messages?topic=wills").path("messages")).isEmpty();
            assertThat(api.command(1, "ban", "remove", "client", id)).contains("there is no ban");
        }
    }

    @Test
    void bansSelectNetworksAndUsersAndExpire() throws Exception {
        try (var api = new LiveApi(data)) {
            String watcher = api.user("ann", "describe cluster broker");
            String closer = api.user("bob", "delete cluster clients");
            api.call(watcher, 403, "PUT", "/bans/user/bob", "");
            api.call(closer, 403, "GET", "/bans", "");
            api.call(closer, 200, "PUT", "/bans/user/ann", "{'reason': 'left'}");
            api.call(watcher, 403, "DELETE", "/bans/user/ann", "");
            api.call(200, "PUT", "/bans/user/bob?tenant=other", "");
            assertRefused(as(api, "ann", "secret"), BANNED);
            assertRefused(as(api, "ann", "wrong"), BAD_PASSWORD);
            assertThat(column(api.call(watcher, 200, "GET", "/bans", "").path("bans"), "by"))
                    .containsExactly("bob");
            assertThat(api.get("/audit?user=bob").at("/events/0/details/reason").asText())
                    .isEqualTo("left");

            var closed = new CompletableFuture<Throwable>();
            as(api, "bob", "secret")
                    .addDisconnectedListener(it -> closed.complete(it.getCause()))
                    .buildBlocking()
                    .connect();
            assertThat(api.command(0, "ban", "add", "address", "127.1.2.3/9", "--for=1h"))
                    .contains("'127.0.0.0/9' is banned until");
            assertThat(closed.get()).isInstanceOf(Mqtt5DisconnectException.class);
            assertRefused(as(api, "bob", "wrong"), BANNED);

            api.call(200, "PUT", "/bans/address/127.0.0.0%2F9", "{'seconds': 1}");
            api.await("/bans?search=127", it -> it.path("bans").isEmpty());
            connectOnce(as(api, "bob", "secret"));

            assertThat(api.refused(400, "PUT", "/bans/address/pump", "")).contains("IP address");
            api.refused(400, "PUT", "/bans/topic/a", "");
            api.refused(400, "PUT", "/bans/client/a", "{'seconds': 0}");
            api.refused(400, "PUT", "/bans/client/" + "a".repeat(513), "");
        }
    }

    @Test
    void aFlappingClientIsBannedButNotForFailedLogins() throws Exception {
        String config =
                "clients: {flapping: {enabled: true, maxConnects: 2, windowSeconds: 1h, banSeconds:"
                        + " 2h}}\n";
        try (var api = new LiveApi(config, data)) {
            api.user("ann");
            for (int i = 0; i < 3; i++) {
                assertRefused(as(api, "ann", "wrong"), BAD_PASSWORD);
            }
            connectOnce(as(api, "ann", "secret"));
            connectOnce(as(api, "ann", "secret"));

            assertRefused(as(api, "ann", "secret"), BANNED);

            JsonNode ban = api.await("/bans", it -> !it.path("bans").isEmpty()).at("/bans/0");
            assertThat(ban.path("name").asText()).isEqualTo("device");
            assertThat(ban.path("expires").asLong() - ban.path("created").asLong())
                    .isEqualTo(7_200_000);
            api.call(200, "DELETE", "/bans/client/device", "");
            connectOnce(as(api, "ann", "secret"));
        }
    }

    private static Mqtt5ClientBuilder as(LiveApi api, String user, String password) {
        return api.mqtt("device")
                .simpleAuth()
                .username(user)
                .password(password.getBytes(UTF_8))
                .applySimpleAuth();
    }

    private static void connectOnce(Mqtt5ClientBuilder builder) {
        Mqtt5BlockingClient client = builder.buildBlocking();
        client.connect();
        client.disconnect();
    }

    private static void assertRefused(Mqtt5ClientBuilder client, int reasonCode) {
        assertThatExceptionOfType(Mqtt5ConnAckException.class)
                .isThrownBy(client.buildBlocking()::connect)
                .extracting(it -> it.getMqttMessage().getReasonCode().getCode())
                .isEqualTo(reasonCode);
    }
}
