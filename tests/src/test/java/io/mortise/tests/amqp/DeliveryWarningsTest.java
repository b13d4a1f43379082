// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Logger;

/** Each difference at the top of the guide for RabbitMQ's users causes a warning in the log. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeliveryWarningsTest {
    private final Logger logger =
            Logger.getLogger("io.mortise.protocol.amqp.host.DeliveryWarnings");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private Path data;
    private AmqpBroker broker;
    private Connection connection;
    private Channel channel;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        data = folder;
        logger.setFilter(record -> warnings.add(record.getMessage()));
        broker = AmqpBroker.start(data);
        connection = broker.connect();
        channel = connection.createChannel();
    }

    @AfterAll
    void stop() throws IOException {
        logger.setFilter(null);
        connection.close();
        broker.close();
    }

    @Test
    void onlyTheFirstQuorumQueueWithoutADeliveryLimitIsNamed() throws Exception {
        declare("unlimited", Map.of("x-queue-type", "quorum", "x-delivery-limit", -1));
        declare("first", Map.of("x-queue-type", "quorum"));
        declare("second", Map.of("x-queue-type", "quorum"));
        assertThat(warningsWith("sets no delivery limit"))
                .singleElement()
                .asString()
                .contains("'first'");
    }

    @Test
    void anExpiredMessageOvertakesOneThatExpiresLater() throws Exception {
        declare("expired", Map.of());
        for (String queue : List.of("same", "mixed")) {
            declare(
                    queue,
                    Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "expired"));
        }
        publish("", "mixed", new BasicProperties.Builder().expiration("3600000"), "late");
        for (String queue : List.of("same", "same", "mixed")) {
            publish("", queue, new BasicProperties.Builder().expiration("1"), "early");
        }
        publish("", "mixed", new BasicProperties.Builder().expiration("2"), "early");
        assertThat(take("expired", 4)).containsOnly("early");
        assertThat(warningsWith("different expirations"))
                .singleElement()
                .asString()
                .contains("'mixed'");
    }

    @Test
    void aDeadLetterWaitsForAFullQueueUnlessAnotherQueueAcceptsIt() throws Exception {
        channel.exchangeDeclare("dead", "fanout", true);
        declare("full", Map.of("x-max-length", 0, "x-overflow", "reject-publish"));
        declare("roomy", Map.of());
        declare("source", Map.of("x-max-length", 0, "x-dead-letter-exchange", "dead"));
        channel.queueBind("full", "dead", "");
        publish("", "source", new BasicProperties.Builder(), "letter");
        awaitWarning("'full' in vhost '/' is full, so dead letters wait");

        channel.queueBind("roomy", "dead", "");
        assertThat(take("roomy", 1)).containsExactly("letter");
        awaitWarning("'full' in vhost '/' is full and misses dead letters");
    }

    @Test
    void aDeadLetterFromBeforeARestartMayBeARepeat() throws Exception {
        declare("older", Map.of("x-dead-letter-exchange", "amq.fanout"));
        publish("", "older", new BasicProperties.Builder(), "letter");
        assertThat(channel.messageCount("older")).isEqualTo(1);
        stop();
        start(data);
        channel.basicReject(channel.basicGet("older", false).getEnvelope().getDeliveryTag(), false);
        awaitWarning("'older' in vhost '/' forwards a dead letter from before the last start");
    }

    @Test
    void tooManyWaitingDeadLettersAreReported() throws Exception {
        Logger queues = Logger.getLogger("io.mortise.kernel.queue.core.Dispatcher");
        queues.setFilter(record -> warnings.add(record.getMessage()));
        try (Channel consumer = connection.createChannel()) {
            declare("rejecting", Map.of("x-dead-letter-exchange", "amq.fanout"));
            int count = 5_000;
            for (int i = 0; i < count; i++) {
                publish("", "rejecting", new BasicProperties.Builder(), "letter");
            }
            var received = new CountDownLatch(count);
            consumer.basicConsume("rejecting", false, (_, _) -> received.countDown(), _ -> {});
            Await.until("all messages", () -> received.getCount() == 0);

            consumer.basicNack(count, true, false);

            awaitWarning("rejecting' leave in the order of publishing");
        } finally {
            queues.setFilter(null);
        }
    }

    private void declare(String queue, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    private void publish(
            String exchange, String key, BasicProperties.Builder properties, String body)
            throws IOException {
        channel.basicPublish(exchange, key, properties.build(), body.getBytes(UTF_8));
    }

    private List<String> take(String queue, int count) throws IOException {
        channel.messageCount(queue); // waits for the channel's earlier publishes
        List<String> bodies = new CopyOnWriteArrayList<>();
        String tag =
                channel.basicConsume(
                        queue,
                        true,
                        (_, it) -> bodies.add(new String(it.getBody(), UTF_8)),
                        _ -> {});
        Await.until(count + " messages", () -> bodies.size() >= count);
        channel.basicCancel(tag);
        return bodies;
    }

    private List<String> warningsWith(String text) {
        return warnings.stream().filter(it -> it.contains(text)).toList();
    }

    private void awaitWarning(String text) {
        Await.until("the warning " + text, () -> !warningsWith(text).isEmpty());
    }
}
