// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.JSON;
import static io.mortise.tests.api.LiveApi.column;
import static io.mortise.tests.api.LiveApi.encoded;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Looking into queues, replaying their dead letters, and moving or purging their messages. */
@Timeout(120)
class QueuesTest {
    @TempDir private static Path data;
    private static LiveApi api;
    private static Connection connection;
    private static Channel channel;

    @BeforeAll
    static void start() throws Exception {
        api = new LiveApi(data);
        connection = api.amqp("queues");
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterAll
    static void stop() throws IOException {
        connection.close();
        api.close();
    }

    @Test
    void aLookTakesNothingAndCountsAsNoDelivery() throws Exception {
        declare("looked/at", Map.of("x-queue-type", "quorum", "x-delivery-limit", 1));
        String path = "/queues/" + encoded("looked/at");
        publish("looked/at", "taken", "first", "second");
        long taken = channel.basicGet("looked/at", false).getEnvelope().getDeliveryTag();

        for (int i = 0; i < 3; i++) {
            assertThat(values(path)).containsExactly("first", "second");
        }
        assertThat(
                        column(
                                api.get(path + "/messages?limit=1&valueBytes=3").path("messages"),
                                "value"))
                .containsExactly("fir");

        GetResponse first = channel.basicGet("looked/at", true);
        assertThat(first.getBody()).asString().isEqualTo("first");
        assertThat(first.getEnvelope().isRedeliver()).isFalse();
        assertThat(api.command(0, "queue", "purge", "looked/at")).isEqualTo("purged 1\n");
        JsonNode queue = api.get(path);
        assertThat(queue.path("ready").asInt()).isZero();
        assertThat(queue.path("unacknowledged").asInt()).isOne();
        assertThat(queue.at("/details/type").asText()).isEqualTo("quorum");
        channel.basicAck(taken, false);
        api.refused(404, "GET", "/queues/absent/messages", "");
    }

    @Test
    void higherPrioritiesAreShownFirst() throws Exception {
        declare("ranked", Map.of("x-max-priority", 5));
        for (int priority : new int[] {0, 5, 2, 5}) {
            channel.basicPublish(
                    "",
                    "ranked",
                    new AMQP.BasicProperties.Builder().priority(priority).build(),
                    ("p" + priority).getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie();

        assertThat(values("/queues/ranked")).containsExactly("p5", "p5", "p2", "p0");
    }

    @Test
    void aDeadLetterGoesBackToWhereItDiedAndNowhereElse() throws Exception {
        channel.exchangeDeclare("shop", "topic", true);
        declare("dead", Map.of());
        declare("billing", dyingInto("dead"));
        declare("shipping", Map.of());
        channel.queueBind("billing", "shop", "order.*");
        channel.queueBind("shipping", "shop", "#");
        String everything = channel.queueDeclare().getQueue();
        channel.queueBind(everything, "amq.topic", "#");
        var properties =
                new AMQP.BasicProperties.Builder()
                        .messageId("m1")
                        .headers(Map.of("mine", 7))
                        .build();
        channel.basicPublish("shop", "order.new", properties, "order".getBytes(UTF_8));
        channel.waitForConfirmsOrDie();

        for (int deaths = 1; deaths <= 2; deaths++) {
            reject("billing", 1, "dead");
            JsonNode death = api.get("/queues/dead/messages").at("/messages/0/death");
            assertThat(death.path("queue").asText()).isEqualTo("billing");
            assertThat(death.path("reason").asText()).isEqualTo("rejected");
            assertThat(death.path("count").asInt()).isEqualTo(deaths);
            assertThat(api.command(0, "queue", "peek", "dead"))
                    .containsPattern("billing +rejected +5 +order");

            assertThat(api.command(0, "queue", "replay", "dead")).isEqualTo("replayed 1\n");
        }

        assertThat(api.post("/queues/billing/replay", "").path("replayed").asInt())
                .as("it is back")
                .isZero();
        GetResponse back = channel.basicGet("billing", true);
        assertThat(back.getEnvelope().getExchange()).isEqualTo("shop");
        assertThat(back.getEnvelope().getRoutingKey()).isEqualTo("order.new");
        assertThat(back.getProps().getMessageId()).isEqualTo("m1");
        assertThat(back.getProps().getHeaders()).containsEntry("mine", 7);
        assertThat(channel.messageCount("billing")).isZero();
        assertThat(channel.messageCount("dead")).isZero();
        assertThat(channel.messageCount("shipping")).isOne();
        assertThat(channel.messageCount(everything)).isZero();
    }

    @Test
    void whatCannotGoBackStaysAndHoldsNothingUp() throws Exception {
        declare("mixed", Map.of());
        Map<String, Object> forged =
                Map.of(
                        "x-death",
                        List.of(Map.of("queue", "alive", "reason", "rejected", "count", 1L)));
        channel.basicPublish(
                "",
                "mixed",
                new AMQP.BasicProperties.Builder().headers(forged).build(),
                "forged".getBytes(UTF_8));
        Map<String, Object> narrow = new HashMap<>(dyingInto("mixed"));
        narrow.putAll(Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        declare("full", narrow);
        declare("removed", dyingInto("mixed"));
        declare("alive", dyingInto("mixed"));
        publish("full", "of full");
        reject("full", 1, "mixed");
        publish("full", "fills it");
        publish("removed", "of removed");
        reject("removed", 1, "mixed");
        channel.queueDelete("removed");
        publish("alive", "1", "2", "3");
        reject("alive", 3, "mixed");

        assertThat(api.post("/queues/mixed/replay", "{'limit': 2}"))
                .isEqualTo(
                        JSON.readTree(
                                """
                                {"replayed": 2, "skipped": 3, "skippedBecause": {"it is not a dead letter": 1,
                                 "queue 'full' is full": 1, "queue 'removed' does not exist any more": 1},
                                 "loss": {"count": 0, "atRisk": 0, "findings": []}}\
                                """));

        assertThat(values("/queues/alive")).containsExactly("1", "2");
        assertThat(values("/queues/mixed")).containsExactly("forged", "of full", "of removed", "3");
        assertThat(api.refused(400, "POST", "/queues/mixed/replay", "{'limit': 0}"))
                .contains("1 or more");
    }

    @Test
    void lettersThatDieAgainAtOnceAreReplayedOnce() throws Exception {
        declare("again", Map.of());
        Map<String, Object> brief = new HashMap<>(dyingInto("again"));
        brief.put("x-message-ttl", 0);
        declare("brief", brief);
        int count = 510; // more than are under way at once
        publish(
                "brief",
                IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new));
        api.await("/queues/again", it -> it.path("ready").asInt() == count);

        assertThat(api.post("/queues/again/replay", "{}").path("replayed").asInt())
                .isEqualTo(count);

        api.await("/queues/again", it -> it.path("ready").asInt() == count);
        assertThat(api.unchecked("/queues/again/messages?limit=1000").findValuesAsText("count"))
                .hasSize(count)
                .containsOnly("2");
    }

    @Test
    void aPartOfAQueueIsMovedWithItsProperties() throws Exception {
        api.command(0, "queue", "create", "source");
        api.command(0, "queue", "create", "target", "--argument", "x-max-priority=3");
        channel.queueBind("source", "amq.direct", "größe");
        var properties =
                new AMQP.BasicProperties.Builder()
                        .messageId("m")
                        .priority(2)
                        .headers(Map.of("n", 7L))
                        .build();
        channel.basicPublish("amq.direct", "größe", properties, new byte[] {-1});
        channel.waitForConfirmsOrDie();
        publish("source", "second", "third");

        assertThat(api.command(0, "queue", "move", "source", "--to", "target", "--dry-run"))
                .startsWith("3 would be moved");
        api.refused(404, "POST", "/queues/source/move", "{'to': 'absent'}");
        api.refused(400, "POST", "/queues/source/move", "{'to': 'source'}");
        assertThat(api.command(0, "queue", "move", "source", "--to", "target", "-n", "2"))
                .isEqualTo("moved 2\n");

        assertThat(values("/queues/source")).containsExactly("third");
        GetResponse moved = channel.basicGet("target", true);
        assertThat(moved.getBody()).containsExactly(-1);
        assertThat(moved.getProps()).isEqualTo(properties);
        assertThat(moved.getEnvelope().getExchange()).isEqualTo("amq.direct");
        assertThat(moved.getEnvelope().getRoutingKey()).isEqualTo("größe");
        assertThat(values("/queues/target")).containsExactly("second");
    }

    @Test
    void aMoveEndsAtTheLimitOfItsTarget() throws Exception {
        api.command(0, "queue", "create", "long");
        api.command(0, "queue", "create", "short", "--argument", "x-max-length=3");
        api.command(0, "queue", "create", "narrow", "--argument", "x-max-length-bytes=1");
        publish("short", "own");
        publish("long", "1", "2", "3", "44", "5");

        assertThat(
                        api.post("/queues/long/move", "{'to': 'short', 'preview': true}")
                                .path("moved")
                                .asInt())
                .isEqualTo(2);
        assertThat(
                        api.post("/queues/long/move", "{'to': 'short'}")
                                .path("skippedBecause")
                                .toString())
                .contains("queue 'short' is full");
        api.post("/queues/long/move", "{'to': 'narrow'}");

        assertThat(values("/queues/short")).containsExactly("own", "1", "2");
        assertThat(values("/queues/narrow")).containsExactly("3");
        assertThat(values("/queues/long")).containsExactly("44", "5");
    }

    @Test
    void onlyForceMovesWhatCouldBeLostOrRepeated() throws Exception {
        api.command(0, "queue", "create", "safe");
        api.command(0, "queue", "create", "fleeting", "--argument", "x-message-ttl=0");
        api.command(0, "queue", "create", "log", "--argument", "x-queue-type=stream");
        channel.queueDeclare("private", false, true, false, null);
        channel.basicConsume("fleeting", true, (_, _) -> {}, _ -> {});
        publish("safe", "1");

        api.refused(409, "POST", "/queues/safe/move", "{'to': 'fleeting'}");
        api.refused(409, "POST", "/queues/safe/move", "{'to': 'private'}");
        api.refused(409, "POST", "/queues/fleeting/move", "{'to': 'safe'}");
        api.refused(400, "POST", "/queues/log/move", "{'to': 'safe'}");
        api.refused(400, "POST", "/queues/log/discard", "{'limit': 1}");
        assertThat(api.command(0, "queue", "move", "safe", "--to", "private", "--force"))
                .isEqualTo("moved 1\n");
    }

    @Test
    void replayStopsAtTheLimitOfAQueueThatDropsItsHead() throws Exception {
        declare("letters", Map.of());
        Map<String, Object> limited = new HashMap<>(dyingInto("letters"));
        limited.put("x-max-length", 3);
        declare("%bounded", limited);
        publish("%bounded", "1", "2", "3");
        reject("%bounded", 3, "letters");
        publish("%bounded", "live", "live too");

        assertThat(api.command(0, "queue", "replay", "letters"))
                .isEqualTo("replayed 1\nskipped 2: queue '%bounded' is full\n");

        assertThat(values("/queues/" + encoded("%%bounded")))
                .containsExactly("live", "live too", "1");
        assertThat(values("/queues/letters")).containsExactly("2", "3");
    }

    @Test
    void concurrentMovesShareTheRoomOfTheirTarget() throws Exception {
        declare("shared", Map.of("x-max-length", 1_800));
        List<String> sources = List.of("left", "right");
        for (String source : sources) {
            declare(source, Map.of());
            publishNumbers(source, 1_500);
        }

        List<CompletableFuture<JsonNode>> moves =
                sources.stream().map(it -> startMove(it, "shared")).toList();

        assertThat(moves.stream().mapToInt(it -> it.join().path("moved").asInt()).sum())
                .isEqualTo(1_800);
        assertThat(channel.messageCount("shared")).isEqualTo(1_800);
        assertThat(channel.messageCount("left") + channel.messageCount("right")).isEqualTo(1_200);
    }

    @Test
    void moveEndsWhenAConsumerAppearsAndDuplicatesNothing() throws Exception {
        int count = 10_000;
        declare("watched", Map.of());
        declare("aside", Map.of());
        publishNumbers("watched", count);
        var consumed = new AtomicInteger();

        CompletableFuture<JsonNode> move = startMove("watched", "aside");
        while (!move.isDone() && channel.messageCount("aside") == 0) {
            Thread.onSpinWait();
        }
        channel.basicConsume("watched", true, (_, _) -> consumed.incrementAndGet(), _ -> {});

        int moved = move.join().path("moved").asInt();
        assertThat(move.join().has("duplicated")).isFalse();
        assertThat(channel.messageCount("aside")).isEqualTo(moved);
        api.await("/queues/watched", _ -> consumed.get() >= count - moved);
        assertThat(channel.messageCount("watched")).isZero();
        assertThat(consumed).hasValue(count - moved);
    }

    @Test
    void onlyForceMovesMessagesToWhereTheyWouldVanish() throws Exception {
        declare("keeper", Map.of());
        declare("origin", dyingInto("keeper"));
        declare("idle", Map.of("x-expires", 600_000));
        declare("picky", Map.of("x-mortise-selector", "colour = 'red'"));
        declare("astray", Map.of("x-message-ttl", 600_000, "x-dead-letter-exchange", "absent"));
        declare("plain", Map.of());
        declare("aging", Map.of("x-queue-type", "stream", "x-max-age", "1h"));
        declare("small", Map.of("x-queue-type", "stream", "x-max-length-bytes", 1_000));
        Map<String, Object> waiting = new HashMap<>(dyingInto("keeper"));
        waiting.put("x-message-ttl", 600_000);
        declare("waiting", waiting);
        publish("origin", "lasting");
        var expiring = new AMQP.BasicProperties.Builder().expiration("600000").build();
        channel.basicPublish("", "origin", expiring, "expiring".getBytes(UTF_8));
        channel.waitForConfirmsOrDie();

        for (String target : List.of("idle", "picky", "astray")) {
            assertThat(api.refused(409, "POST", "/queues/origin/move", "{'to': '" + target + "'}"))
                    .contains("queue '" + target + "'");
        }
        for (String target : List.of("aging", "small")) {
            assertThat(api.refused(409, "POST", "/queues/origin/move", "{'to': '" + target + "'}"))
                    .contains("stream '" + target + "'", "retention");
        }
        assertThat(api.command(0, "queue", "move", "origin", "--to", "plain"))
                .startsWith("moved 1\nskipped 1: messages expire in queue 'plain'");
        assertThat(api.command(0, "queue", "move", "origin", "--to", "waiting"))
                .isEqualTo("moved 1\n");
    }

    @Test
    void limitTakesTheOldestMessagesWhateverTheirPriority() throws Exception {
        declare("urgent", Map.of("x-max-priority", 5));
        publish("urgent", "1", "2", "3");
        var urgent = new AMQP.BasicProperties.Builder().priority(5).build();
        channel.basicPublish("", "urgent", urgent, "newest".getBytes(UTF_8));
        channel.waitForConfirmsOrDie();

        api.command(0, "queue", "purge", "urgent", "-n", "2");

        assertThat(values("/queues/urgent")).containsExactly("newest", "3");
    }

    @Test
    void lateOrRepeatedConfirmationTakesOnlyTheMessagesOfItsPreview() throws Exception {
        declare("shown", Map.of());
        declare("sent", Map.of());
        publish("shown", "1", "2", "3", "4", "5", "6");

        assertThat(confirmTwice("move", "'to': 'sent', 'limit': 2, ", "moved"))
                .containsExactly(2, 0);
        assertThat(confirmTwice("discard", "'limit': 2, ", "discarded")).containsExactly(2, 0);
        assertThat(confirmTwice("purge", "", "purged")).containsExactly(4, 0);

        assertThat(values("/queues/sent")).containsExactly("1", "2");
        assertThat(values("/queues/shown")).containsExactly("after purge");
        api.refused(400, "POST", "/queues/shown/purge", "{'bounds': ['all']}");
    }

    /** Publishes a message between a preview and two confirmations, and returns their counts. */
    private static List<Integer> confirmTwice(String action, String members, String count)
            throws Exception {
        String path = "/queues/shown/" + action;
        JsonNode bounds = api.post(path, "{" + members + "'preview': true}").at("/loss/bounds");
        publish("shown", "after " + action);
        String body = "{" + members + "'bounds': " + bounds + "}";
        return List.of(
                api.post(path, body).path(count).asInt(), api.post(path, body).path(count).asInt());
    }

    @Test
    void confirmationIsRefusedIfAMessageReturnsWithinItsBounds() throws Exception {
        declare("returning", Map.of());
        publish("returning", "1", "2", "3");
        long first = channel.basicGet("returning", false).getEnvelope().getDeliveryTag();
        long second = channel.basicGet("returning", false).getEnvelope().getDeliveryTag();
        channel.basicReject(first, true);
        api.await("/queues/returning", it -> it.path("ready").asInt() == 2);
        JsonNode bounds =
                api.post("/queues/returning/purge", "{'preview': true}").at("/loss/bounds");
        channel.basicReject(second, true);
        api.await("/queues/returning", it -> it.path("ready").asInt() == 3);

        api.refused(409, "POST", "/queues/returning/purge", "{'bounds': " + bounds + "}");

        assertThat(values("/queues/returning")).containsExactly("1", "2", "3");
        channel.basicGet("returning", true); // The number is now that of the preview.
        api.refused(409, "POST", "/queues/returning/purge", "{'bounds': " + bounds + "}");
    }

    @Test
    void brokerRefusesToDeleteAQueueThatHasAnyMessageOrAConsumer() throws Exception {
        String path = "/topology/queues/delete?ifUnused=true";
        declare("guarded", Map.of());
        declare("guarded-log", Map.of("x-queue-type", "stream"));
        channel.queueBind("guarded", "amq.direct", "guarded");
        publish("guarded", "unacknowledged");
        publish("guarded-log", "kept");
        long tag = channel.basicGet("guarded", false).getEnvelope().getDeliveryTag();

        assertThat(api.refused(409, "POST", path, "{'name': 'guarded', 'bounds': []}"))
                .contains("has 1 messages");
        assertThat(api.refused(409, "POST", path, "{'name': 'guarded-log', 'bounds': []}"))
                .contains("has 1 messages");
        channel.basicAck(tag, false);
        String consumer = channel.basicConsume("guarded", true, (_, _) -> {}, _ -> {});
        assertThat(api.command(1, "queue", "delete", "guarded"))
                .contains("has consumers", "--force");
        channel.basicCancel(consumer);

        api.command(0, "queue", "delete", "guarded");
        assertThat(api.get("/bindings?queue=guarded").path("bindings")).isEmpty();
    }

    @Test
    void onlyForceLeavesQueuesToThePolicyOfAnother() throws Exception {
        declare("p-big", Map.of());
        publish("p-big", "stored");
        String set = "exchange set-policy ";
        api.command(0, (set + "low --pattern ^p- --set max-length=5 --force").split(" "));
        api.command(
                0,
                (set + "high --pattern ^p-big --priority 5 --set overflow=reject-publish")
                        .split(" "));

        assertThat(api.command(1, (set + "high --pattern ^p-bigger").split(" ")))
                .contains("policy 'low'");
        assertThat(api.command(1, (set + "high --set overflow=drop-head").split(" ")))
                .contains("overflow");
    }

    @Test
    void aPartOfAQueueIsPurgedAndOnlyForceDeletesTheRest() throws Exception {
        api.command(0, "queue", "create", "partial");
        publish("partial", "1", "2", "3");

        api.refused(400, "POST", "/queues/partial/discard", "{}");
        assertThat(api.command(0, "queue", "purge", "partial", "--dry-run"))
                .startsWith("3 would be purged");
        assertThat(api.command(0, "queue", "purge", "partial", "--before", "1h"))
                .isEqualTo("purged 0\n");
        assertThat(api.command(0, "queue", "purge", "partial", "-n", "2")).isEqualTo("purged 2\n");
        assertThat(values("/queues/partial")).containsExactly("3");

        assertThat(api.command(1, "queue", "delete", "partial")).contains("has 1 messages");
        api.command(0, "queue", "delete", "partial", "--force");
        api.refused(404, "GET", "/queues/partial", "");
    }

    @Test
    void aPolicyIsChangedInPlaceAndOnlyForceLowersALimit() throws Exception {
        declare("limited-by-policy", Map.of());
        publish("limited-by-policy", "stored");
        String set = "exchange set-policy limits ";
        api.command(1, (set + "--set max-length=5").split(" "));
        api.command(
                0,
                (set
                                + "--pattern ^limited-by --set max-length=5 --set"
                                + " dead-letter-exchange=7 --force")
                        .split(" "));

        api.command(0, (set + "--set max-length=50").split(" "));
        assertThat(api.command(1, (set + "--set max-length=6").split(" ")))
                .contains("can lose messages");

        assertThat(api.get("/topology/policies").at("/objects/0/definition").toString())
                .isEqualTo("{\"dead-letter-exchange\":\"7\",\"max-length\":50}");
    }

    private static Map<String, Object> dyingInto(String queue) {
        return Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue);
    }

    private static void declare(String queue, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    private static void publish(String queue, String... values) throws Exception {
        for (String value : values) {
            channel.basicPublish("", queue, null, value.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie();
    }

    private static void publishNumbers(String queue, int count) throws Exception {
        publish(
                queue,
                IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new));
    }

    private static CompletableFuture<JsonNode> startMove(String from, String to) {
        return CompletableFuture.supplyAsync(
                () -> api.post("/queues/" + from + "/move", "{'to': '" + to + "'}"),
                Thread::startVirtualThread);
    }

    /** Returns when they are in the queue of dead letters. */
    private static void reject(String queue, int count, String letters) throws Exception {
        long before = channel.messageCount(letters);
        for (int i = 0; i < count; i++) {
            channel.basicReject(
                    channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
        }
        api.await("/queues/" + letters, it -> it.path("ready").asLong() == before + count);
    }

    private static List<String> values(String path) {
        return column(api.get(path + "/messages").path("messages"), "value");
    }
}
