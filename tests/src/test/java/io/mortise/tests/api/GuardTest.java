// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Previews and confirmations of deletions, of replays, and of lower retentions and limits. */
@Timeout(120)
class GuardTest {
    private static final String DELETE_QUEUE = "/topology/queues/delete";
    private static final String POLICIES = "/topology/policies";

    @TempDir private static Path data;
    private static LiveApi api;
    private static Connection connection;
    private static Channel channel;

    @BeforeAll
    static void start() throws Exception {
        api = new LiveApi(data, "connector-copy");
        connection = api.amqp("guard");
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterAll
    static void stop() throws IOException {
        connection.close();
        api.close();
    }

    @Test
    void topicIsDeletedOnlyWithTheMessagesOfThePreview() {
        String path = "/topics/orders/delete";
        createTopic("orders", 2);
        String late = confirmation("POST", path, "");
        append("orders");

        assertThat(api.refused(409, "POST", path, late))
                .contains("has 3 messages", "preview again");
        append("orders");
        String current = confirmation("POST", path, "");
        assertThat(api.post(path, current).at("/loss/count").asInt()).isEqualTo(4);

        createTopic("orders", 0);
        api.refused(409, "POST", path, current);
        api.get("/topics/orders");
    }

    @Test
    void commandConfirmsItsDryRun() {
        createTopic("dry", 2);

        String shown = api.command(0, "topic", "delete", "dry", "--dry-run");

        assertThat(shown).contains("topic 'dry' has 2 messages", "nothing is changed");
        append("dry");
        api.command(1, "topic", "delete", "dry", "--confirm", bounds(shown));
        shown = api.command(0, "topic", "delete", "dry", "--dry-run");
        assertThat(api.command(0, "topic", "delete", "dry", "--confirm", bounds(shown)))
                .contains("messages lost: 3");
        assertThat(api.get("/audit").toString().split("/topics/dry/delete", -1))
                .as("the audit log has both confirmations, and no preview")
                .hasSize(3);
    }

    @Test
    void lowerRetentionNeedsConsentOnlyIfItDeletesAtOnce() {
        String path = "/topics/history";
        String two = "'configs': {'retention.records': 2}, ";
        createTopic("history", 5);

        api.command(0, "topic", "config", "history", "--set", "retention.ms=1h");
        assertThat(api.command(1, "topic", "config", "history", "--set", "retention.records=2"))
                .contains("up to 3 of 5", "retention.records: -1 -> 2", "--force");
        api.refused(409, "PATCH", path, "{'configs': {'retention.ms': '30m'}, 'bounds': []}");
        String confirmed = confirmation("PATCH", path, two);
        assertThat(api.get(path).path("configs").has("retention.records")).isFalse();

        assertThat(api.call(200, "PATCH", path, confirmed).at("/loss/count").asInt()).isEqualTo(3);
        api.call(200, "PATCH", path, "{'configs': {'retention.records': 100}}");
        api.refused(409, "PATCH", path, confirmed);
    }

    @Test
    void queueIsDeletedOnlyWithTheMessagesOfThePreview() throws Exception {
        for (String type : new String[] {"classic", "stream"}) {
            String name = "'name': '$" + type + "', ";
            declare("$" + type, Map.of("x-queue-type", type));
            publish("$" + type, 2);
            String late = confirmation("POST", DELETE_QUEUE, name);
            publish("$" + type, 1);

            assertThat(api.refused(409, "POST", DELETE_QUEUE, late)).contains("has 3 messages");
            publish("$" + type, 1);
            String current = confirmation("POST", DELETE_QUEUE, name);
            assertThat(api.post(DELETE_QUEUE, current).at("/loss/count").asInt()).isEqualTo(4);

            declare("$" + type, Map.of("x-queue-type", type));
            publish("$" + type, 1);
            api.refused(409, "POST", DELETE_QUEUE, current);
        }
    }

    @Test
    void deletionCountsEveryRecordThatWasAcknowledgedBesideIt() throws Exception {
        for (int round = 0; round < 5; round++) {
            declare("racing" + round, Map.of("x-queue-type", "stream"));
            String topic = api.get("/queues/racing" + round).path("streamTopic").asText();
            String message = "{'topic': '" + topic + "', 'partition': 0, 'value': 'x'}";
            api.post("/messages", message);
            var publisher =
                    CompletableFuture.supplyAsync(
                            () -> appendUntilRefused(message), Thread::startVirtualThread);

            JsonNode deleted = api.post(DELETE_QUEUE, "{'name': 'racing" + round + "'}");

            int acknowledged = publisher.join() + 2;
            api.post("/messages", message); // A message after the deletion creates the topic again.
            int later = api.get("/topics/" + topic).path("messages").asInt();
            assertThat(deleted.at("/loss/count").asInt() + later).isEqualTo(acknowledged);
        }
    }

    private static int appendUntilRefused(String message) {
        int acknowledged = 0;
        try {
            while (acknowledged < 20) {
                api.post("/messages", message);
                acknowledged++;
            }
        } catch (AssertionError refused) {
            // The stream is being deleted.
        }
        return acknowledged;
    }

    @Test
    void policyNeedsConsentToDiscardAndSoDoesItsDeletion() throws Exception {
        String limit = "'name': 'few', 'pattern': 'jobs$', 'definition': {'max-length': 2}, ";
        String shield =
                "{'name': 'many', 'pattern': '^big', 'priority': 1, 'definition': {'max-length':"
                        + " 9}}";
        declare("jobs", Map.of());
        declare("big-jobs", Map.of());
        publish("big-jobs", 5);
        api.call(200, "PUT", POLICIES, shield);
        String whileEmpty = confirmation("PUT", POLICIES, limit);
        publish("jobs", 5);

        api.refused(409, "PUT", POLICIES, whileEmpty);
        assertThat(api.refused(409, "PUT", POLICIES, "{" + limit + "'force': false}"))
                .contains("up to 3 of 5", "max-length: 2");
        assertThat(channel.messageCount("jobs")).isEqualTo(5);
        api.call(200, "PUT", POLICIES, confirmation("PUT", POLICIES, limit));
        api.await("/queues/jobs", it -> it.path("ready").asInt() == 2);

        assertThat(api.refused(409, "POST", POLICIES + "/delete", "{'name': 'many'}"))
                .contains("policy 'few'");
        assertThat(channel.messageCount("big-jobs")).isEqualTo(5);
    }

    @Test
    void repeatedReplayTakesOnlyTheLettersOfItsPreview() throws Exception {
        String path = "/queues/letters/replay";
        declare("letters", Map.of());
        declare(
                "work",
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "letters"));
        publish("work", 3);
        for (int i = 0; i < 3; i++) {
            channel.basicReject(
                    channel.basicGet("work", false).getEnvelope().getDeliveryTag(), false);
        }
        api.await("/queues/letters", it -> it.path("ready").asInt() == 3);

        String confirmed = confirmation("POST", path, "'limit': 2, ");

        assertThat(channel.messageCount("work")).isZero();
        assertThat(api.post(path, confirmed).path("replayed").asInt()).isEqualTo(2);
        assertThat(api.post(path, confirmed).path("replayed").asInt()).isZero();
        assertThat(channel.messageCount("letters")).isOne();
    }

    @Test
    void sessionsThatAppearAfterThePreviewStay() {
        String path = "/sessions/delete";
        openSession("pump-idle").disconnect();
        openSession("pump-online");
        String confirmed =
                confirmation("POST", path, "'prefix': 'pump-', 'includeConnected': true, ");
        openSession("pump-later").disconnect();

        assertThat(api.post(path, confirmed).at("/loss/count").asInt()).isEqualTo(2);
        Mqtt5BlockingClient returned = openSession("pump-online");
        assertThat(api.post(path, confirmed).at("/loss/count").asInt()).isZero();

        assertThat(column(api.get("/sessions").path("sessions"), "clientId"))
                .containsExactly("pump-later", "pump-online");
        returned.disconnect();
    }

    @Test
    void unreadRecordsOfAGroupPreventTheDeletionOfTheirTopic() {
        createTopic("unread", 3);
        api.post("/groups/billing/create", "{'topic': 'unread', 'to': 'offset', 'offset': 1}");

        assertThat(api.command(1, "topic", "delete", "unread"))
                .contains("group 'billing' (2 unread)", "--force");
        assertThat(api.command(0, "topic", "delete", "unread", "--dry-run"))
                .contains("group 'billing' (2 unread)");
        String path = "/topics/unread/delete";
        api.refused(409, "POST", path, confirmation("POST", path, "'ifUnneeded': true, "));

        api.post("/groups/billing/reset", "{'to': 'latest'}");
        api.command(0, "topic", "delete", "unread");
    }

    @Test
    void kafkaDeletesATopicWithUnreadRecords() throws Exception {
        createTopic("abandoned", 1);
        api.post("/groups/away/create", "{'topic': 'abandoned', 'to': 'earliest'}");

        Map<String, Object> config =
                Map.of("bootstrap.servers", "127.0.0.1:" + api.broker().port("kafka"));
        try (Admin admin = Admin.create(config)) {
            admin.deleteTopics(List.of("abandoned")).all().get();
        }

        api.refused(404, "GET", "/topics/abandoned", "");
    }

    @Test
    void groupIsDeletedOnlyAtThePositionsOfThePreview() {
        createTopic("read", 3);
        api.post("/groups/moving/create", "{'topic': 'read', 'to': 'earliest'}");
        String offsets = "/groups/moving/delete-offsets";
        String lateOffsets = confirmation("POST", offsets, "'topic': 'read', ");
        String late = api.command(0, "group", "delete", "moving", "--dry-run");
        api.post("/groups/moving/reset", "{'to': 'offset', 'offset': 1}");

        assertThat(late).contains("with a lag of 3");
        api.refused(409, "POST", offsets, lateOffsets);
        api.command(1, "group", "delete", "moving", "--confirm", bounds(late));

        String current =
                api.command(0, "group", "delete", "moving", "--protocol", "kafka", "--dry-run");
        append("read");
        api.command(
                0,
                "group",
                "delete",
                "moving",
                "--protocol",
                "kafka",
                "--confirm",
                bounds(current));
        api.refused(404, "GET", "/groups/moving", "");
    }

    @Test
    void confirmationSparesANewSessionOfTheSameClient() {
        String path = "/sessions/valve/delete";
        openSession("valve");
        String confirmed = confirmation("POST", path, "");
        assertThat(api.post(path, confirmed).at("/loss/count").asInt()).isOne();

        Mqtt5BlockingClient returned = openSession("valve");
        api.refused(409, "POST", path, confirmed);

        assertThat(api.get("/sessions/valve").path("connected").asBoolean()).isTrue();
        returned.disconnect();
        api.command(0, "session", "delete", "valve");
    }

    @Test
    void retainedMessagesThatArriveAfterThePreviewStay() {
        List.of("plant/old", "plant/replaced").forEach(GuardTest::retain);
        String shown = api.command(0, "retained", "delete", "plant/#", "--dry-run");
        List.of("plant/replaced", "plant/new").forEach(GuardTest::retain);

        assertThat(shown).contains("'plant/old'", "2 would be lost");
        assertThat(api.command(0, "retained", "delete", "plant/#", "--confirm", bounds(shown)))
                .contains("deleted 1");
        assertThat(column(api.get("/retained").path("retained"), "topic"))
                .containsExactlyInAnyOrder("plant/new", "plant/replaced");
    }

    @Test
    void messagesThatAreDelayedAfterThePreviewStay() throws Exception {
        channel.exchangeDeclare(
                "timer", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        declare("timed", Map.of());
        channel.queueBind("timed", "timer", "");
        delay("timer");
        String path = "/delayed/amq.exchange.timer/delete";
        String exchanges = "/topology/exchanges/delete";
        String cancellation = confirmation("POST", path, "");
        String deletion = confirmation("POST", exchanges, "'name': 'timer', ");
        delay("timer");

        assertThat(api.refused(409, "POST", exchanges, deletion))
                .contains("exchange 'timer' has 2 delayed messages");
        assertThat(api.post(path, cancellation).path("cancelled").asInt()).isOne();
        assertThat(api.post(path, cancellation).path("cancelled").asInt()).isZero();
        deletion = confirmation("POST", exchanges, "'name': 'timer', ");
        assertThat(api.post(exchanges, deletion).at("/loss/count").asInt()).isOne();
    }

    @Test
    void lastQueueOfAnAutoDeleteExchangeIsPreviewedWithItsDelayedMessages() throws Exception {
        channel.exchangeDeclare(
                "brief", "x-delayed-message", true, true, Map.of("x-delayed-type", "fanout"));
        for (String queue : List.of("first", "last")) {
            declare(queue, Map.of());
            channel.queueBind(queue, "brief", "");
        }
        delay("brief");
        String path = DELETE_QUEUE;
        String last = "'name': 'last', ";
        String early = confirmation("POST", path, last);
        api.command(0, "queue", "delete", "first");
        String binding = "{'source': 'brief', 'destination': 'last', 'bounds': []}";
        assertThat(api.post("/topology/bindings/delete", binding).path("changed").asBoolean())
                .isFalse();

        assertThat(api.refused(409, "POST", path, early))
                .contains("exchange 'brief' has 1 delayed messages");
        assertThat(api.command(1, "queue", "delete", "last"))
                .contains("exchange 'brief' has 1 delayed messages");
        assertThat(api.post(path, confirmation("POST", path, last)).at("/loss/count").asInt())
                .isOne();
        assertThat(column(api.get("/exchanges").path("exchanges"), "name")).doesNotContain("brief");
    }

    @Test
    void exchangeDeletionCountsEveryMessageThatWasDelayedBesideIt() throws Exception {
        channel.exchangeDeclare(
                "busy", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        declare("awaiting", Map.of());
        channel.queueBind("awaiting", "busy", "");
        var later =
                new AMQP.BasicProperties.Builder().headers(Map.of("x-delay", 3_600_000)).build();
        var acknowledged = new AtomicInteger();
        Channel publisher = connection.createChannel();
        publisher.confirmSelect();
        Thread publishing =
                Thread.startVirtualThread(
                        () -> {
                            try {
                                while (true) {
                                    publisher.basicPublish("busy", "", later, new byte[1]);
                                    publisher.waitForConfirmsOrDie();
                                    acknowledged.incrementAndGet();
                                }
                            } catch (IOException
                                    | InterruptedException
                                    | ShutdownSignalException _) {
                                // The exchange has refused a message, or is gone.
                            }
                        });
        Await.until("some messages", () -> acknowledged.get() > 20);

        JsonNode answer = api.post("/topology/exchanges/delete", "{'name': 'busy'}");
        publishing.join();

        assertThat(answer.at("/loss/count").asInt()).isGreaterThanOrEqualTo(acknowledged.get());
    }

    @Test
    void confirmationSparesANewConnectorOfTheSameName() {
        String sink =
                "{'name': 'archive', 'plugin': 'connector-copy', 'topics': ['none'], 'settings':"
                        + " {'output.topic': 'archived'}}";
        String path = "/connectors/archive/delete";
        api.post("/connectors", sink);
        String deletion = confirmation("POST", path, "");
        api.post(path, deletion);
        api.post("/connectors", sink);

        assertThat(api.refused(409, "POST", path, deletion)).contains("preview again");
        api.post(path, confirmation("POST", path, ""));
    }

    private static void retain(String topic) {
        api.post("/messages", "{'topic': '" + topic + "', 'value': 'x', 'retain': true}");
    }

    private static void delay(String exchange) throws Exception {
        var later =
                new AMQP.BasicProperties.Builder().headers(Map.of("x-delay", 3_600_000)).build();
        channel.basicPublish(exchange, "", later, new byte[1]);
        channel.waitForConfirmsOrDie();
    }

    /** Previews a request whose members end with a comma, and returns its confirmation. */
    private static String confirmation(String method, String path, String members) {
        JsonNode preview = api.call(200, method, path, "{" + members + "'preview': true}");
        return "{" + members + "'bounds': " + preview.at("/loss/bounds") + "}";
    }

    private static String bounds(String dryRun) {
        return dryRun.replaceAll("(?s).*--confirm (\\S+).*", "$1");
    }

    private static Mqtt5BlockingClient openSession(String id) {
        Mqtt5BlockingClient client = api.mqtt(id).buildBlocking();
        client.connectWith().cleanStart(false).sessionExpiryInterval(600).send();
        return client;
    }

    private static void createTopic(String name, int messages) {
        api.post("/topics", "{'name': '" + name + "', 'partitions': 1}");
        for (int i = 0; i < messages; i++) {
            append(name);
        }
    }

    private static void append(String topic) {
        api.post("/messages", "{'topic': '" + topic + "', 'partition': 0, 'value': 'x'}");
    }

    private static void declare(String queue, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    private static void publish(String queue, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, null, new byte[1]);
        }
        channel.waitForConfirmsOrDie();
    }
}
