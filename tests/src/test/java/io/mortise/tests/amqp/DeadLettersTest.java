// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.tests.cluster.SingleNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Where messages go that nobody acknowledged, and what they tell of it. */
class DeadLettersTest {
    private static AmqpBroker broker;

    private Connection connection;
    private Channel channel;
    private String dead;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** A queue for dead letters, behind the exchange {@code dlx}. */
    @BeforeEach
    void connect() throws Exception {
        connection = broker.connect();
        channel = connection.createChannel();
        channel.confirmSelect();
        channel.exchangeDeclare("dlx", "direct", false, true, null);
        dead = channel.queueDeclare().getQueue();
        channel.queueBind(dead, "dlx", "dead");
    }

    @AfterEach
    void disconnect() throws Exception {
        connection.close();
    }

    /** A queue whose dead letters go to {@code dlx} as {@code dead}. */
    private String declare(Map<String, Object> arguments) throws IOException {
        Map<String, Object> all = new HashMap<>(arguments);
        all.putIfAbsent("x-dead-letter-exchange", "dlx");
        all.putIfAbsent("x-dead-letter-routing-key", "dead");
        return channel.queueDeclare("", false, true, false, all).getQueue();
    }

    @Test
    void theHeaderForDeadlinesOfOtherProtocolsExpiresNoDeadLetter() throws Exception {
        String queue = declare(Map.of());
        channel.basicPublish(
                "",
                queue,
                new BasicProperties.Builder().headers(Map.of("__mortise.expires", "1")).build(),
                new byte[1]);
        channel.waitForConfirmsOrDie();

        channel.basicReject(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);

        var letters = new LinkedBlockingQueue<BasicProperties>();
        channel.basicConsume(dead, true, (_, it) -> letters.add(it.getProperties()), _ -> {});
        assertThat(letters.poll(1, TimeUnit.MINUTES))
                .extracting(it -> it.getHeaders().get("__mortise.expires"))
                .hasToString("1");
    }

    private void publish(String queue, BasicProperties properties, String... bodies)
            throws Exception {
        for (String body : bodies) {
            channel.basicPublish("", queue, properties, body.getBytes(UTF_8));
        }
        channel.waitForConfirms(10_000);
    }

    private void reject(String queue) throws Exception {
        channel.basicReject(next(queue).getEnvelope().getDeliveryTag(), false);
    }

    /** The next message, which may be on its way. */
    private GetResponse next(String queue) throws Exception {
        return next(channel, queue);
    }

    private static GetResponse next(Channel channel, String queue) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        GetResponse got = channel.basicGet(queue, false);
        while (got == null) {
            assertThat(System.nanoTime()).as("nothing in %s", queue).isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(5);
            got = channel.basicGet(queue, false);
        }
        return got;
    }

    private static String text(GetResponse message) {
        return new String(message.getBody(), UTF_8);
    }

    private static String header(GetResponse message, String name) {
        return String.valueOf(message.getProps().getHeaders().get(name));
    }

    private static List<Map<?, ?>> deaths(GetResponse message) {
        List<Map<?, ?>> deaths = new ArrayList<>();
        for (Object death : (List<?>) message.getProps().getHeaders().get("x-death")) {
            deaths.add((Map<?, ?>) death);
        }
        return deaths;
    }

    @Test
    void aRejectedMessageSaysWhereItWas() throws Exception {
        String queue = declare(Map.of());
        BasicProperties sent =
                new BasicProperties.Builder()
                        .expiration("600000")
                        .contentType("text/plain")
                        .headers(Map.of("own", "h"))
                        .build();
        publish(queue, sent, "a");
        reject(queue);
        GetResponse letter = next(dead);
        assertThat(text(letter)).isEqualTo("a");
        assertThat(letter.getEnvelope().getExchange()).isEqualTo("dlx");
        assertThat(letter.getEnvelope().getRoutingKey()).isEqualTo("dead");
        assertThat(letter.getProps().getContentType()).isEqualTo("text/plain");
        assertThat(letter.getProps().getExpiration()).isNull();
        assertThat(header(letter, "own")).isEqualTo("h");
        assertThat(header(letter, "x-first-death-queue")).isEqualTo(queue);
        assertThat(header(letter, "x-last-death-reason")).isEqualTo("rejected");
        Map<?, ?> death = deaths(letter).getFirst();
        assertThat(death.get("queue")).hasToString(queue);
        assertThat(death.get("reason")).hasToString("rejected");
        assertThat(death.get("count")).isEqualTo(1L);
        assertThat(death.get("exchange")).hasToString("");
        assertThat(death.get("routing-keys")).hasToString("[" + queue + "]");
        assertThat(death.get("original-expiration")).hasToString("600000");
        assertThat(death.get("time")).isInstanceOf(java.util.Date.class);
    }

    @Test
    void whatExpiresOrOverflowsOrComesBackTooOftenIsDeadToo() throws Exception {
        String brief = declare(Map.of("x-message-ttl", 20));
        publish(brief, null, "late");
        assertThat(deaths(next(dead)).getFirst().get("reason")).hasToString("expired");
        String small = declare(Map.of("x-max-length", 1));
        publish(small, null, "first", "second");
        GetResponse first = next(dead);
        assertThat(text(first)).isEqualTo("first");
        assertThat(deaths(first).getFirst().get("reason")).hasToString("maxlen");
        Map<String, Object> quorum =
                Map.of(
                        "x-queue-type",
                        "quorum",
                        "x-delivery-limit",
                        1,
                        "x-dead-letter-exchange",
                        "dlx",
                        "x-dead-letter-routing-key",
                        "dead");
        channel.queueDeclare("returns", true, false, false, quorum);
        publish("returns", null, "again");
        for (int i = 0; i < 2; i++) {
            channel.basicNack(next("returns").getEnvelope().getDeliveryTag(), false, true);
        }
        assertThat(deaths(next(dead)).getFirst().get("reason")).hasToString("delivery_limit");
    }

    @Test
    void whatAFullQueueRefusesMayBeDead() throws Exception {
        String queue = declare(Map.of("x-max-length", 1, "x-overflow", "reject-publish-dlx"));
        publish(queue, null, "a");
        await(queue, 1);
        channel.basicPublish("", queue, null, "b".getBytes(UTF_8));
        assertThat(channel.waitForConfirms(10_000)).isFalse();
        GetResponse letter = next(dead);
        assertThat(text(letter)).isEqualTo("b");
        assertThat(deaths(letter).getFirst().get("reason")).hasToString("maxlen");
        assertThat(channel.messageCount(queue)).isEqualTo(1);
    }

    private void await(String queue, int messages) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (channel.messageCount(queue) != messages) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    @Test
    void withoutAKeyOfItsOwnItGoesByThoseItCameBy() throws Exception {
        channel.exchangeDeclare("keys", "direct", false, true, null);
        String copies = channel.queueDeclare().getQueue();
        channel.queueBind(copies, "keys", "copy");
        channel.queueBind(copies, "keys", "secret");
        Map<String, Object> arguments = Map.of("x-dead-letter-exchange", "keys");
        String queue = channel.queueDeclare("", false, true, false, arguments).getQueue();
        for (String header : List.of("CC", "BCC")) {
            String key = header.equals("CC") ? "copy" : "secret";
            BasicProperties sent =
                    new BasicProperties.Builder().headers(Map.of(header, List.of(key))).build();
            publish(queue, sent, header);
            reject(queue);
            GetResponse letter = next(copies);
            assertThat(text(letter)).isEqualTo(header);
            assertThat(letter.getEnvelope().getRoutingKey()).isEqualTo(queue);
            assertThat(letter.getProps().getHeaders().containsKey("BCC")).isFalse();
            assertThat(deaths(letter).getFirst().get("routing-keys"))
                    .hasToString(header.equals("CC") ? "[" + queue + ", copy]" : "[" + queue + "]");
        }
    }

    @Test
    void deathsAreCountedAndOnlyRejectingGoesOnForEver() throws Exception {
        Map<String, Object> toItself = Map.of("x-dead-letter-exchange", "", "x-max-length", 1);
        String queue = channel.queueDeclare("", false, true, false, toItself).getQueue();
        publish(queue, null, "a");
        reject(queue);
        reject(queue);
        GetResponse third = next(queue);
        assertThat(deaths(third)).hasSize(1);
        assertThat(deaths(third).getFirst().get("count")).isEqualTo(2L);
        channel.basicAck(third.getEnvelope().getDeliveryTag(), false);
        publish(queue, null, "b", "c");
        await(queue, 1);
        assertThat(text(next(queue))).as("b went round by itself").isEqualTo("c");
        TimeUnit.MILLISECONDS.sleep(100);
        assertThat(channel.messageCount(queue)).isZero();
    }

    @Test
    void withoutItsExchangeItIsDropped() throws Exception {
        String queue = declare(Map.of("x-dead-letter-exchange", "nowhere"));
        publish(queue, null, "a");
        reject(queue);
        publish(queue, null, "b");
        assertThat(text(next(queue))).isEqualTo("b");
        String other = declare(Map.of());
        publish(other, null, "c");
        reject(other);
        assertThat(text(next(dead))).isEqualTo("c");
    }

    @Test
    void itMayWaitForItsExchange() throws Exception {
        Map<String, Object> patient =
                Map.of(
                        "x-queue-type",
                        "quorum",
                        "x-overflow",
                        "reject-publish",
                        "x-dead-letter-strategy",
                        "at-least-once",
                        "x-dead-letter-exchange",
                        "to come");
        channel.queueDeclare("patient", true, false, false, patient);
        publish("patient", null, "a");
        reject("patient");
        TimeUnit.MILLISECONDS.sleep(100); // it has been tried
        channel.exchangeDeclare("to come", "fanout", false, true, null);
        channel.queueBind(dead, "to come", "");
        assertThat(text(next(dead))).isEqualTo("a");
    }

    /** As in RabbitMQ, whose queues pass them on before they answer. */
    @Test
    void theClientsNextCallFindsIt() throws Exception {
        String queue = declare(Map.of());
        String small = declare(Map.of("x-max-length", 1));
        String full = declare(Map.of("x-max-length", 1, "x-overflow", "reject-publish-dlx"));
        publish(small, null, "first");
        publish(full, null, "first");
        for (int i = 0; i < 20; i++) {
            publish(queue, null, "a");
            channel.basicReject(
                    channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
            assertThat(text(channel.basicGet(dead, true))).isEqualTo("a");
            publish(small, null, "b" + i);
            assertThat(channel.messageCount(dead)).isEqualTo(1);
            assertThat(channel.basicGet(dead, true)).isNotNull();
            publish(full, null, "c");
            assertThat(text(channel.basicGet(dead, true))).isEqualTo("c");
        }
    }

    /** Until there is room where it is to go, it is counted where it is from. */
    @Test
    void itWaitsForAFullQueueAndHoldsUpNobody() throws Exception {
        String target =
                channel.queueDeclare(
                                "",
                                false,
                                true,
                                false,
                                Map.of("x-max-length", 1, "x-overflow", "reject-publish"))
                        .getQueue();
        Map<String, Object> arguments =
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", target);
        String queue = declare(arguments);
        publish(target, null, "before");
        publish(queue, null, "a");
        reject(queue);
        assertThat(channel.messageCount(queue)).isZero();
        assertThat(channel.messageCount(target)).isEqualTo(1);
        try (ManagementClient api = new ManagementClient(broker)) {
            assertThat(api.get("queues/%2F/" + queue).path("messages").asInt()).isEqualTo(1);
            assertThat(api.get("queues/%2F/" + queue).path("messages_dlx").asInt()).isEqualTo(1);
        }
        assertThat(text(channel.basicGet(target, true))).isEqualTo("before");
        assertThat(text(next(target))).isEqualTo("a");
    }

    /** Rejecting and deleting is what applications do at their end. */
    @Test
    void itOutlivesItsQueue() throws Exception {
        String queue = declare(Map.of());
        publish(queue, null, "a");
        reject(queue);
        channel.queueDelete(queue);
        assertThat(text(next(dead))).isEqualTo("a");
    }

    /**
     * Messages that die one after the other from half a second on, with {@code letters} for them.
     */
    private static void leaveBehind(AmqpBroker broker, int count) throws Exception {
        try (Connection client = broker.connect()) {
            Channel its = client.createChannel();
            its.confirmSelect();
            its.exchangeDeclare("later", "fanout", true);
            its.queueDeclare("letters", true, false, false, null);
            its.queueBind("letters", "later", "");
            its.queueDeclare(
                    "waiting", true, false, false, Map.of("x-dead-letter-exchange", "later"));
            for (int i = 0; i < count; i++) {
                String expiration = Integer.toString(500 + i);
                BasicProperties brief =
                        new BasicProperties.Builder().expiration(expiration).build();
                its.basicPublish("", "waiting", brief, new byte[] {(byte) i});
            }
            its.waitForConfirmsOrDie(10_000);
        }
    }

    private static void findAll(AmqpBroker broker, int count) throws Exception {
        try (Connection client = broker.connect()) {
            Channel its = client.createChannel();
            Set<Byte> found = new HashSet<>();
            while (found.size() < count) {
                GetResponse letter = next(its, "letters");
                assertThat(header(letter, "x-first-death-queue")).isEqualTo("waiting");
                found.add(letter.getBody()[0]);
            }
            assertThat(its.messageCount("waiting")).isZero();
        }
    }

    @Test
    void nobodyNeedsToBeConnected(@TempDir Path data) throws Exception {
        try (AmqpBroker first = AmqpBroker.start(data)) {
            leaveBehind(first, 100);
        }
        try (AmqpBroker second = AmqpBroker.start(data)) {
            TimeUnit.MILLISECONDS.sleep(700);
            findAll(second, 100);
        }
    }

    @Test
    @SingleNode("A passive node reopens its port a moment after the plugin has started")
    void itGoesOnWhenThePluginIsStartedAgain(@TempDir Path data) throws Exception {
        try (AmqpBroker own = AmqpBroker.start(data)) {
            leaveBehind(own, 100);
            TimeUnit.MILLISECONDS.sleep(550); // some are moved on, some are not
            own.broker().plugins().stop("protocol-amqp");
            own.broker().plugins().start("protocol-amqp");
            findAll(own, 100);
        }
    }
}
