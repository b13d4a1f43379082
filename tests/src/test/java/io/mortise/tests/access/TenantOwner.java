// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.access.Message.Publisher;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.tenants.Account;

import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sets up a scenario's tenant, publishes its marked messages, and sees all that it stores. */
final class TenantOwner implements AutoCloseable {
    /** The address of the unmarked message that follows all marked ones. */
    static final String END = "sync/end";

    private final EmbeddedBroker broker;
    private final HttpClient http;
    private final Scenario scenario;
    private final Topology topology;
    private final Account account;
    private final Connection connection;
    private final Channel channel;
    private int markCount;

    TenantOwner(EmbeddedBroker broker, Scenario scenario, HttpClient http, Topology topology)
            throws Exception {
        this.broker = broker;
        this.scenario = scenario;
        this.topology = topology;
        this.http = http;
        if (scenario.isolated()) {
            asOwner(broker, 200, "PUT /tenants/" + scenario.tenant(), "");
        } else {
            put(
                    store(new Account("root", "default"), "'role': 'administrator'"),
                    "/api/vhosts/" + scenario.tenant(),
                    "");
        }
        account =
                store(
                        new Account("boss@" + scenario.tenant(), scenario.tenant()),
                        "'role': 'administrator'");
        for (String topic :
                Stream.concat(Topology.SHARED_TOPICS.stream(), Stream.of("sync", "out")).toList()) {
            call("POST /topics", "{'name': '" + topic + "'}");
        }
        connection = account.amqp(broker, scenario.tenant());
        channel = connection.createChannel();
        channel.confirmSelect();
        declareTopology();
        for (User user : scenario.users()) {
            // With the parity of the seed, two consecutive seeds cover each user both ways.
            if ((scenario.seed() + scenario.users().indexOf(user)) % 2 == 0) {
                createPredecessor(user);
            }
            create(user);
        }
        add(scenario.rules());
    }

    Account account() {
        return account;
    }

    /** Sends a request in the scenario's tenant with the admin token, which no rule binds. */
    JsonNode call(String line, String body) {
        return asOwner(
                broker,
                200,
                line + (line.contains("?") ? "&" : "?") + "tenant=" + scenario.tenant(),
                body);
    }

    void add(List<Rule> rules) {
        call("POST /rules", rules.stream().map(Rule::json).toList().toString());
    }

    /** Creates a policy that supplies the dead letter routing key of a queue. */
    void supplyDeadLetterKey(String queue, String key) throws Exception {
        String definition = "{'dead-letter-routing-key': '%s'}".formatted(key);
        put(
                account,
                "/api/policies/" + scenario.tenant() + "/" + queue,
                "{'pattern': '^%s$', 'apply-to': 'queues', 'definition': %s}"
                        .formatted(queue, definition));
    }

    /** Creates an object with RabbitMQ's management API. */
    private void put(Account user, String path, String body) throws Exception {
        HttpResponse<String> response =
                user.http(http, broker.port("amqp-management"), "PUT", path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    }

    String nextMark() {
        return Message.mark(scenario.seed(), markCount++);
    }

    /**
     * Stores a user with the hash of a generated secret. A scenario has hundreds of logins, which
     * would take most of its time with the hash of a password.
     *
     * @param settings further members of the request, such as the role
     */
    Account store(Account user, String settings) throws NoSuchAlgorithmException {
        asOwner(
                broker,
                200,
                "PUT /users/" + user.name() + "?tenant=" + user.tenant(),
                "{'credential': '%s', 'signingSecret': '%s', %s}"
                        .formatted(credential(user.secret()), user.signingSecret(), settings));
        return user;
    }

    static String credential(String secret) throws NoSuchAlgorithmException {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8));
        return "generated-sha256$" + Base64.getEncoder().encodeToString(hash);
    }

    /** Creates and deletes a user with all rights, none of which the next of its name may get. */
    private void createPredecessor(User user) throws NoSuchAlgorithmException {
        store(user.account(), "'role': 'administrator', 'groups': ['staff', 'guests']");
        add(
                Stream.of("topic", "queue", "exchange", "group")
                        .map(it -> Rule.of("User:" + user.name(), "allow all " + it + " literal *"))
                        .toList());
        delete(user);
    }

    void delete(User user) {
        asOwner(
                broker,
                200,
                "DELETE /users/" + user.name() + "?tenant=" + user.account().tenant(),
                "");
    }

    /** Stores a user with its groups, and lets a visitor enter and manage connectors. */
    void create(User user) throws NoSuchAlgorithmException {
        store(
                user.account(),
                "'groups': " + user.groups().stream().map(it -> "'" + it + "'").toList());
        if (user.isVisitor()) {
            String rule =
                    "{'principal': 'User:"
                            + user.name()
                            + "', 'resource': '%s', 'operation': '%s', 'pattern': '%s'}";
            asOwner(broker, 200, "POST /rules", rule.formatted("connector", "all", "*"));
            if (scenario.isolated()) {
                asOwner(
                        broker,
                        200,
                        "POST /rules",
                        rule.formatted("user", "read", "@" + scenario.tenant()));
            }
        }
    }

    private void declareTopology() throws IOException {
        Topology.Feeds feeds = topology.feeds();
        for (String queue : Topology.QUEUES) {
            channel.queueDeclare(queue, true, false, false, Map.of());
        }
        channel.queueDeclare(Topology.STREAM, true, false, false, Map.of("x-queue-type", "stream"));
        channel.queueDeclare(
                "expiring",
                true,
                false,
                false,
                Map.of(
                        "x-message-ttl",
                        0,
                        "x-dead-letter-exchange",
                        "dlx",
                        "x-dead-letter-routing-key",
                        "dead"));
        channel.exchangeDeclare("orders", "direct", true);
        channel.exchangeDeclare("hr", "topic", true);
        channel.exchangeDeclare("dlx", "direct", true);
        channel.exchangeDeclare("chat", "direct", false);
        for (String fanout : List.of("filing", "mirror", "all", "inbound")) {
            channel.exchangeDeclare(fanout, "fanout", false);
        }
        channel.queueBind("billing", "orders", "new");
        channel.queueBind("staff", "hr", "#");
        channel.queueBind("parked", "dlx", "dead");
        channel.queueBind("lobby", "chat", "hello");
        channel.exchangeBind("filing", "hr", "raise");
        channel.queueBind("archive", "filing", "");
        channel.exchangeBind("mirror", "amq.topic", Names.amqpKey(feeds.mirror()));
        channel.queueBind("mirrored", "mirror", "");
        channel.exchangeBind("amq.topic", "inbound", "");
        channel.exchangeBind("all", "amq.topic", "#");
        channel.queueBind("everything", "all", "");
        channel.queueBind("plant", "amq.topic", Names.amqpKey(feeds.plant()));
        channel.queueBind("audit", "amq.topic", Names.amqpKey(feeds.audit()));
        channel.queueBind("expiring", "amq.topic", Names.amqpKey(feeds.expiring()));
        channel.queueBind(Topology.STREAM, "amq.topic", Names.amqpKey(feeds.stream()));
    }

    /** Puts a marked message at each address, and waits until the broker has made all copies. */
    void publishMarks(Random random) throws Exception {
        publishWithRocketMq();
        for (String address : topology.addresses()) {
            var message =
                    new Message(
                            nextMark(),
                            address,
                            null,
                            random.nextInt(3) == 0 ? Publisher.HTTP : Publisher.AMQP);
            if (message.publisher() == Publisher.HTTP) {
                call(
                        "POST /messages",
                        "{'topic': '%s', 'value': '%s', 'retain': true}"
                                .formatted(address, message.mark()));
            } else {
                publish("amq.topic", Names.amqpKey(address), message.mark());
            }
            topology.routed(message);
        }
        publishAt("", "jobs", "amq.default/jobs");
        publishAt("", "salaries", "amq.default/salaries");
        publishAt("", Topology.STREAM, "amq.queue." + Topology.STREAM);
        publishAt("orders", "new", "amq.exchange.orders/new");
        publishAt("chat", "hello", "amq.transient/chat/hello");
        Message raise = publishAt("hr", "raise", "amq.exchange.hr/raise");
        topology.stored(raise.copyAt("amq.default/archive"));
        awaitStorage();
        publish("", Topology.STREAM, END);
        call("POST /messages", "{'topic': '%1$s', 'value': '%1$s'}".formatted(END));
    }

    void publish(String exchange, String key, String text) throws Exception {
        channel.basicPublish(exchange, key, null, text.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }

    private Message publishAt(String exchange, String key, String address) throws Exception {
        var message = new Message(nextMark(), address, null, Publisher.AMQP);
        publish(exchange, key, message.mark());
        topology.stored(message);
        return message;
    }

    /** Has a RocketMQ group retry a message of each of two topics, and give up on it. */
    private void publishWithRocketMq() throws Exception {
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            for (String topic : List.of("news", "payroll")) {
                var message = new Message(nextMark(), topic, null, Publisher.ROCKETMQ);
                RemotingCommand sent =
                        wire.call(
                                account.signed(
                                        RequestCode.SEND_MESSAGE_V2,
                                        "a=producers e=0 b=" + topic,
                                        message.mark()));
                assertThat(sent.getCode()).as(sent.getRemark()).isZero();
                topology.routed(message);
                long position =
                        MessageDecoder.decodeMessageId(sent.getExtFields().get("msgId"))
                                .getOffset();
                for (int delayLevel : new int[] {1, -1}) {
                    String fields =
                            "originTopic=%s offset=%d group=%s delayLevel=%d"
                                    .formatted(topic, position, Topology.GROUP, delayLevel);
                    RemotingCommand response =
                            wire.call(
                                    account.signed(RequestCode.CONSUMER_SEND_MSG_BACK, fields, ""));
                    assertThat(response.getCode()).as(response.getRemark()).isZero();
                    topology.stored(
                            message.copyAt(
                                    (delayLevel < 0 ? "rocketmq.dlq." : "rocketmq.retry.")
                                            + Topology.GROUP));
                }
            }
        }
    }

    /** Waits for retries and dead letters, and checks that the model knows every stored copy. */
    private void awaitStorage() throws InterruptedException {
        Set<String> expected =
                topology.messages().stream()
                        .map(it -> place(it.mark(), it.address()))
                        .collect(Collectors.toSet());
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!stored(Topology.TOPICS).containsAll(expected) && System.nanoTime() < deadline) {
            Thread.sleep(50);
        }
        assertThat(stored(Topology.TOPICS)).containsExactlyInAnyOrderElementsOf(expected);
    }

    /** Returns the {@link #place} of each marked message in the given topics. */
    Set<String> stored(List<String> topics) {
        Set<String> places = new TreeSet<>();
        for (String topic : topics) {
            for (JsonNode row :
                    call("GET /messages?from=start&limit=10000&topic=" + topic, "")
                            .path("messages")) {
                String key = row.path("key").isTextual() ? row.path("key").asText() : null;
                String address =
                        key == null
                                ? topic
                                : topic.equals(Names.CATCH_ALL) ? key : topic + "/" + key;
                Message.marksIn(row.toString()).forEach(it -> places.add(place(it, address)));
            }
        }
        return places;
    }

    static String place(String mark, String address) {
        return mark + " at " + address;
    }

    @Override
    public void close() {
        connection.abort();
    }
}
