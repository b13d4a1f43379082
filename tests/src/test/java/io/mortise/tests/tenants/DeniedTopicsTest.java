// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.Code;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.tests.rocketmq.RocketClients;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.rocketmq.grpc.RawClient;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The messages of a denied topic in queues, copies, dead letters, retries and connectors. */
@Tag("system")
class DeniedTopicsTest extends TenantFixture {
    /** Gets the messages of a queue until none is left for the channel's user. */
    private static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> texts = new ArrayList<>();
        for (GetResponse it; (it = channel.basicGet(queue, true)) != null; ) {
            texts.add(new String(it.getBody(), UTF_8));
        }
        return texts;
    }

    @Test
    void aDeniedTopicIsNotReadThroughAQueue() throws Exception {
        Account boss = tenant("bank");
        Account bob = new Account("bob@bank", "bank").create(broker, "none");
        command(0, "acl add --tenant bank --user bob@bank --resource queue *");
        command(0, "acl add --tenant bank --user bob@bank --resource exchange *");
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = boss.mqtt(broker, "clerk")) {
            Channel channel = reader.createChannel();
            for (String queue : List.of("direct", "copies", "dead")) {
                channel.queueDeclare(queue, true, false, false, Map.of());
            }
            Map<String, Object> expiring =
                    Map.of(
                            "x-message-ttl", 0,
                            "x-dead-letter-exchange", "",
                            "x-dead-letter-routing-key", "dead");
            channel.queueDeclare("expiring", true, false, false, expiring);
            channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
            channel.queueBind("direct", "amq.topic", "payroll.#");
            channel.queueBind("expiring", "amq.topic", "payroll.#");
            channel.queueBind("copies", "amq.topic", "#");
            channel.queueBind("log", "amq.topic", "#");

            command(
                    0,
                    "acl add --deny --tenant bank --user bob@bank --operation read payroll/may/#");
            Channel others = owner.createChannel();
            device.publish("payroll/may", "secret of MQTT");
            publish(others, "amq.topic", "payroll.may", "secret of AMQP");
            publish(others, "amq.topic", "payroll.dates", "open");

            assertThat(call(bob, 200, "GET", "/queues/copies/messages", ""))
                    .contains("open")
                    .doesNotContain("secret");
            assertThat(drain(channel, "direct")).containsExactly("open");
            assertThat(drain(channel, "copies")).containsExactly("open");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(reader, "dead", true, letters);
            var streamed = new CopyOnWriteArrayList<String>();
            channel.basicQos(10);
            channel.basicConsume(
                    "log",
                    false,
                    Map.of("x-stream-offset", "first"),
                    (_, it) -> streamed.add(new String(it.getBody(), UTF_8)),
                    _ -> {});
            Await.until(
                    "the last message",
                    () -> letters.contains("open") && streamed.contains("open"));
            assertThat(letters).containsExactly("open");
            assertThat(streamed).containsExactly("open");
            assertThat(drain(others, "direct")).containsExactly("secret of MQTT", "secret of AMQP");
            assertThatThrownBy(() -> channel.queueBind("direct", "amq.topic", "payroll.may.*"))
                    .cause()
                    .hasMessageContaining("reply-code=403");
        }
    }

    @Test
    void anExclusiveQueueDropsWhatItsUserIsDenied() throws Exception {
        Account boss = tenant("mill");
        Account bob = new Account("bob@mill", "mill").create(broker, "operator");
        command(0, "acl add --deny --tenant mill --user bob@mill --operation read mill/secret");
        double before = deniedMessages();
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker)) {
            Channel others = owner.createChannel();
            others.queueDeclare("dead", true, false, false, Map.of());
            Map<String, Object> bounded = new HashMap<>(relayTo("", "dead"));
            bounded.remove("x-message-ttl");
            bounded.putAll(Map.of("x-max-length", 3, "x-overflow", "reject-publish"));
            Channel channel = reader.createChannel();
            channel.queueDeclare("own", false, true, false, bounded);
            channel.queueDeclare("durable", true, false, false, Map.of());
            for (String queue : List.of("own", "durable")) {
                channel.queueBind(queue, "amq.topic", "mill.#");
            }
            for (int i = 0; i < 3; i++) {
                publish(others, "amq.topic", "mill.secret", "secret");
            }
            assertThat(channel.messageCount("own")).isZero();
            assertThat(drain(channel, "own")).isEmpty();

            publish(others, "amq.topic", "mill.line", "open");
            assertThat(drain(channel, "own")).containsExactly("open");
            assertThat(drain(channel, "durable")).containsExactly("open");
            assertThat(drain(others, "durable")).containsExactly("secret", "secret", "secret");
            assertThat(drain(others, "dead")).isEmpty();
            assertThat(deniedMessages() - before).isEqualTo(3);
        }
    }

    private double deniedMessages() {
        return broker.administration()
                .metrics()
                .lines()
                .filter(it -> it.startsWith("mortise_queue_denied_messages_total"))
                .mapToDouble(it -> Double.parseDouble(it.substring(it.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void aDeniedCatchAllTopicIsNotReadThroughAQueue() throws Exception {
        Account boss = tenant("home");
        Account bob = new Account("bob@home", "home").create(broker, "operator");
        command(0, "acl add --deny --tenant home --user bob@home --operation read mqtt");
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = boss.mqtt(broker, "lamp")) {
            Channel others = owner.createChannel();
            for (String queue : List.of("direct", "copies", "dead")) {
                others.queueDeclare(queue, true, false, false, Map.of());
            }
            Map<String, Object> expiring =
                    Map.of(
                            "x-message-ttl", 0,
                            "x-dead-letter-exchange", "",
                            "x-dead-letter-routing-key", "dead");
            others.queueDeclare("expiring", true, false, false, expiring);
            for (String queue : List.of("direct", "expiring")) {
                others.queueBind(queue, "amq.topic", "ann@example.#");
                others.queueBind(queue, "amq.topic", "news.#");
            }
            others.queueBind("copies", "amq.topic", "#");

            device.publish("ann@example/door", "secret of MQTT");
            publish(others, "amq.topic", "ann@example.door", "secret of AMQP");
            publish(others, "amq.topic", ".home.door", "secret without a first level");
            Await.until("two dead letters", () -> preview(boss, "dead").contains("secret of AMQP"));
            publish(others, "amq.topic", "news.today", "open");
            Await.until("the last dead letter", () -> preview(boss, "dead").contains("open"));

            Channel channel = reader.createChannel();
            for (String queue : List.of("direct", "copies", "dead")) {
                assertThat(preview(bob, queue)).as(queue).doesNotContain("secret");
                assertThat(drain(channel, queue)).as(queue).containsExactly("open");
            }
            assertThat(drain(others, "direct")).containsExactly("secret of MQTT", "secret of AMQP");
            assertThatThrownBy(() -> channel.queueBind("direct", "amq.topic", ".home.*"))
                    .cause()
                    .hasMessageContaining("reply-code=403");
        }
    }

    private String preview(Account account, String queue) {
        return get(account, "/queues/" + queue + "/messages");
    }

    private String get(Account account, String path) {
        try {
            return call(account, 200, "GET", path, "");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aTopicPermissionRestrictsBindingsButNotDeliveries() throws Exception {
        Account root = new Account("root5", "default").create(broker, "administrator");
        call(root, 201, "PUT", "/api/vhosts/post", "");
        try (Connection connection = root.amqp(broker, "post")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("letters", true, false, false, Map.of());
            channel.queueBind("letters", "amq.topic", "mail.#");
            String permission = "{'exchange': 'amq.topic', 'write': '.*', 'read': '^news'}";
            call(root, 201, "PUT", "/api/topic-permissions/post/root5", permission);

            publish(channel, "amq.topic", "mail.in", "letter");

            assertThat(drain(channel, "letters")).containsExactly("letter");
        }
    }

    /** Publishes to payroll.may, and returns the topics that have a copy or a dead letter of it. */
    private List<String> copySecret(Account boss) throws Exception {
        try (Connection connection = boss.amqp(broker)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("lost", "fanout", true);
            channel.queueDeclare("dead", true, false, false, Map.of());
            channel.queueBind("dead", "lost", "");
            channel.queueDeclare(
                    "expiring",
                    true,
                    false,
                    false,
                    Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "lost"));
            channel.queueDeclare("copies", true, false, false, Map.of());
            channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
            for (String queue : List.of("expiring", "copies", "log")) {
                channel.queueBind(queue, "amq.topic", "#");
            }
            publish(channel, "amq.topic", "payroll.may", "secret");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(connection, "dead", false, letters);
            Await.until("the dead letter", () -> !letters.isEmpty());
        }
        return List.of("amq.default", "amq.queue.log", "amq.exchange.lost");
    }

    private String fetchFirst(Account account, String topic) {
        Map<String, Object> settings = account.kafka(broker, "PLAIN");
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", 10);
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList());
            return consumer.poll(Duration.ofSeconds(60)).iterator().next().value();
        }
    }

    @Test
    void theCopiesOfADeniedTopicNeedARuleThatNamesTheirTopic() throws Exception {
        List<String> topics = copySecret(tenant("mint"));
        Account bob = new Account("bob@mint", "mint").create(broker, "reader");
        command(0, "acl add --deny --tenant mint --user bob@mint --operation read payroll");

        for (String topic : topics) {
            assertThatThrownBy(() -> fetchFirst(bob, topic))
                    .isInstanceOf(TopicAuthorizationException.class);
            call(bob, 403, "GET", "/messages?topic=" + topic, "");
        }
        assertThat(
                        asOwner(
                                        broker,
                                        200,
                                        "GET /rules/check?tenant=mint&user=bob@mint&operation=read&name=amq.default",
                                        "")
                                .toString())
                .contains("copies of a denied topic");

        command(0, "acl add --tenant mint --user bob@mint --operation read amq.queue.log");
        assertThat(fetchFirst(bob, "amq.queue.log")).isEqualTo("secret");
        call(bob, 403, "GET", "/messages?topic=amq.default", "");
    }

    @Test
    void theCopiesOfADeniedAddressAreHiddenWhereTheOriginalIs() throws Exception {
        Account boss = tenant("fund");
        Account bob = new Account("bob@fund", "fund").create(broker, "operator");
        command(0, "acl add --deny --tenant fund --user bob@fund --operation read payroll/may");
        try (Device device = bob.mqtt(broker, "clerk").subscribe("#")) {
            for (String topic : copySecret(boss)) {
                assertThat(call(boss, 200, "GET", "/messages?topic=" + topic, ""))
                        .contains("secret");
                assertThat(call(bob, 200, "GET", "/messages?topic=" + topic, ""))
                        .doesNotContain("secret");
            }
            device.publish("payroll/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");
        }
        assertThat(fetchFirst(bob, "amq.queue.log"))
                .as("Kafka knows only whole topics")
                .isEqualTo("secret");
    }

    /** Returns the arguments of a queue whose messages become dead letters at once. */
    private static Map<String, Object> relayTo(String exchange, String key) {
        return Map.of(
                "x-message-ttl", 0,
                "x-dead-letter-exchange", exchange,
                "x-dead-letter-routing-key", key);
    }

    @Test
    void aDeniedUserDeadLettersOnlyWhatItMayRead() throws Exception {
        Account boss = tenant("mall");
        Account bob = new Account("bob@mall", "mall").create(broker, "administrator");
        String denial =
                asOwner(
                                broker,
                                200,
                                "POST /rules?tenant=mall",
                                "{'principal': 'User:bob@mall', 'effect': 'deny', 'operation':"
                                        + " 'read', 'pattern': 'payroll/may'}")
                        .findValue("id")
                        .asText();
        try (var log = new CapturedLog();
                Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = bob.mqtt(broker, "clerk").subscribe("open/#")) {
            Channel channel = reader.createChannel();
            channel.queueDeclare("own", true, false, false, relayTo("amq.topic", "open.letters"));
            channel.queueBind("own", "amq.topic", "payroll.*");

            // More letters than are forwarded at a time, so that they could block the next one.
            Channel others = owner.createChannel();
            for (int i = 0; i < 300; i++) {
                others.basicPublish("amq.topic", "payroll.may", null, "secret".getBytes(UTF_8));
            }
            publish(others, "amq.topic", "payroll.may", "last secret");
            publish(others, "amq.topic", "payroll.dates", "open");

            assertThat(device.receiveUntil("open")).containsExactly("open");
            assertThat(log.text())
                    .contains(
                            "Queue 'own' in vhost 'mall' keeps dead letters for exchange"
                                    + " 'amq.topic' with key 'open.letters', because user"
                                    + " 'bob@mall' is denied to read payroll/may");

            command(0, "acl delete " + denial);
            assertThat(device.receiveUntil("last secret")).hasSize(301);
        }
    }

    @Test
    void aDeniedUserCannotFeedTheDeadLetterRouteOfAnotherUser() throws Exception {
        Account boss = tenant("shop");
        Account bob = new Account("bob@shop", "shop").create(broker, "administrator");
        command(0, "acl add --deny --tenant shop --user boss@shop --operation read $SYS/#");
        command(0, "acl add --deny --tenant shop --user bob@shop --operation read payroll/may");
        Map<String, Object> relay = relayTo("amq.topic", "open.letters");
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = bob.mqtt(broker, "clerk").subscribe("open/#")) {
            Channel others = owner.createChannel();
            others.queueDeclare("relay", true, false, false, relay);
            for (String key : List.of("payroll.*", "#", "*.may")) {
                assertThatThrownBy(
                                () -> reader.createChannel().queueBind("relay", "amq.topic", key))
                        .cause()
                        .hasMessageContaining("reply-code=403");
            }

            // What another user has set up is that user's grant, and can be declared again.
            others.queueBind("relay", "amq.topic", "payroll.*");
            Channel channel = reader.createChannel();
            channel.queueDeclare("relay", true, false, false, relay);
            channel.queueBind("relay", "amq.topic", "payroll.*");
            channel.queueBind("relay", "amq.topic", "news.#");
            publish(others, "amq.topic", "payroll.may", "granted");
            assertThat(device.receiveUntil("granted")).containsExactly("granted");
        }
    }

    /** Creates the exchange "orders" with a queue, and publishes one message to it. */
    private static Channel declareOrders(Connection connection) throws Exception {
        Channel channel = connection.createChannel();
        channel.exchangeDeclare("orders", "direct", true);
        channel.queueDeclare("billing", true, false, false, Map.of());
        channel.queueBind("billing", "orders", "new");
        publish(channel, "orders", "new", "first order");
        channel.queueDeclare("relay", true, false, false, relayTo("orders", "new"));
        channel.queueBind("relay", "amq.topic", "salaries.#");
        return channel;
    }

    @Test
    void theTopicOfAnExchangeIsOpenUntilItsFirstCopy() throws Exception {
        Account boss = tenant("plant");
        Account bob = new Account("bob@plant", "plant").create(broker, "reader");
        command(0, "acl add --deny --tenant plant --user bob@plant --operation read salaries");
        String topic = "amq.exchange.orders";
        try (Connection owner = boss.amqp(broker);
                Device device =
                        bob.mqtt(broker, "clerk").subscribe(topic + "/#").subscribe("end")) {
            Channel channel = declareOrders(owner);
            publish(channel, "", "relay", "letter of a queue");
            assertThat(device.receiveUntil("letter of a queue")).contains("first order");
            assertThat(fetchFirst(bob, topic)).isEqualTo("first order");
            assertThat(call(bob, 200, "GET", "/messages?topic=" + topic, ""))
                    .contains("first order", "letter of a queue");

            publish(channel, "amq.topic", "salaries.may", "secret");
            Await.until("the dead letter", () -> preview(boss, "billing").contains("secret"));

            publish(channel, "amq.topic", "end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");
            assertThatThrownBy(() -> fetchFirst(bob, topic))
                    .isInstanceOf(TopicAuthorizationException.class);
            call(bob, 403, "GET", "/messages?topic=" + topic, "");
            assertThat(call(boss, 200, "GET", "/messages?topic=" + topic, "")).contains("secret");
        }
    }

    @Test
    void aCopyThatAFullQueueHasRefusedClosesTheTopicToo() throws Exception {
        Account boss = tenant("silo");
        Account bob = new Account("bob@silo", "silo").create(broker, "reader");
        command(0, "acl add --deny --tenant silo --user bob@silo --operation read wages");
        try (Connection owner = boss.amqp(broker)) {
            Channel channel = declareOrders(owner);
            Map<String, Object> full =
                    Map.of(
                            "x-max-length", 1,
                            "x-overflow", "reject-publish-dlx",
                            "x-dead-letter-exchange", "orders",
                            "x-dead-letter-routing-key", "new");
            channel.queueDeclare("full", true, false, false, full);
            channel.queueBind("full", "amq.topic", "wages.#");
            publish(channel, "amq.topic", "wages.may", "accepted");
            call(bob, 200, "GET", "/messages?topic=amq.exchange.orders", "");

            channel.basicPublish("amq.topic", "wages.may", null, "secret".getBytes(UTF_8));
            Await.until("the dead letter", () -> preview(boss, "billing").contains("secret"));
        }

        call(bob, 403, "GET", "/messages?topic=amq.exchange.orders", "");
    }

    @Test
    void theTopicOfAnExchangeStaysClosedIfItsHistoryIsUnknown() throws Exception {
        Account boss = tenant("barn");
        Account bob = new Account("bob@barn", "barn").create(broker, "reader");
        command(0, "acl add --deny --tenant barn --user bob@barn --operation read salaries");
        command(0, "topic create amq.exchange.orders --tenant barn");
        try (Connection owner = boss.amqp(broker)) {
            declareOrders(owner);
        }

        call(bob, 403, "GET", "/messages?topic=amq.exchange.orders", "");
    }

    @Test
    void theConnectorOfADeniedUserStopsAtACopyThatOthersReceive() throws Exception {
        Account root = new Account("root7", "default").create(broker, "administrator");
        Account ivy = new Account("ivy", "default").create(broker, "operator");
        command(0, "acl add --deny --user ivy --operation read salaries/may");
        String copy =
                "{'name': 'of-ivy', 'plugin': 'connector-copy', 'topics': ['amq.exchange.orders'],"
                        + " 'settings': {'output.topic': 'copied'}}";
        String messages = "/messages?topic=amq.exchange.orders";
        try (Connection owner = root.amqp(broker)) {
            Channel channel = declareOrders(owner);
            command(0, "topic create copied --partitions 1");
            call(ivy, 200, "POST", "/connectors", copy);
            String unguard = "{'settings': {'topics.without.copies': null}}";
            assertThat(call(ivy, 200, "PATCH", "/connectors/of-ivy", unguard))
                    .contains("topics.without.copies");
            publish(channel, "orders", "new", "plain order");
            awaitResponse(root, "/messages?topic=copied", "plain order");

            publish(channel, "amq.topic", "salaries.may", "secret");
            awaitResponse(root, messages, "secret");
            awaitResponse(ivy, "/connectors/of-ivy", "FAILED");
            assertThat(call(ivy, 200, "GET", "/connectors/of-ivy", ""))
                    .contains("may now hold copies");
            assertThat(preview(root, "billing")).contains("secret");
            assertThat(preview(ivy, "billing")).doesNotContain("secret");
            call(ivy, 403, "PATCH", "/connectors/of-ivy", unguard);
            call(ivy, 200, "POST", "/connectors/of-ivy/restart", "");
            awaitResponse(ivy, "/connectors/of-ivy", "FAILED");
            assertThat(call(root, 200, "GET", "/messages?topic=copied", ""))
                    .doesNotContain("secret");

            call(root, 200, "PATCH", "/connectors/of-ivy", unguard);
            awaitResponse(root, "/messages?topic=copied", "secret");
            call(ivy, 200, "DELETE", "/connectors/of-ivy", "");
            call(ivy, 403, "POST", "/connectors", copy);
        }
    }

    private void awaitResponse(Account account, String path, String text) {
        Await.until(text + " in " + path, () -> get(account, path).contains(text));
    }

    @Test
    void aDeniedQueueOrExchangeIsNotReadThroughItsTopic() throws Exception {
        Account boss = tenant("vault");
        Account bob = new Account("bob@vault", "vault").create(broker, "reader");
        String deny = "acl add --deny --tenant vault --user bob@vault --operation read --resource ";
        for (String denied : List.of("queue pay%roll", "queue pay_log", "exchange orders")) {
            command(0, deny + denied);
        }
        try (Connection owner = boss.amqp(broker);
                Device device = bob.mqtt(broker, "clerk").subscribe("#")) {
            Channel channel = declareOrders(owner);
            for (String queue : List.of("pay%roll", "staff")) {
                channel.queueDeclare(queue, true, false, false, Map.of());
            }
            for (String stream : List.of("pay_log", "log")) {
                channel.queueDeclare(stream, true, false, false, Map.of("x-queue-type", "stream"));
            }
            for (String queue : List.of("pay%roll", "pay_log", "log", "staff")) {
                publish(channel, "", queue, "to " + queue);
            }

            assertThat(device.receiveUntil("to staff")).containsExactly("to log", "to staff");
        }
        for (String topic : List.of("amq.default", "amq.queue.pay_5Flog", "amq.exchange.orders")) {
            assertThatThrownBy(() -> fetchFirst(bob, topic))
                    .isInstanceOf(TopicAuthorizationException.class);
            call(bob, 403, "GET", "/messages?topic=" + topic, "");
        }
        call(bob, 403, "GET", "/queues/pay%25roll/messages", "");
        assertThat(call(bob, 200, "GET", "/messages?topic=amq.default/%2B", ""))
                .contains("to staff")
                .doesNotContain("to pay");
        assertThat(fetchFirst(bob, "amq.queue.log")).isEqualTo("to log");
    }

    @ParameterizedTest
    @CsvSource({
        "wes, queue wages, amq.default, wages, amq.default/staff",
        "wil, queue wage_log, amq.queue.wage_5Flog, key, amq.queue.log",
        "wim, exchange amq.default, amq.default, staff, amq.exchange.sales/new",
        "win, exchange amq.default, amq.queue.log, key, amq.direct/new",
        "wit, exchange sales, amq.exchange.sales, new, amq.default/wages",
        "wix, exchange brief, amq.transient, brief, amq.transient/other",
        "wiz, exchange amq.direct, amq.direct, new, amq.fanout/new"
    })
    void aDeniedQueueOrExchangeIsNotWrittenThroughItsTopic(
            String name, String denied, String topic, String key, String open) throws Exception {
        Account user = new Account(name, "default").create(broker, "operator");
        command(0, "acl add --deny --user " + name + " --operation write --resource " + denied);
        String address = topic + "/" + key;
        String message = "{'topic': '%s', 'value': 'text'}";
        call(user, 403, "POST", "/messages", message.formatted(address));
        call(user, 200, "POST", "/messages", message.formatted(open));
        assertThat(
                        call(
                                user,
                                200,
                                "GET",
                                "/rules/check?user="
                                        + name
                                        + "&operation=write&resource=topic&name="
                                        + address,
                                ""))
                .contains("can reach a denied queue or exchange");

        String copy =
                "{'name': 'w', 'plugin': 'connector-copy', 'topics': ['in'],"
                        + " 'settings': {'output.topic': '%s'}}";
        for (String whole : List.of(topic, "mqtt")) {
            call(user, 403, "POST", "/connectors/validate", copy.formatted(whole));
        }
        call(user, 200, "POST", "/connectors/validate", copy.formatted("out"));

        try (Connection writer = user.amqp(broker)) {
            Map<String, Object> toDenied = relayTo("amq.topic", sharedKey(address));
            assertThatThrownBy(
                            () ->
                                    writer.createChannel()
                                            .queueDeclare("", false, true, true, toDenied))
                    .hasStackTraceContaining("is denied to write the queue or exchange");
            writer.createChannel()
                    .queueDeclare("", false, true, true, relayTo("amq.topic", sharedKey(open)));
        }
    }

    private static String sharedKey(String address) {
        return address.replace(".", "%2E").replace('/', '.');
    }

    @Test
    void aDeniedQueueIsNotCopiedWithAConnector() throws Exception {
        Account una = new Account("una", "default").create(broker, "operator");
        command(0, "acl add --deny --user una --resource queue --operation read wages");
        String copy =
                "{'name': 'q', 'plugin': 'connector-copy', 'topics': ['%s'],"
                        + " 'settings': {'output.topic': 'out'}}";
        for (String topic : List.of("amq.default", "amq.queue.wages", "amq.d*", "a*", "*")) {
            call(una, 403, "POST", "/connectors", copy.formatted(topic));
        }
        call(una, 200, "POST", "/connectors/validate", copy.formatted("amq.exchange.*"));
    }

    @Test
    void aDeniedUserCannotCopyTheTopicWithAConnector() throws Exception {
        Account eve = new Account("eve", "default").create(broker, "operator");
        command(0, "acl add --deny --user eve --operation read wages");
        command(0, "acl add --deny --user eve --operation read staff/secret");
        String copy =
                "{'name': 'c', 'plugin': 'connector-copy', 'topics': ['%s'],"
                        + " 'settings': {'output.topic': 'out'}}";
        for (String topic : List.of("wages", "staff", "st*", "amq.default", "rocketmq.dlq.g")) {
            call(eve, 403, "POST", "/connectors", copy.formatted(topic));
            call(eve, 403, "POST", "/connectors/try", copy.formatted(topic));
        }
        call(eve, 200, "POST", "/connectors", copy.formatted("staffroom"));
        call(eve, 403, "PATCH", "/connectors/c", "{'topics': ['staff']}");
        call(eve, 200, "DELETE", "/connectors/c", "");
    }

    @ParameterizedTest
    @CsvSource({"max, mqtt, 403", "mia, /home/door, 403", "mo, $SYS/#, 200"})
    void aConnectorOfTheCatchAllTopicNeedsEveryAddressThatItCanHold(
            String name, String denied, int status) throws Exception {
        Account user = new Account(name, "default").create(broker, "operator");
        command(0, "acl add --deny --user " + name + " --operation read " + denied);
        String copy =
                "{'name': 'm', 'plugin': 'connector-copy', 'topics': ['%s'], 'paused': true,"
                        + " 'settings': {'output.topic': 'out'}}";
        call(user, status, "POST", "/connectors", copy.formatted("mqtt"));
        if (status == 200) {
            call(user, 200, "DELETE", "/connectors/m", "");
        } else {
            call(user, status, "POST", "/connectors", copy.formatted("mq*"));
        }
    }

    /** Has the group "team" give up on a message of "news", and then on one of "payroll". */
    @SuppressWarnings("deprecation") // the producer is the way to the client API
    private void deadLetter(Account boss) throws Exception {
        try (RocketClients clients = boss.rocketMq(broker)) {
            var producer = clients.producer();
            var api = producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
            String address = "127.0.0.1:" + broker.port("rocketmq");
            for (String topic : List.of("news", "payroll")) {
                command(0, "topic create " + topic + " --partitions 1 --tenant " + boss.tenant());
                var message = RocketClients.message(topic, "text of " + topic);
                message.setKeys("key");
                String id = producer.send(message).getOffsetMsgId();
                MessageExt stored = producer.viewMessage(topic, id);
                api.consumerSendMessageBack(
                        address, stored.getBrokerName(), stored, "team", -1, 30_000, 0);
            }
        }
    }

    private static String body(RemotingCommand response) {
        return response.getBody() == null ? "" : new String(response.getBody(), UTF_8);
    }

    @Test
    void aRocketMqGroupKeepsTheDeadLettersOfADeniedTopicForOtherMembers() throws Exception {
        Account boss = tenant("crew");
        Account bob = new Account("bob@crew", "crew").create(broker, "operator");
        command(0, "acl add --deny --tenant crew --user bob@crew --operation read payroll");
        deadLetter(boss);
        String fields =
                "consumerGroup=team topic=%DLQ%team queueId=0 maxMsgNums=9 initMode=0 sysFlag=4"
                        + " invisibleTime=600000 subscription=* commitOffset=0 subVersion=0"
                        + " pollTime=30000 suspendTimeoutMillis=0 key=key maxNum=9 beginTimestamp=0"
                        + " endTimestamp="
                        + Long.MAX_VALUE
                        + " queueOffset=";
        try (var reader = new WireClient(broker.port("rocketmq"));
                var other = new WireClient(broker.port("rocketmq"))) {
            for (int code :
                    List.of(
                            RequestCode.PULL_MESSAGE,
                            RequestCode.POP_MESSAGE,
                            RequestCode.QUERY_MESSAGE)) {
                assertThat(body(reader.call(bob.signed(code, fields + 0, ""))))
                        .contains("text of news")
                        .doesNotContain("text of payroll");
            }
            for (int code : List.of(RequestCode.PULL_MESSAGE, RequestCode.POP_MESSAGE)) {
                assertThat(reader.call(bob.signed(code, fields + 1, "")).getCode())
                        .isEqualTo(ResponseCode.NO_PERMISSION);
                assertThat(body(other.call(boss.signed(code, fields + 1, ""))))
                        .contains("text of payroll");
            }
            byte[] letter =
                    other.call(boss.signed(RequestCode.PULL_MESSAGE, fields + 1, "")).getBody();
            long position = MessageDecoder.decode(ByteBuffer.wrap(letter)).getCommitLogOffset();
            String lookup =
                    "topic=%DLQ%team originTopic=%DLQ%team group=own delayLevel=-1 offset="
                            + position;
            for (int code :
                    List.of(RequestCode.VIEW_MESSAGE_BY_ID, RequestCode.CONSUMER_SEND_MSG_BACK)) {
                assertThat(reader.call(bob.signed(code, lookup, "")).getCode())
                        .isEqualTo(ResponseCode.NO_PERMISSION);
            }
        }
        try (RawClient client = bob.grpc(broker)) {
            assertThat(client.pullStatus("team", "%DLQ%team", 0)).isEqualTo(Code.OK);
            assertThat(client.pullStatus("team", "%DLQ%team", 1)).isEqualTo(Code.FORBIDDEN);
        }
    }

    @Test
    void otherProtocolsNeedARuleThatNamesTheTopicOfARocketMqGroup() throws Exception {
        Account boss = tenant("band");
        Account bob = new Account("bob@band", "band").create(broker, "operator");
        command(0, "acl add --deny --tenant band --user bob@band --operation read payroll");
        String topic = "rocketmq.dlq.team";
        try (Connection reader = bob.amqp(broker)) {
            deadLetter(boss);
            assertThatThrownBy(() -> fetchFirst(bob, topic))
                    .isInstanceOf(TopicAuthorizationException.class);
            call(bob, 403, "GET", "/messages?topic=" + topic, "");
            Channel channel = reader.createChannel();
            channel.queueDeclare("tap", true, false, false, Map.of());
            String key = "rocketmq%2Edlq%2Eteam.#";
            assertThatThrownBy(() -> channel.queueBind("tap", "amq.topic", key))
                    .cause()
                    .hasMessageContaining("reply-code=403");

            command(0, "acl add --tenant band --user bob@band --operation read " + topic);
            assertThat(fetchFirst(bob, topic)).isEqualTo("text of news");
            reader.createChannel().queueBind("tap", "amq.topic", key);
        }
    }

    @Test
    void aDeniedTopicIsNotWrittenThroughCopiesOrDeadLetters() throws Exception {
        Account boss = tenant("forge");
        Account eve = new Account("eve@forge", "forge").create(broker, "operator");
        command(0, "acl add --deny --tenant forge --user eve@forge --operation write secret");
        try (Connection owner = boss.amqp(broker);
                Connection writer = eve.amqp(broker)) {
            Channel channel = owner.createChannel();
            channel.queueDeclare("all", true, false, false, Map.of());
            channel.queueBind("all", "amq.topic", "#");
            channel.exchangeBind("amq.topic", "amq.fanout", "");
            for (String exchange : List.of("amq.topic", "amq.fanout")) {
                assertThatThrownBy(
                                () ->
                                        publish(
                                                writer.createChannel(),
                                                exchange,
                                                "secret.a",
                                                "denied"))
                        .hasMessageContaining("may not write to secret/a");
                publish(writer.createChannel(), exchange, "orders.a", "allowed");
            }
            Channel copying = writer.createChannel();
            copying.confirmSelect();
            channel.queueBind("all", "amq.topic", "secret.#");
            copying.basicPublish(
                    "amq.topic",
                    "orders.a",
                    new AMQP.BasicProperties.Builder()
                            .headers(Map.of("CC", List.of("secret.b")))
                            .build(),
                    new byte[1]);
            assertThatThrownBy(() -> copying.waitForConfirmsOrDie(60_000))
                    .hasMessageContaining("may not write to secret/b");
            assertThatThrownBy(
                            () ->
                                    writer.createChannel()
                                            .queueDeclare(
                                                    "letters",
                                                    true,
                                                    false,
                                                    false,
                                                    relayTo("amq.topic", "secret.a")))
                    .hasStackTraceContaining("is denied to write secret/a");
            assertThat(drain(channel, "all")).containsExactly("allowed", "allowed");

            var received = new CopyOnWriteArrayList<String>();
            var _ = consume(owner, "all", true, received);
            Channel own = writer.createChannel();
            own.exchangeDeclare("inbox", "fanout");
            for (String exchange : List.of("amq.topic", "amq.fanout")) {
                Map<String, Object> relay =
                        Map.of("x-message-ttl", 0, "x-dead-letter-exchange", exchange);
                own.queueDeclare("to " + exchange, true, false, false, relay);
                own.queueBind("to " + exchange, "inbox", "");
            }
            publish(own, "inbox", "secret.a", "denied");
            publish(own, "inbox", "orders.a", "letter");
            Await.until("both dead letters", () -> received.size() >= 2);
            assertThat(received).containsExactly("letter", "letter");
        }
    }
}
