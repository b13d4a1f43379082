// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.encoded;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Which rules it takes to see into clients and queues, and to change them and groups. */
@Timeout(120)
class RightsTest {
    @TempDir private static Path data;
    private static LiveApi api;
    private static String watcher;

    /** Leaves a session with a will, a group and a dead letter before anybody has to log in. */
    @BeforeAll
    static void start() throws Exception {
        api = new LiveApi(data);
        api.post("/topics", "{'name': 'orders'}");
        try (var consumer = api.kafka("billing", "classic")) {
            consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
        }
        try (Connection connection = api.amqp("maker")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("dead", true, false, false, null);
            channel.queueDeclare("$marked", true, false, false, null);
            channel.queueDeclare(
                    "work",
                    true,
                    false,
                    false,
                    Map.of(
                            "x-message-ttl",
                            0,
                            "x-dead-letter-exchange",
                            "",
                            "x-dead-letter-routing-key",
                            "dead"));
            channel.queueDeclare("kept", true, false, false, null);
            channel.basicPublish("", "kept", null, new byte[1]);
            channel.basicPublish("", "work", null, new byte[1]);
            api.await("/queues/dead", it -> it.path("ready").asInt() == 1);
            api.await("/queues/kept", it -> it.path("ready").asInt() == 1);
        }
        Mqtt5BlockingClient device = api.mqtt("pump").buildBlocking();
        device.connectWith()
                .sessionExpiryInterval(3600)
                .willPublish()
                .topic("wills/pump")
                .delayInterval(3000)
                .payload("secret".getBytes(UTF_8))
                .applyWillPublish()
                .send();
        api.command(0, "client", "close", "pump");
        watcher =
                api.user(
                        "watcher",
                        "describe cluster broker",
                        "describe group *",
                        "describe queue *",
                        "describe topic *");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    void seeingClientsShowsNoPayloadAndClosesNone() {
        JsonNode will = api.call(watcher, 200, "GET", "/sessions/pump", "").path("will");
        assertThat(will.path("topic").asText()).isEqualTo("wills/pump");
        assertThat(will.has("value")).isFalse();
        api.call(watcher, 403, "DELETE", "/sessions/pump", "");
        api.call(watcher, 403, "DELETE", "/clients/any", "");

        String closer = api.user("closer", "delete cluster clients");
        api.call(closer, 403, "GET", "/clients/any", "");
        api.call(closer, 404, "DELETE", "/clients/any", "");
        api.call(closer, 404, "DELETE", "/sessions/pump?tenant=other", "");
        api.call(closer, 200, "DELETE", "/sessions/pump", "");
    }

    @Test
    void listsCheckTheNameThatAQueuesClientsUse() {
        String allowed = api.user("by-name", "describe queue $marked", "describe topic *");
        String other = api.user("by-escape", "describe queue %$marked", "describe topic *");
        for (String list :
                List.of("/queues", "/topics/amq.default/flow", "/topics/amq.default/consumers")) {
            assertThat(api.call(allowed, 200, "GET", list, "").findValuesAsText("name"))
                    .as(list)
                    .containsExactly("%$marked");
            assertThat(api.call(other, 200, "GET", list, "").findValuesAsText("name"))
                    .as(list)
                    .isEmpty();
        }
    }

    @Test
    void aResetNeedsWhatACommitNeeds() {
        String body = "{'to': 'earliest'}";
        api.call(watcher, 403, "POST", "/groups/billing/reset", body);
        api.call(watcher, 403, "DELETE", "/groups/billing", "");
        api.call(
                api.user("half", "read group billing"), 403, "POST", "/groups/billing/reset", body);
        String whole = api.user("whole", "read group billing", "read topic orders");
        api.call(whole, 200, "POST", "/groups/billing/reset", body);
        api.call(whole, 403, "DELETE", "/groups/billing", "");
    }

    @Test
    void aReplayReadsOneQueueAndWritesAnother() {
        api.call(watcher, 200, "GET", "/queues/dead", "");

        api.call(watcher, 403, "POST", "/queues/dead/replay", "");
        api.call(watcher, 403, "POST", "/queues/dead/purge", "");
        api.call(watcher, 403, "POST", "/queues/absent/purge", "");

        JsonNode kept =
                api.call(
                        api.user("reader", "read queue dead"),
                        200,
                        "POST",
                        "/queues/dead/replay",
                        "");
        assertThat(kept.path("skippedBecause").has("the caller may not write to queue 'work'"))
                .isTrue();
        String mover = api.user("mover", "read queue dead", "write queue work");
        assertThat(api.call(mover, 200, "POST", "/queues/dead/replay", "").path("replayed").asInt())
                .isOne();
    }

    @Test
    void aMoveReadsOneQueueAndWritesAnother() {
        String body = "{'to': 'work'}";
        api.call(watcher, 403, "POST", "/queues/kept/discard", "{'limit': 1}");
        api.call(api.user("taker", "read queue kept"), 403, "POST", "/queues/kept/move", body);
        api.call(api.user("giver", "write queue work"), 403, "POST", "/queues/kept/move", body);

        assertThat(api.get("/queues/kept").path("ready").asInt()).isOne();
    }

    @Test
    void theRoleReaderLooksIntoQueuesAndTakesNothing() {
        String reader = api.user("onlooker");
        api.call(200, "PUT", "/users/onlooker", "{'role': 'reader'}");

        assertThat(api.call(reader, 200, "GET", "/queues/kept/messages", "").path("messages"))
                .hasSize(1);
        api.call(reader, 403, "POST", "/queues/kept/purge", "");
        api.call(reader, 403, "POST", "/exchanges/amq.default/publish", "{'value': 'x'}");
        api.call(reader, 403, "POST", "/formats/text/decode", "{}");
        api.call(
                api.user("counter", "describe queue kept"),
                403,
                "GET",
                "/queues/kept/consumers",
                "");
        api.call(watcher, 403, "GET", "/queues/kept/messages", "");
    }

    @Test
    void aQueueIsJudgedByTheNameThatItsClientsUse() {
        String listed = api.get("/queues?search=marked").at("/queues/0/name").asText();
        api.call(
                api.user("marked", "read queue $marked"),
                200,
                "GET",
                "/queues/" + encoded(listed) + "/messages",
                "");
    }
}
