// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.api;

import static io.mortise.tests.api.LiveApi.column;
import static io.mortise.tests.api.LiveApi.encoded;
import static io.mortise.tests.api.LiveApi.json;
import static io.mortise.tests.api.LiveApi.poll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.smoke.LogLines;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Deleting topics that are needed, and the lists that operators use, by API and command line. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OperatorViewsTest {
    private static final int DELETE_TOPIC_IN_BROKER = 215;

    @TempDir private static Path data;
    private static LiveApi api;
    private static Connection connection;
    private static Channel channel;

    @BeforeAll
    static void start() throws Exception {
        api = new LiveApi(data, "protocol-rocketmq");
        connection = api.amqp("views");
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterAll
    static void stop() {
        connection.abort();
        api.close();
    }

    private static Map<String, Object> kafka() {
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + api.broker().port("kafka"),
                "transactional.id",
                "views",
                "client.id",
                "till-7");
    }

    private static void publish(String topic, String value) {
        api.post("/messages", "{'topic': '%s', 'value': '%s'}".formatted(topic, value));
    }

    private static void publishToQueue(String queue, String value) throws Exception {
        channel.basicPublish("", queue, null, value.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(60_000);
    }

    private static void leaveSession(String id, String filter) {
        Mqtt5BlockingClient client = api.mqtt(id).buildBlocking();
        client.connectWith().noSessionExpiry().send();
        client.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
        client.disconnect();
        try {
            api.await("/sessions/" + id, it -> !it.path("connected").asBoolean());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Follows {@code next} through pages of one row. */
    private static List<String> paged(String target, String list, String member) {
        List<String> all = new ArrayList<>();
        String after = "";
        do {
            JsonNode page =
                    api.get(
                            target
                                    + "limit=1"
                                    + (after.isEmpty() ? "" : "&after=" + encoded(after)));
            assertThat(page.path(list).size()).isLessThanOrEqualTo(1);
            all.addAll(column(page.path(list), member));
            after = page.path("next").isNull() ? "" : page.path("next").asText();
        } while (!after.isEmpty());
        return all;
    }

    @Test
    void aTopicWithMessagesOfAQueueIsDeletedOnlyByForce() throws Exception {
        channel.queueDeclare("payroll", true, false, false, null);
        publishToQueue("payroll", "first");
        assertThat(api.refused(409, "DELETE", "/topics/amq.default", ""))
                .contains("queue 'payroll' (1 pending)", "--force");
        api.refused(400, "DELETE", "/topics/amq.default?force=yes", "");
        long tag = channel.basicGet("payroll", false).getEnvelope().getDeliveryTag();
        assertThat(api.command(1, "topic", "delete", "amq.default"))
                .as("unacknowledged")
                .contains("'payroll'");

        channel.basicAck(tag, false);
        api.await("/queues/payroll", it -> it.path("unacknowledged").asInt() == 0);
        api.call(200, "DELETE", "/topics/amq.default", "");
        publishToQueue("payroll", "second");
        assertThat(api.get("/topics/amq.default").at("/configs/retention.mode").asText())
                .isEqualTo("auto");
        assertThat(channel.basicGet("payroll", true).getBody()).asString().isEqualTo("second");

        publishToQueue("payroll", "lost");
        assertThat(api.command(0, "topic", "delete", "amq.default", "--force"))
                .contains("deleted by force", "queue 'payroll' (1 pending)");
        api.refused(404, "GET", "/topics/amq.default", "");
        assertThat(api.get("/audit?limit=1").at("/events/0/query/force").asText())
                .isEqualTo("true");
    }

    @Test
    void kafkaAndRocketMqCannotDeleteANeededTopic() throws Exception {
        api.post("/topics", "{'name': 'needed'}");
        leaveSession("sleeper", "needed/#");
        for (int i = 0; i < 12; i++) {
            channel.queueDeclare("needs-" + i, false, false, false, null);
            channel.queueBind("needs-" + i, "amq.topic", "needed.#");
        }
        publish("needed/a", "x");
        assertThat(api.get("/sessions/sleeper").path("behind").asInt()).isOne();
        try (Admin admin = Admin.create(kafka());
                var rocketMq = new WireClient(api.broker().port("rocketmq"))) {
            assertThatThrownBy(() -> admin.deleteTopics(List.of("needed")).all().get())
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageFindingMatch(
                            "queues ('needs-\\d+' .1 pending.,? ){10}and more and session"
                                    + " 'sleeper'");
            for (int i = 0; i < 12; i++) {
                channel.queueDelete("needs-" + i);
            }
            assertThat(rocketMq.call(DELETE_TOPIC_IN_BROKER, "topic=needed", "").getRemark())
                    .contains("holds messages for session 'sleeper'");
            api.call(200, "DELETE", "/sessions/sleeper", "");
            admin.deleteTopics(List.of("needed")).all().get();
        }
        api.refused(404, "GET", "/topics/needed", "");
    }

    @Test
    void onlyForceDeletesATopicWithDelayedMessages() throws Exception {
        api.post("/topics", "{'name': 'reminders'}");
        Mqtt5BlockingClient client = api.mqtt("reminder").buildBlocking();
        client.connect();
        client.publishWith().topic("$delayed/3600/reminders/a").qos(MqttQos.AT_LEAST_ONCE).send();
        client.disconnect();

        assertThat(api.command(1, "topic", "delete", "reminders"))
                .contains("(1 delayed)", "--force");
        api.command(0, "topic", "delete", "reminders", "--force");
    }

    @Test
    void aStreamNeedsItsTopicAndTakesItAlong() throws Exception {
        channel.queueDeclare("journal", true, false, false, Map.of("x-queue-type", "stream"));
        String topic = "/topics/" + api.get("/queues/journal").at("/details/topic").asText();
        assertThat(api.refused(409, "DELETE", topic, "")).contains("'journal' (a stream)");
        channel.queueDelete("journal");
        api.refused(404, "GET", topic, "");
    }

    @Test
    void aSharedSubscriptionShowsItsBacklog() throws Exception {
        String name = "$share/crew/mill/#";
        api.post("/topics", "{'name': 'mill'}");
        leaveSession("worker", name);
        publish("mill/1", "a");
        publish("mill/2", "b");

        JsonNode listed = api.get("/queues?search=crew").at("/queues/0");
        assertThat(listed.path("ready").asInt()).isEqualTo(2);
        assertThat(listed.path("sharedSubscription").asBoolean()).isTrue();
        assertThat(api.get("/sessions/worker").path("sharedBacklog").asInt()).isEqualTo(2);
        assertThat(api.command(0, "queue", "list")).containsPattern("crew/mill/# +2 ");
        assertThat(api.command(0, "session", "list")).containsPattern("worker .* 2\n");
        assertThat(api.command(0, "queue", "peek", name)).containsPattern(" a\n");
        assertThat(api.refused(409, "DELETE", "/topics/mill", "")).contains(name);

        long ready =
                api.get("/queues")
                        .path("queues")
                        .valueStream()
                        .mapToLong(it -> it.path("ready").asLong())
                        .sum();
        Await.until("the metric counts every listed queue", () -> readyInMetrics() == ready);
    }

    private static long readyInMetrics() {
        return api.broker()
                .administration()
                .metrics()
                .lines()
                .filter(it -> it.startsWith("mortise_queue_ready_messages "))
                .mapToLong(it -> (long) Double.parseDouble(it.substring(it.indexOf(' '))))
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aTopicListsItsConsumersAndAGroupItsAssignments(String protocol) throws Exception {
        String name = "read-" + protocol;
        api.post("/topics", "{'name': '%s', 'partitions': 2}".formatted(name));
        channel.queueDeclare(name, false, false, false, null);
        channel.queueBind(name, "amq.topic", name + ".#");
        leaveSession("away-" + protocol, name + "/#");
        Mqtt5BlockingClient live = api.mqtt("live-" + protocol).buildBlocking();
        live.connect();
        live.subscribeWith().topicFilter(name + "/+").send();
        publish(name + "/a", "x");
        try (var consumer = api.kafka(name, protocol)) {
            consumer.subscribe(List.of(name));
            poll(consumer, 1);
            consumer.commitSync(
                    Map.of(
                            new TopicPartition(name, 0),
                            new OffsetAndMetadata(0),
                            new TopicPartition(name, 1),
                            new OffsetAndMetadata(0)));

            assertThat(column(api.get("/groups/" + name).at("/members/0/assignments"), "partition"))
                    .containsExactly("0", "1");
            assertThat(api.command(0, "group", "describe", name))
                    .contains(name + "-0 " + name + "-1");
            assertThat(paged("/topics/" + name + "/consumers?", "consumers", "kind"))
                    .containsExactly("group", "queue", "subscriber");
            assertThat(api.command(0, "topic", "consumers", name))
                    .containsPattern("group +" + name + " +kafka +1 +1\n")
                    .containsPattern("queue +" + name + " +- +0 +1\n")
                    .containsPattern("subscriber +live-" + protocol + " +mqtt")
                    .contains("away-" + protocol);
        }
        live.disconnect();
    }

    @Test
    void anOpenTransactionIsListedAndItsTopicSaysWhatItHides() throws Exception {
        api.post("/topics", "{'name': 'ledger', 'partitions': 1}");
        publish("ledger", "visible");
        try (var producer =
                new KafkaProducer<>(kafka(), new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "open")).get();
            publish("ledger", "behind it");

            api.await("/transactions", it -> it.at("/transactions/0/openSeconds").isNumber());
            assertThat(api.command(0, "transaction", "list"))
                    .containsPattern("ledger +0 +\\d+ +1 +2 .* views +till-7");
            assertThat(api.command(0, "topic", "describe", "ledger"))
                    .contains("2 messages, by open transactions");
            producer.commitTransaction();
        }
        api.await("/transactions", it -> it.path("transactions").isEmpty());
        api.await("/topics/ledger", it -> it.path("hiddenByTransactions").asInt() == 0);
        assertThat(api.get("/topics/ledger").path("messages").asInt())
                .as("without the marker")
                .isEqualTo(3);
    }

    @Test
    void exchangesAndBindingsComeInPages() throws Exception {
        channel.exchangeDeclare(
                "sorter", "headers", true, false, Map.of("alternate-exchange", "amq.fanout"));
        channel.queueDeclare("sorted", true, false, false, null);
        channel.queueBind("sorted", "sorter", "", Map.of("size", "small"));
        channel.queueBind("sorted", "sorter", "", Map.of("size", "large"));
        channel.exchangeBind("amq.direct", "sorter", "onward");

        assertThat(paged("/exchanges?", "exchanges", "name"))
                .isSorted()
                .contains("amq.default", "amq.topic", "sorter");
        assertThat(paged("/bindings?exchange=sorter&", "bindings", "destination"))
                .containsExactly("amq.direct", "sorted", "sorted");
        assertThat(api.get("/bindings?queue=sorted").path("bindings")).hasSize(2);
        assertThat(api.command(0, "exchange", "list"))
                .containsPattern("sorter +headers +yes .* alternate-exchange=amq.fanout");
        assertThat(api.command(0, "exchange", "bindings", "sorter"))
                .contains("size=small", "size=large")
                .containsPattern("onward +exchange +amq.direct");
        assertThat(api.get("/exchanges?tenant=unused").path("exchanges")).isEmpty();
    }

    @Test
    void policiesAndTenantsIncludeThoseOfRabbitMqsTools() throws Exception {
        management("/vhosts/empty", "{}");
        management(
                "/policies/%2F/short",
                "{'pattern': '^amq.match$', 'apply-to': 'exchanges', 'priority': 3, 'definition':"
                        + " {'alternate-exchange': 'amq.fanout'}}");
        api.post("/topics?tenant=acme", "{'name': 'a'}");

        assertThat(api.command(0, "exchange", "policies"))
                .containsPattern(
                        "short +no +.amq.match. +exchanges +3 +alternate-exchange=amq.fanout");
        assertThat(api.get("/exchanges?search=amq.match").at("/exchanges/0/policy").asText())
                .isEqualTo("short");
        assertThat(paged("/tenants?", "tenants", "name"))
                .containsExactly("acme", "default", "empty");
        assertThat(api.command(0, "tenant", "list")).containsPattern("acme +1 +0\n");
    }

    private static void management(String path, String body) throws Exception {
        URI uri =
                URI.create(
                        "http://127.0.0.1:" + api.broker().port("amqp-management") + "/api" + path);
        var request =
                HttpRequest.newBuilder(uri)
                        .header(
                                "Authorization",
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString("guest:guest".getBytes(UTF_8)))
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(json(body).toString()));
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        }
    }

    @Test
    void delayedMessagesAreListedAndCancelled() {
        api.post(
                "/topics",
                "{'name': 'later', 'partitions': 1, 'configs': {'delivery.delay.ms': '1h'}}");
        List.of("one", "two", "three").forEach(it -> publish("later/k", it));

        assertThat(api.command(0, "delayed", "list")).containsPattern("later +3 +0 +20");
        assertThat(paged("/delayed/later?", "messages", "value"))
                .containsExactly("one", "two", "three");
        assertThat(api.get("/delayed?tenant=other").path("delayed")).isEmpty();
        api.refused(400, "GET", "/delayed/later?after=x", "");
        String id = api.get("/delayed/later").at("/messages/1/id").asText();
        api.command(2, "delayed", "cancel", "later");
        assertThat(api.command(0, "delayed", "cancel", "later", id)).contains("cancelled 1");
        assertThat(api.command(1, "delayed", "cancel", "later", id)).contains("no delayed message");
        assertThat(api.command(0, "delayed", "show", "later"))
                .contains("one", "three")
                .doesNotContain("two");
        assertThat(api.command(0, "delayed", "cancel", "later", "--all")).contains("cancelled 2");
    }

    @Test
    void retainedMessagesAreListedShownAndDeletedByFilter() {
        List.of("hall/1/temp", "hall/2/temp", "hall/2/door").forEach(OperatorViewsTest::retain);

        assertThat(paged("/retained?filter=" + encoded("hall/+/temp") + "&", "retained", "topic"))
                .containsExactlyInAnyOrder("hall/1/temp", "hall/2/temp");
        assertThat(api.command(0, "retained", "show", "hall/2/door"))
                .contains("value    of hall/2/door");
        api.refused(400, "DELETE", "/retained", "");
        api.refused(400, "GET", "/retained?filter=" + encoded("a/#/b"), "");
        assertThat(api.command(0, "retained", "delete", "hall/+/temp")).contains("deleted 2");
        assertThat(api.get("/audit?limit=1").at("/events/0/query/filter").asText())
                .isEqualTo("hall/+/temp");
        assertThat(api.command(0, "retained", "list"))
                .contains("hall/2/door")
                .doesNotContain("temp");
        api.refused(404, "GET", "/retained/" + encoded("hall/1/temp"), "");
    }

    /** After the test that lists all tenants. */
    @Test
    @Order(Integer.MAX_VALUE - 1)
    void commandsDeleteOnlyInTheTenantThatTheyName() throws Exception {
        for (String tenant : List.of("default", "north", "north2")) {
            String query = "?tenant=" + tenant;
            api.post("/messages" + query, "{'topic': 'twin/a', 'value': 'x', 'retain': true}");
            api.command(
                    0,
                    "topic",
                    "config",
                    "twin",
                    "--set",
                    "delivery.delay.ms=1h",
                    "--tenant",
                    tenant);
            api.post("/messages" + query, "{'topic': 'twin/b', 'value': 'x'}");
        }
        String foreignId = api.get("/delayed/twin").at("/messages/0/id").asText();

        assertThat(api.command(1, "delayed", "cancel", "twin", foreignId, "--tenant=north"))
                .contains("no delayed message");
        assertThat(api.command(0, "delayed", "cancel", "twin", "--all", "--tenant=north"))
                .contains("cancelled 1");
        assertThat(api.command(0, "retained", "delete", "#", "--tenant=north"))
                .contains("deleted 1");
        api.command(0, "topic", "delete", "twin", "--force", "--tenant=north");

        api.refused(404, "GET", "/topics/twin?tenant=north", "");
        for (String tenant : List.of("default", "north2")) {
            assertThat(api.command(0, "retained", "list", "--tenant", tenant)).contains("twin/a");
            assertThat(api.get("/delayed/twin?tenant=" + tenant).path("messages")).hasSize(1);
        }
        try (var log = new LogLines("io.mortise.kernel.held.BrokerHeldMessages")) {
            api.command(0, "topic", "delete", "twin", "--force", "--tenant=north2");
            log.await("'twin' of tenant 'north2' was deleted with 1 delayed");
        }
    }

    private static void retain(String topic) {
        api.post(
                "/messages",
                "{'topic': '%s', 'value': 'of %s', 'retain': true}".formatted(topic, topic));
    }

    @Test
    void settingsAndDisksAreShownInUnits() {
        JsonNode readable =
                api.post(
                                "/topics",
                                "{'name': 'units', 'configs': {'retention.ms': '36h',"
                                    + " 'max.message.bytes': 1048588, 'segment.bytes': '64MB'}}")
                        .path("configsReadable");
        assertThat(readable.path("retention.ms").asText()).isEqualTo("1.5 d");
        assertThat(readable.path("retention.bytes").asText()).isEqualTo("unlimited");
        assertThat(readable.path("max.message.bytes").asText()).isEqualTo("about 1 MiB");
        assertThat(api.command(0, "topic", "describe", "units"))
                .containsPattern("segment.bytes +67108864 +topic +64 MiB");
        assertThat(api.command(0, "storage", "list"))
                .contains(data.getFileName().toString())
                .containsPattern("[0-9.]+ [MGT]B +in service");
    }

    /** Last, because the first user ends open access. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aUserSeesAndChangesOnlyWhatTheRulesAllow() throws Exception {
        retain("mine/a");
        retain("mine/secret");
        retain("theirs/a");
        api.post("/topics", "{'name': 'soon', 'configs': {'delivery.delay.ms': '1h'}}");
        publish("soon/secret", "hidden");
        String shared = "/queues/" + encoded("$share/g/theirs/#");
        leaveSession("member", "$share/g/theirs/#");
        publish("theirs/b", "x");
        String ann = api.user("ann", "all topic mine", "read topic soon", "all queue *");
        api.post(
                "/rules",
                "{'principal': 'User:ann', 'effect': 'deny', 'pattern': '+/secret', 'operation':"
                        + " 'all'}");

        assertThat(column(api.call(ann, 200, "GET", "/retained", "").path("retained"), "topic"))
                .containsExactly("mine/a");
        api.call(ann, 403, "GET", "/retained/" + encoded("mine/secret"), "");
        assertThat(api.call(ann, 200, "DELETE", "/retained?filter=%23", "").path("deleted").asInt())
                .isOne();
        assertThat(column(api.get("/retained").path("retained"), "topic"))
                .contains("mine/secret", "theirs/a");
        assertThat(api.call(ann, 200, "GET", "/delayed/soon", "").toString())
                .contains("due")
                .doesNotContain("hidden", "secret");
        api.call(ann, 403, "DELETE", "/delayed/soon", "");
        api.call(ann, 403, "GET", "/delayed/theirs", "");
        api.post("/messages?tenant=south", "{'topic': 'mine/a', 'value': 'x', 'retain': true}");
        assertThat(api.call(ann, 200, "GET", "/retained?tenant=south", "").path("retained"))
                .isEmpty();
        api.call(ann, 200, "DELETE", "/retained?filter=%23&tenant=south", "");
        api.call(ann, 403, "DELETE", "/delayed/mine?tenant=south", "");
        api.call(ann, 403, "DELETE", "/topics/mine?force=true&tenant=south", "");
        assertThat(api.get("/retained?tenant=south").path("retained")).hasSize(1);
        api.call(ann, 403, "GET", shared + "/messages", "");
        api.call(ann, 403, "POST", shared + "/purge", "");
        api.call(ann, 403, "DELETE", "/topics/theirs?force=true", "");
        for (String path : List.of("/tenants", "/policies", "/topics/theirs/consumers")) {
            api.call(ann, 403, "GET", path, "");
        }
        for (String list : List.of("exchanges", "bindings")) {
            assertThat(api.call(ann, 200, "GET", "/" + list, "").path(list)).isEmpty();
        }
    }
}
