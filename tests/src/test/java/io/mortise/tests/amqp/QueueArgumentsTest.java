// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** What the arguments of queue.declare make a queue do. */
class QueueArgumentsTest {
    private static AmqpBroker broker;

    private Connection connection;
    private Channel channel;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void connect() throws Exception {
        connection = broker.connect();
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterEach
    void disconnect() throws Exception {
        connection.close();
    }

    private String declare(Map<String, Object> arguments) throws IOException {
        return channel.queueDeclare("", false, true, false, arguments).getQueue();
    }

    private void publish(String queue, String... bodies) throws Exception {
        for (String body : bodies) {
            channel.basicPublish("", queue, null, body.getBytes(UTF_8));
        }
        channel.waitForConfirms(10_000);
    }

    private List<String> take(String queue) throws IOException {
        List<String> taken = new ArrayList<>();
        GetResponse next = channel.basicGet(queue, true);
        while (next != null) {
            taken.add(new String(next.getBody(), UTF_8));
            next = channel.basicGet(queue, true);
        }
        return taken;
    }

    private interface Condition {
        boolean holds() throws Exception;
    }

    private static void await(Condition condition) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!condition.holds()) {
            assertThat(System.nanoTime()).as("still not").isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    @Test
    void whatWaitsForTooLongIsGone() throws Exception {
        String queue = declare(Map.of("x-message-ttl", 100));
        publish(queue, "a", "b");
        await(() -> channel.messageCount(queue) == 0);
        assertThat(take(queue)).isEmpty();
    }

    @Test
    void aMessageMayLiveForLessThanItsQueueSays() throws Exception {
        String queue = declare(Map.of("x-message-ttl", 600_000));
        BasicProperties brief = new BasicProperties.Builder().expiration("50").build();
        channel.basicPublish("", queue, brief, "a".getBytes(UTF_8));
        publish(queue, "b");
        await(() -> channel.messageCount(queue) == 1);
        assertThat(take(queue)).containsExactly("b");
    }

    @Test
    void aFullQueueDropsItsOldestMessages() throws Exception {
        String queue = declare(Map.of("x-max-length", 2));
        publish(queue, "a", "b", "c", "d");
        await(() -> channel.messageCount(queue) == 2);
        assertThat(take(queue)).containsExactly("c", "d");
        String small = declare(Map.of("x-max-length-bytes", 5));
        publish(small, "aa", "bb", "cc");
        await(() -> channel.messageCount(small) == 2);
        assertThat(take(small)).containsExactly("bb", "cc");
    }

    @Test
    void howRabbitMqWouldKeepItIsNoMatter() throws Exception {
        Map<String, Object> arguments =
                Map.of(
                        "x-queue-mode", "lazy",
                        "x-queue-version", 2,
                        "x-queue-leader-locator", "balanced",
                        "x-max-in-memory-length", 1,
                        "x-max-in-memory-bytes", 1);
        String queue = declare(arguments);
        publish(queue, "a", "b");
        assertThat(take(queue)).containsExactly("a", "b");
        Map<String, Object> quorum =
                Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 3);
        assertThat(channel.queueDeclare("of three", true, false, false, quorum).getQueue())
                .isEqualTo("of three");
    }

    @Test
    void aFullQueueThatRefusesIsNoticedByItsPublishers() throws Exception {
        String other = declare(Map.of());
        String queue = declare(Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        channel.queueBind(queue, "amq.fanout", "");
        channel.queueBind(other, "amq.fanout", "");
        assertThat(confirmed("a")).isTrue();
        await(() -> channel.messageCount(queue) == 1);
        assertThat(confirmed("b")).as("a full queue").isFalse();
        assertThat(take(queue)).containsExactly("a");
        await(() -> confirmed("c"));
        assertThat(take(queue)).containsExactly("c");
        assertThat(take(other))
                .as("other queues get what one refuses")
                .containsExactly("a", "b", "c");
    }

    private boolean confirmed(String body) throws Exception {
        channel.basicPublish("amq.fanout", "", null, body.getBytes(UTF_8));
        return channel.waitForConfirms(10_000);
    }

    @Test
    void aFullQueueThatRefusesFailsTransactions() throws Exception {
        String queue = declare(Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        publish(queue, "a");
        Channel transaction = fresh();
        transaction.txSelect();
        transaction.basicPublish("", queue, null, "b".getBytes(UTF_8));
        assertThatThrownBy(transaction::txCommit)
                .rootCause()
                .hasMessageContaining("PRECONDITION_FAILED - partial tx completion");
        assertThat(take(queue)).containsExactly("a");
    }

    @Test
    void aFailedCommitAcknowledgesNothing() throws Exception {
        String source = declare(Map.of());
        String target = declare(Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        publish(source, "moved");
        publish(target, "a");
        Channel transaction = fresh();
        transaction.txSelect();
        GetResponse taken = transaction.basicGet(source, false);
        transaction.basicPublish("", target, null, taken.getBody());
        transaction.basicAck(taken.getEnvelope().getDeliveryTag(), false);

        assertThatThrownBy(transaction::txCommit)
                .rootCause()
                .hasMessageContaining("partial tx completion");

        await(() -> channel.messageCount(source) == 1);
        assertThat(take(source)).containsExactly("moved");
    }

    @Test
    void urgentMessagesGoFirst() throws Exception {
        inOrder(declare(Map.of("x-max-priority", 5)), "5", "9", "3", "3", "0", "none");
        Map<String, Object> quorum = Map.of("x-queue-type", "quorum");
        inOrder(
                channel.queueDeclare("urgent", true, false, false, quorum).getQueue(),
                "9",
                "5",
                "none",
                "3",
                "3",
                "0");
    }

    private void inOrder(String queue, String... expected) throws Exception {
        for (int priority : new int[] {0, 3, 5, 9, 3}) {
            BasicProperties properties = new BasicProperties.Builder().priority(priority).build();
            channel.basicPublish("", queue, properties, ("" + priority).getBytes(UTF_8));
        }
        publish(queue, "none");
        assertThat(take(queue)).containsExactly(expected);
    }

    @Test
    void whoDoesNotAcknowledgeInTimeLosesTheChannel() throws Exception {
        String queue = declare(Map.of("x-consumer-timeout", 200));
        publish(queue, "a");
        Channel late = connection.createChannel();
        BlockingQueue<ShutdownSignalException> ends = new LinkedBlockingQueue<>();
        late.addShutdownListener(ends::add);
        late.basicConsume(queue, false, (_, _) -> {}, _ -> {});
        ShutdownSignalException end = ends.poll(20, TimeUnit.SECONDS);
        assertThat(end)
                .hasMessageContaining("reply-code=406")
                .hasMessageContaining(
                        "delivery acknowledgement on channel 2 timed out. Timeout value used: 200"
                                + " ms");
        assertThat(take(queue)).containsExactly("a");
    }

    @Test
    void aConsumerMayAskForATimeOfItsOwn() throws Exception {
        String queue = declare(Map.of());
        publish(queue, "a");
        Channel late = connection.createChannel();
        BlockingQueue<ShutdownSignalException> ends = new LinkedBlockingQueue<>();
        late.addShutdownListener(ends::add);
        late.basicConsume(queue, false, Map.of("x-consumer-timeout", 100), (_, _) -> {}, _ -> {});
        assertThat(ends.poll(20, TimeUnit.SECONDS))
                .hasMessageContaining("Timeout value used: 100 ms");
        assertThat(take(queue)).containsExactly("a");
    }

    @Test
    void wrongValuesAreRefusedInRabbitMqsWords() {
        refused("x-message-ttl", -1, ": {value_negative,-1}");
        refused("x-message-ttl", "5", ": \"expected integer, got longstr\"");
        refused("x-expires", 0, ": {value_zero,0}");
        refused("x-expires", 315_360_000_001L, ": {value_too_large,315360000001}");
        refused("x-max-length", -5, ": {value_negative,-5}");
        refused("x-max-priority", 256, ": {max_value_exceeded,256}");
        refused("x-overflow", "drop", ": invalid_overflow");
        refused("x-single-active-consumer", 1, ": {unacceptable_type,signedint}");
        refused("x-dead-letter-routing-key", "k", ": routing_key_but_no_dlx_defined");
        refused("x-queue-type", "odd", ": \"unsupported queue type 'odd'\"");
        refused("x-delayed-retry-min", 3, " of queue type rabbit_classic_queue");
        refused("x-delivery-limit", 3, " of queue type rabbit_classic_queue");
        assertThatThrownBy(() -> fresh().queueDeclare("q", true, false, false, wrongExchange()))
                .hasRootCauseMessage(
                        closed("invalid type 'signedint' for arg 'x-dead-letter-exchange' in"));
        assertThatThrownBy(
                        () ->
                                fresh().queueDeclare(
                                                "q",
                                                true,
                                                false,
                                                false,
                                                Map.of(
                                                        "x-queue-type",
                                                        "quorum",
                                                        "x-max-priority",
                                                        3)))
                .rootCause()
                .hasMessageContaining(
                        "invalid arg 'x-max-priority' for queue 'q' in vhost '/' of queue type"
                                + " rabbit_quorum_queue");
    }

    private static Map<String, Object> wrongExchange() {
        return Map.of("x-dead-letter-exchange", 1);
    }

    private static String closed(String text) {
        return "channel error; protocol method: #method<channel.close>(reply-code=406,"
                + " reply-text=PRECONDITION_FAILED - "
                + text
                + " queue 'q' in vhost '/', class-id=50, method-id=10)";
    }

    private Channel fresh() throws IOException {
        return connection.createChannel();
    }

    private void refused(String argument, Object value, String why) {
        assertThatThrownBy(
                        () ->
                                fresh().queueDeclare(
                                                "q", false, false, false, Map.of(argument, value)))
                .rootCause()
                .hasMessageContaining("reply-code=406")
                .hasMessageContaining(
                        "invalid arg '" + argument + "' for queue 'q' in vhost '/'" + why);
    }

    @Test
    void aQueueIsDeclaredTheSameOrNotAtAll() throws Exception {
        String queue = declare(Map.of("x-message-ttl", 60_000));
        channel.queueDeclare(queue, false, true, false, Map.of("x-message-ttl", 60_000L));
        assertThatThrownBy(
                        () ->
                                fresh().queueDeclare(
                                                queue,
                                                false,
                                                true,
                                                false,
                                                Map.of("x-message-ttl", 5)))
                .rootCause()
                .hasMessageContaining(
                        "inequivalent arg 'x-message-ttl' for queue '"
                                + queue
                                + "' in vhost '/': received the value '5' of type 'signedint' but"
                                + " current is the value '60000' of type 'signedint'");
        assertThatThrownBy(() -> fresh().queueDeclare(queue, false, true, false, Map.of()))
                .rootCause()
                .hasMessageContaining("received none but current is the value '60000'");
    }
}
