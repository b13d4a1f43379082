// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FakeClock;
import io.mortise.tests.cluster.SingleNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Tests expiry and delays on a broker whose clock only the test advances. The broker's timers still
 * run in real time, and read that clock when they fire.
 */
@Timeout(120)
@SingleNode("The leases of a cluster need a clock that runs")
class TimersTest {
    private final FakeClock clock = new FakeClock();
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private AmqpBroker broker;
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.start(AmqpBroker.builder(data).clock(clock));
        connection = broker.connect();
        channel = connection.createChannel();
        channel.confirmSelect();
    }

    @AfterEach
    void stop() {
        connection.abort();
        broker.close();
    }

    @Test
    void aQueueExpiresOnlyWhileItIsUnused() throws Exception {
        channel.queueDeclare("idle", false, true, false, Map.of("x-expires", 300));
        String tag = consume("idle");

        passWithoutDelivery(600);
        assertThat(exists("idle")).isTrue();

        channel.basicCancel(tag);
        do {
            passWithoutDelivery(500); // Each check is a use of the queue.
        } while (exists("idle"));
    }

    @Test
    void theDelayOfARejectedMessageGrowsUpToItsMaximum() throws Exception {
        Map<String, Object> arguments =
                Map.of(
                        "x-queue-type",
                        "quorum",
                        "x-delayed-retry-type",
                        "failed",
                        "x-delayed-retry-min",
                        300,
                        "x-delayed-retry-max",
                        500);
        channel.queueDeclare("tries", true, false, false, arguments);
        publish("", "tries", "a", Map.of());
        consume("tries");

        for (int millis : new int[] {300, 500, 500}) {
            channel.basicReject(deliveries.take().getEnvelope().getDeliveryTag(), true);
            // The queue delivers this message after it has processed the rejection.
            publish("", "tries", "marker", Map.of());
            assertThat(deliveries.take().getBody()).asString(UTF_8).isEqualTo("marker");
            passWithoutDelivery(millis - 1);
            advance(50); // Timers are rounded up to the next tick.
        }

        channel.basicNack(deliveries.take().getEnvelope().getDeliveryTag(), false, true);
        assertThat(deliveries.take().getBody())
                .as("returned without a delay")
                .asString(UTF_8)
                .isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDelayedMessageWaitsUntilItIsDue(boolean durable) throws Exception {
        channel.exchangeDeclare(
                "later", "x-delayed-message", durable, false, Map.of("x-delayed-type", "direct"));
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "later", "k");
        consume(queue);

        publish("later", "k", "late", Map.of("x-delay", 700));
        publish("later", "k", "now", Map.of());
        publish("later", "other", "nowhere", Map.of("x-delay", 1));
        assertThat(deliveries.take().getBody()).asString(UTF_8).isEqualTo("now");
        passWithoutDelivery(699);
        advance(50);

        Delivery late = deliveries.take();
        assertThat(late.getBody()).asString(UTF_8).isEqualTo("late");
        assertThat(late.getProperties().getHeaders()).containsEntry("x-delay", -700L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQueueThatIsBoundDuringTheDelayGetsTheMessage(boolean durable) throws Exception {
        channel.exchangeDeclare(
                "later", "x-delayed-message", durable, false, Map.of("x-delayed-type", "direct"));
        publish("later", "k", "early", Map.of());
        publish("later", "k", "late", Map.of("x-delay", 700));
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "later", "k");
        consume(queue);

        passWithoutDelivery(699);
        advance(50);

        assertThat(deliveries.take().getBody()).asString(UTF_8).isEqualTo("late");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyKindOfBindingAppliesWhenAMessageIsDue(boolean durable) throws Exception {
        channel.exchangeDeclare(
                "later", "x-delayed-message", durable, false, Map.of("x-delayed-type", "topic"));
        channel.exchangeBind("amq.headers", "later", "#");
        var receivers = new CopyOnWriteArrayList<String>();
        for (String queue : List.of("unbound", "filter", "pattern", "headers", "copied")) {
            channel.queueDeclare(queue, true, false, false, null);
            channel.basicConsume(queue, true, queue, (tag, _) -> receivers.add(tag), _ -> {});
        }
        channel.queueBind("unbound", "later", "#.temp");
        channel.confirmSelect();
        publish(
                "later",
                "plant.a.temp",
                "late",
                Map.of("x-delay", 700, "site", "eu", "BCC", List.of("audit")));
        channel.waitForConfirmsOrDie();

        channel.queueUnbind("unbound", "later", "#.temp");
        channel.queueBind("filter", "later", "plant.#");
        channel.queueBind("filter", "amq.headers", "", Map.of("site", "eu"));
        channel.queueBind("pattern", "later", "plant.#.temp");
        channel.queueBind("headers", "amq.headers", "", Map.of("site", "eu"));
        channel.queueBind("copied", "later", "audit");
        passWithoutDelivery(699);
        assertThat(receivers).isEmpty();
        advance(50);

        Await.until("the copies", () -> receivers.size() >= 4);
        passWithoutDelivery(100);
        assertThat(receivers).containsExactlyInAnyOrder("filter", "pattern", "headers", "copied");
    }

    @Test
    void aLaterBindingLeadsNoUncheckedMessageThroughAmqTopic() throws Exception {
        channel.exchangeDeclare(
                "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, "amq.topic", "k");
        consume(queue);
        channel.confirmSelect();
        publish("later", "k", "unchecked", Map.of("x-delay", 100));
        channel.waitForConfirmsOrDie();
        channel.exchangeBind("amq.topic", "later", "");
        publish("later", "k", "checked", Map.of("x-delay", 200));
        channel.waitForConfirmsOrDie();

        advance(250);

        Delivery late = deliveries.take();
        assertThat(late.getBody()).asString(UTF_8).isEqualTo("checked");
        assertThat(late.getEnvelope().getExchange()).isEqualTo("later");
        assertThat(late.getProperties().getHeaders()).containsEntry("x-delay", -200L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"later", "amq.fanout"})
    void aHistoryReplaysNoMessageBeforeItIsDue(String entrance) throws Exception {
        channel.exchangeDeclare(
                "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        channel.exchangeDeclare("history", "x-recent-history", true);
        channel.exchangeBind("later", "amq.fanout", "");
        channel.exchangeBind("history", "later", "");
        publish(entrance, "k", "late", Map.of("x-delay", 300));

        String during = channel.queueDeclare().getQueue();
        channel.queueBind(during, "history", "");
        consume(during);
        passWithoutDelivery(299);
        advance(50);

        assertThat(deliveries.take().getProperties().getHeaders()).containsEntry("x-delay", -300L);
        passWithoutDelivery(100);
        String after = channel.queueDeclare().getQueue();
        channel.queueBind(after, "history", "");
        consume(after);
        assertThat(deliveries.take().getProperties().getHeaders()).containsEntry("x-delay", -300L);
        passWithoutDelivery(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"amq.fanout", "amq.topic", "MQTT"})
    void aDelayedExchangeBehindAnotherRoutesWhenAMessageIsDue(String entrance) throws Exception {
        String exchange = entrance.equals("MQTT") ? "amq.topic" : entrance;
        channel.exchangeDeclare(
                "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "topic"));
        channel.exchangeBind("later", exchange, "#");
        for (String queue : List.of("immediate", "unbound", "bound")) {
            channel.queueDeclare(queue, true, false, false, null);
        }
        consume("immediate");
        consume("bound");
        channel.queueBind("immediate", exchange, "#");
        channel.queueBind("unbound", "later", "#");

        if (entrance.equals("MQTT")) {
            publishByMqtt("plant/temp", "700");
        } else {
            publish(exchange, "plant.temp", "late", Map.of("x-delay", 700));
        }
        assertThat(delayOf(deliveries.take())).isEqualTo("700");
        channel.queueUnbind("unbound", "later", "#");
        channel.queueBind("bound", "later", "plant.*");
        channel.exchangeUnbind("later", exchange, "#");
        passWithoutDelivery(699);
        advance(50);

        Await.until("the delayed message", () -> !deliveries.isEmpty());
        Delivery late = deliveries.take();
        assertThat(late.getEnvelope().getExchange()).isEqualTo(exchange);
        assertThat(late.getEnvelope().getRoutingKey()).isEqualTo("plant.temp");
        assertThat(delayOf(late)).isEqualTo("-700");
        passWithoutDelivery(100);
        assertThat(channel.messageCount("unbound")).isZero();
    }

    private static String delayOf(Delivery delivery) {
        return String.valueOf(delivery.getProperties().getHeaders().get("x-delay"));
    }

    private void publishByMqtt(String topic, String delayMillis) {
        Mqtt5BlockingClient device =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.broker().port("mqtt"))
                        .buildBlocking();
        device.connect();
        device.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .userProperties()
                .add("x-delay", delayMillis)
                .applyUserProperties()
                .send();
        device.disconnect();
    }

    private void advance(long millis) {
        clock.advanceNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Advances the clock, and gives the broker's timers as much real time. */
    private void passWithoutDelivery(long millis) throws InterruptedException {
        advance(millis);
        assertThat(deliveries.poll(millis, TimeUnit.MILLISECONDS)).isNull();
    }

    private String consume(String queue) throws IOException {
        return channel.basicConsume(queue, false, (_, it) -> deliveries.add(it), _ -> {});
    }

    private boolean exists(String queue) {
        try {
            channel.queueDeclarePassive(queue);
            return true;
        } catch (IOException e) {
            assertThat(e).rootCause().hasMessageContaining("NOT_FOUND");
            return false;
        }
    }

    private void publish(String exchange, String key, String body, Map<String, Object> headers)
            throws Exception {
        var properties = new AMQP.BasicProperties.Builder().headers(headers).build();
        channel.basicPublish(exchange, key, properties, body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }
}
