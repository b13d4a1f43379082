// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.TenantId;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Order, automatic deletion, full queues and prefetch, with the results that RabbitMQ gives. */
class QueueSemanticsTest {
    @TempDir static Path data;
    private static AmqpBroker broker;
    private Connection connection;
    private Channel channel;

    @BeforeAll
    static void start() throws Exception {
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
    }

    @AfterEach
    void disconnect() throws IOException {
        connection.close();
    }

    private List<Integer> take(String queue, int count) throws Exception {
        var deliveries = new LinkedBlockingQueue<byte[]>();
        String tag =
                channel.basicConsume(queue, true, (_, it) -> deliveries.add(it.getBody()), _ -> {});
        List<Integer> numbers = new ArrayList<>();
        while (numbers.size() < count) {
            byte[] body = deliveries.poll(30, TimeUnit.SECONDS);
            assertThat(body).as("message %s", numbers.size()).isNotNull();
            numbers.add(Integer.valueOf(new String(body, UTF_8)));
        }
        channel.basicCancel(tag);
        return numbers;
    }

    private void publish(String exchange, String key, int number) throws IOException {
        channel.basicPublish(exchange, key, null, Integer.toString(number).getBytes(UTF_8));
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    @Test
    void aQueueIsFirstInFirstOutAcrossExchangesAndARestart() throws Exception {
        List<String> exchanges = List.of("amq.fanout", "amq.topic", "events");
        channel.exchangeDeclare("events", "topic", true);
        channel.queueDeclare("fifo", true, false, false, null);
        channel.queueBind("fifo", "amq.fanout", "");
        channel.queueBind("fifo", "amq.topic", "order.#");
        channel.queueBind("fifo", "events", "#.paid");
        channel.confirmSelect();
        for (int i = 0; i < 3_000; i++) {
            publish(exchanges.get(i % 3), "order." + i % 7 + ".paid", i);
            if (i == 2_000) {
                channel.waitForConfirmsOrDie();
                disconnect();
                stop();
                start();
                connect();
            }
        }
        assertThat(take("fifo", 3_000)).isEqualTo(numbers(3_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void autoDeleteQueuesAndExchangesCanBeDeclaredAgainAtOnce(boolean durable) throws Exception {
        String name = "reply-" + durable;
        for (int i = 0; i < 60; i++) {
            channel.exchangeDeclare(name, "direct", durable, true, null);
            channel.queueDeclare(name, durable, false, true, null);
            channel.queueBind(name, name, name);
            if (i % 3 == 0) {
                publish(name, name, i);
                assertThat(take(name, 1)).containsExactly(i);
            } else {
                try (Connection other = broker.connect()) {
                    Channel consuming = (i % 3 == 1 ? other : connection).createChannel();
                    consuming.basicConsume(name, true, (_, _) -> {}, _ -> {});
                    consuming.close();
                }
            }
        }
    }

    @Test
    void aFullQueueDoesNotKeepMessagesFromOthers() throws Exception {
        Map<String, Object> limit = Map.of("x-max-length", 2, "x-overflow", "reject-publish");
        channel.queueDeclare("full", true, false, false, limit);
        channel.queueDeclare("roomy", true, false, false, null);
        channel.queueDeclare(
                "source",
                true,
                false,
                false,
                Map.of("x-max-length", 0, "x-dead-letter-exchange", "both"));
        channel.exchangeDeclare("both", "fanout", true);
        channel.queueBind("full", "both", "");
        channel.queueBind("roomy", "both", "");
        channel.confirmSelect();
        var confirms = new LinkedBlockingQueue<Boolean>();
        channel.addConfirmListener((_, _) -> confirms.add(true), (_, _) -> confirms.add(false));
        for (int i = 0; i < 8; i++) {
            publish("both", "", i);
            assertThat(confirms.poll(30, TimeUnit.SECONDS)).isEqualTo(i < 2);
        }
        channel = connection.createChannel();
        channel.txSelect();
        publish("both", "", 8);
        assertThatThrownBy(channel::txCommit)
                .rootCause()
                .hasMessageContaining("partial tx completion");
        channel = connection.createChannel();
        publish("", "source", 9);
        assertThat(take("roomy", 10)).isEqualTo(numbers(10));
        assertThat(channel.messageCount("full")).isEqualTo(2);
    }

    @Test
    void anUncommittedAcknowledgementFreesNoRoomUnderAGlobalPrefetch() throws Exception {
        var tags = new LinkedBlockingQueue<Long>();
        channel.basicQos(1, true);
        for (int i = 0; i < 2; i++) {
            String queue = channel.queueDeclare().getQueue();
            publish("", queue, i);
            channel.basicConsume(
                    queue, false, (_, it) -> tags.add(it.getEnvelope().getDeliveryTag()), _ -> {});
        }
        channel.txSelect();
        assertThat(tags.poll(30, TimeUnit.SECONDS)).isEqualTo(1);
        channel.basicAck(1, false);
        channel.txRollback();
        channel.basicAck(1, false);
        assertThat(tags.poll(300, TimeUnit.MILLISECONDS)).isNull();
        channel.txCommit();
        assertThat(tags.poll(30, TimeUnit.SECONDS)).isEqualTo(2);
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void publishersThatCreateTheSameTopicsAtOnceAreAllConfirmed() throws Exception {
        try (Connection other = broker.connect()) {
            List<Channel> channels = List.of(channel, other.createChannel());
            for (Channel each : channels) {
                each.confirmSelect();
            }
            for (int i = 0; i < 20; i++) {
                channel.basicPublish("amq.topic", "new" + i + ".a", null, new byte[1]);
                while (broker.broker().broker().topics().find(TenantId.DEFAULT, "new" + i)
                        == null) {
                    Thread.onSpinWait();
                }
                channels.getLast().basicPublish("amq.topic", "new" + i + ".b", null, new byte[1]);
                for (Channel each : channels) {
                    assertThat(each.waitForConfirms(30_000)).isTrue();
                }
            }
        }
    }
}
