// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Traces of the packets of MQTT clients. */
@Timeout(120)
class PacketTracesTest {
    @TempDir private static Path data;
    private static LiveApi api;

    @BeforeAll
    static void start() throws Exception {
        api = new LiveApi(data);
        api.user("device", "all topic *");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @AfterEach
    void deleteTraces() {
        column(api.get("/traces").path("traces"), "id")
                .forEach(id -> api.command(0, "trace", "delete", id));
    }

    @Test
    void aTraceOfAClientHasAllItsPacketsAndNoCredentials() throws Exception {
        assertThat(api.command(0, "trace", "start", "--client=pump")).contains("runs until");
        String id = api.get("/traces").at("/traces/0/id").asText();
        assertThatThrownBy(() -> connect("pump", "device", "wrong-secret"))
                .isInstanceOf(Mqtt5ConnAckException.class);
        connect("bystander", "device", "secret").disconnect();
        Mqtt5BlockingClient pump = connect("pump", "device", "secret");
        try (var inbox = pump.publishes(MqttGlobalPublishFilter.ALL)) {
            pump.subscribeWith().topicFilter("plant/#").qos(MqttQos.AT_MOST_ONCE).send();
            publish(pump, "plant/a", "\u001b\n\u001b" + "é".repeat(500));
            inbox.receive();
        }
        pump.disconnect();

        JsonNode trace = api.await("/traces/" + id, it -> it.path("recorded").asInt() == 10);

        List<String> packets =
                trace.path("packets")
                        .valueStream()
                        .map(it -> it.path("direction").asText() + " " + it.path("type").asText())
                        .toList();
        assertThat(packets)
                .startsWith(
                        "in CONNECT",
                        "out CONNACK",
                        "in CONNECT",
                        "out CONNACK",
                        "in SUBSCRIBE",
                        "out SUBACK",
                        "in PUBLISH")
                .contains("out PUBLISH", "out PUBACK")
                .endsWith("in DISCONNECT");
        assertThat(trace.path("running").asBoolean()).isTrue();
        assertThat(trace.at("/packets/1/fields/reasonCode").asInt()).isEqualTo(0x86);
        assertThat(trace.at("/packets/6/value").asText())
                .isEqualTo("\u001b\n\u001b" + "é".repeat(126));
        assertThat(trace.at("/packets/6/valueBytes").asInt()).isEqualTo(1_003);
        assertThatThrownBy(() -> connect("pump", "token-as-name", "secret"))
                .isInstanceOf(Mqtt5ConnAckException.class);
        assertThat(api.await("/traces/" + id, it -> it.path("recorded").asInt() == 12).toString())
                .doesNotContain("secret", "token-as-name");
        api.command(0, "trace", "stop", id);
        connect("pump", "device", "secret").disconnect();
        assertThat(api.command(0, "trace", "show", id, "--follow"))
                .hasLineCount(12)
                .contains("in PUBLISH qos=1", "topic=\"plant/a\"")
                .doesNotContain("\u001b");
    }

    @Test
    void aTraceOfAFilterShowsOnlyWhatTheReaderMaySee() {
        String reader =
                api.user(
                        "reader",
                        "describe cluster broker",
                        "read topic site/open",
                        "describe topic site/named");
        String starter = api.user("starter", "delete cluster clients");
        api.call(reader, 403, "POST", "/traces", "{'filter': 'site/#'}");
        String path =
                "/traces/"
                        + api.call(starter, 200, "POST", "/traces", "{'filter': 'site/#'}")
                                .path("id")
                                .asText();
        String ofOtherTenant =
                "/traces/"
                        + api.post("/traces?tenant=other", "{'filter': '#'}").path("id").asText();
        Mqtt5BlockingClient client = connect("sensor", "device", "secret");
        // The client sends only an alias the second time.
        List.of("site/open", "site/open", "site/named", "site/closed", "elsewhere")
                .forEach(topic -> publish(client, topic, "payload"));
        client.disconnect();

        JsonNode trace = api.call(reader, 200, "GET", path, "");

        assertThat(column(trace.path("packets"), "topic"))
                .containsExactly("site/open", "site/open", "site/named");
        assertThat(column(trace.path("packets"), "value"))
                .containsExactly("payload", "payload", "");
        assertThat(trace.path("hidden").asInt()).isOne();
        assertThat(api.get(path + "?after=1&limit=2").path("next").asText()).isEqualTo("3");
        api.call(starter, 403, "GET", path, "");
        api.call(reader, 403, "DELETE", path, "");
        api.refused(404, "GET", ofOtherTenant, "");
        assertThat(api.get(ofOtherTenant + "?tenant=other").path("recorded").asInt()).isZero();
        api.call(200, "DELETE", ofOtherTenant + "?tenant=other", "");
    }

    @Test
    void tracesAreBoundedInSizeDurationAndNumber() throws Exception {
        String brief =
                "/traces/"
                        + api.post("/traces", "{'filter': 'big/#', 'seconds': 1}")
                                .path("id")
                                .asText();
        api.await(brief, it -> !it.path("running").asBoolean());
        String path = "/traces/" + api.post("/traces", "{'filter': 'big/#'}").path("id").asText();
        Mqtt5BlockingClient client = connect("talker", "device", "secret");
        for (int i = 0; i < 40; i++) {
            publish(client, "big/" + "x".repeat(60_000), "");
        }
        client.disconnect();

        JsonNode trace = api.get(path + "?limit=1");
        assertThat(trace.path("recorded").asInt()).isEqualTo(40);
        assertThat(trace.path("discarded").asInt())
                .isPositive()
                .isEqualTo(trace.at("/packets/0/number").asInt() - 1);
        assertThat(api.get(brief).path("recorded").asInt()).isZero();
        for (String body :
                List.of(
                        "{}",
                        "{'clientId': 'a', 'filter': 'a'}",
                        "{'filter': 'a#'}",
                        "{'clientId': 'a', 'seconds': 86401}")) {
            api.refused(400, "POST", "/traces", body);
        }
        for (int i = 2; i < 8; i++) {
            api.post("/traces", "{'clientId': 'a'}");
        }
        assertThat(api.command(1, "trace", "start", "--client=a")).contains("at most 8 traces");
    }

    private static Mqtt5BlockingClient connect(String id, String user, String password) {
        Mqtt5BlockingClient client = api.mqtt(id).buildBlocking();
        client.connectWith()
                .simpleAuth()
                .username(user)
                .password(password.getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        return client;
    }

    private static void publish(Mqtt5BlockingClient client, String topic, String payload) {
        client.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload.getBytes(UTF_8))
                .send();
    }
}
