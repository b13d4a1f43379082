// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.HealthWatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** What AMQP clients can make grow, at ten times the usual size, with a heap of 512 MB. */
@Tag("deep")
@Timeout(600)
class GrowthTest {
    private static final byte[] LARGE = new byte[15_000_000];

    private final ConnectionFactory factory = new ConnectionFactory();
    private BrokerProcess broker;
    private HealthWatch health;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        broker = new BrokerProcess(directory).under("env", "MORTISE_JAVA_OPTS=-Xmx512m").start();
        health = new HealthWatch(broker);
        factory.setHost("127.0.0.1");
        factory.setPort(broker.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
    }

    @AfterEach
    void stop() throws Exception {
        int failures = health.failures();
        health.close();
        broker.close();
        System.out.println("Slowest answer of the health route: " + health.slowestMillis() + " ms");
        assertThat(broker.log()).doesNotContain("MemoryError");
        assertThat(failures).isZero();
    }

    private static void together(int count, Callable<Object> work) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
            for (Future<Object> each : threads.invokeAll(Collections.nCopies(count, work))) {
                each.get();
            }
        }
    }

    private static Object publishLarge(Connection connection) throws Exception {
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        channel.basicPublish("", "large", null, LARGE);
        channel.waitForConfirmsOrDie();
        return channel;
    }

    @Test
    void largeMessagesWaitForMemoryAndNobodyIsDisconnected() throws Exception {
        try (Connection own = factory.newConnection()) {
            Channel channel = own.createChannel();
            channel.queueDeclare("large", true, false, false, null);
            together(
                    50,
                    () -> {
                        try (Connection connection = factory.newConnection()) {
                            return publishLarge(connection);
                        }
                    });
            together(
                    4,
                    () -> {
                        try (Connection shared = factory.newConnection()) {
                            together(4, () -> publishLarge(shared));
                            return shared;
                        }
                    });
            together(10, this::commitLarge);
            assertThat(channel.messageCount("large")).isEqualTo(50 + 16 + 30);
            for (int i = 0; i < 6; i++) {
                together(8, this::takeLarge);
            }
            consumeLarge(48);
        }
    }

    private Object commitLarge() throws Exception {
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.txSelect();
            for (int i = 0; i < 3; i++) {
                channel.basicPublish("", "large", null, LARGE);
            }
            return channel.txCommit();
        }
    }

    /** The consumers stay connected, and none may keep its message alive in the broker. */
    private void consumeLarge(int consumers) throws Exception {
        var delivered = new CountDownLatch(consumers);
        try (Connection connection = factory.newConnection()) {
            for (int i = 0; i < consumers; i++) {
                Channel channel = connection.createChannel();
                channel.basicQos(1);
                channel.basicConsume("large", false, (_, _) -> delivered.countDown(), _ -> {});
            }
            delivered.await();
            connection.createChannel().queueDelete("large");
        }
    }

    private Object takeLarge() throws Exception {
        try (Connection connection = factory.newConnection()) {
            return assertThat(connection.createChannel().basicGet("large", true).getBody().length)
                    .isEqualTo(LARGE.length);
        }
    }

    @Test
    void manyQueuesExchangesBindingsChannelsAndConsumersWork() throws Exception {
        try (Connection connection = factory.newConnection()) {
            List<Channel> channels = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                channels.add(connection.createChannel());
            }
            Channel channel = channels.getFirst();
            var delivered = new CountDownLatch(10_000);
            for (int i = 0; i < 10_000; i++) {
                channel.exchangeDeclareNoWait("x" + i, "direct", false, false, false, null);
                channel.queueDeclareNoWait("q" + i, false, false, false, null);
                for (int key = 0; key < 5; key++) {
                    channel.queueBindNoWait("q" + i, "x" + i, "k" + key, null);
                }
                channels.get(i % 10)
                        .basicConsume("q" + i, true, (_, _) -> delivered.countDown(), _ -> {});
            }
            channel.confirmSelect();
            for (int i = 0; i < 10_000; i++) {
                channel.basicPublish("x" + i, "k3", null, new byte[10]);
            }
            channel.waitForConfirmsOrDie();
            delivered.await();
        }
    }

    @Test
    void largeTransactionsHeaderTablesAndBacklogsOfConfirmsWork() throws Exception {
        try (Connection connection = factory.newConnection()) {
            Channel confirmed = connection.createChannel();
            confirmed.queueDeclare("q", true, false, false, null);
            confirmed.confirmSelect();
            Map<String, Object> headers = new HashMap<>();
            for (int i = 0; i < 1_000; i++) {
                headers.put("header" + i, "v".repeat(50));
            }
            var properties = new AMQP.BasicProperties.Builder().headers(headers).build();
            confirmed.basicPublish("", "q", properties, new byte[10]);
            Channel transactional = connection.createChannel();
            transactional.txSelect();
            for (int i = 0; i < 100_000; i++) {
                confirmed.basicPublish("", "q", null, new byte[100]);
                transactional.basicPublish("", "q", null, new byte[100]);
            }
            transactional.txCommit();
            confirmed.waitForConfirmsOrDie();

            assertThat(confirmed.basicGet("q", true).getProps().getHeaders()).hasSize(1_000);
            var unacknowledged = new CountDownLatch(200_000);
            confirmed.basicConsume("q", false, (_, _) -> unacknowledged.countDown(), _ -> {});
            unacknowledged.await();
        }
    }

    @Test
    void consumersOfAChannelEndAtTheLimit() throws Exception {
        Connection connection = factory.newConnection();
        Channel channel = connection.createChannel();
        channel.queueDeclare("q", true, false, false, null);
        for (int i = 0; i < 10_000; i++) {
            channel.basicConsume("q", true, "t".repeat(240) + i, (_, _) -> {}, _ -> {});
        }
        assertThat(channel.consumerCount("q")).isEqualTo(10_000);
        assertThatThrownBy(() -> channel.basicConsume("q", true, (_, _) -> {}, _ -> {}))
                .hasStackTraceContaining("maximum (10000) of consumers");
        connection.abort();
    }

    @Test
    void bindingsToOneQueueEndAtTheLimit() throws Exception {
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", false, false, false, null);
            for (int i = 0; i < 50_000; i++) {
                channel.queueBindNoWait("q", "amq.direct", "key" + i, null);
            }
            assertThatThrownBy(() -> channel.queueBind("q", "amq.direct", "more"))
                    .hasStackTraceContaining("limit of 50000 bindings");
            Channel other = connection.createChannel();
            other.confirmSelect();
            other.basicPublish("amq.direct", "key49999", null, new byte[1]);
            other.waitForConfirmsOrDie();
            assertThat(other.messageCount("q")).isEqualTo(1);
        }
    }
}
