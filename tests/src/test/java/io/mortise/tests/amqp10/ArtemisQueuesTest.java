// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.CapturedLog;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Topic;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/** The delivery limit and the dead letter queues of JMS queues. */
@Tag("system")
class ArtemisQueuesTest extends Amqp10Fixture {
    /** Rolls back "bad" until "good" arrives or a number is reached, and returns the attempts. */
    private int attempts(
            Function<JMSContext, JMSConsumer> consume, Runnable send, int maxAttempts) {
        try (JMSContext context = factory().createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = consume.apply(context);
            send.run();
            int attempts = 0;
            while (attempts < maxAttempts
                    && "bad".equals(consumer.receiveBody(String.class, WAIT_MILLIS))) {
                attempts++;
                context.rollback();
            }
            context.commit();
            return attempts;
        }
    }

    private int attempts(String name, int maxAttempts) {
        JMSContext sender = jms();
        Queue queue = sender.createQueue(name);
        return attempts(
                it -> it.createConsumer(queue),
                () -> send(sender, queue, "bad", "good"),
                maxAttempts);
    }

    private String next(String queue) {
        JMSContext context = jms();
        return context.createConsumer(context.createQueue(queue))
                .receiveBody(String.class, WAIT_MILLIS);
    }

    private int browsed(String queue) {
        try (JMSContext context = factory().createContext()) {
            var messages = context.createBrowser(context.createQueue(queue)).getEnumeration();
            int count = 0;
            for (; messages.hasMoreElements(); messages.nextElement()) {
                count++;
            }
            return count;
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private void putPolicy(String queue, String definition) {
        String body =
                "{'name': '%s', 'pattern': '^%<s$', 'definition': %s}".formatted(queue, definition);
        var request =
                new Administration.Request(
                        "PUT",
                        "/api/v1/topology/policies",
                        Map.of(),
                        "application/json",
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        var response = broker.administration().handle(request).toCompletableFuture().join();
        assertThat(response.status())
                .as(new String(response.body(), StandardCharsets.UTF_8))
                .isEqualTo(200);
    }

    @Test
    void theTenthFailureParksAMessageAndTheQueueCanBeRedeclared() throws Exception {
        assertThat(attempts("orders", 50)).isEqualTo(10);

        assertThat(next("orders.DLQ")).isEqualTo("bad");
        assertThat(channel.queueDeclare("orders", true, false, false, Map.of()).getMessageCount())
                .isZero();
    }

    @Test
    void subscriptionsParkTheirMessages() {
        JMSContext sender = jms();
        Topic topic = sender.createTopic("events");
        Runnable send = () -> send(sender, topic, "bad", "good");

        assertThat(attempts(it -> it.createSharedDurableConsumer(topic, "billing"), send, 50))
                .isEqualTo(10);
        assertThat(attempts(it -> it.createConsumer(topic), send, 50)).isEqualTo(10);

        assertThat(List.of(next("jms.durable..billing.DLQ"), next("plain-subscribers.DLQ")))
                .containsOnly("bad");
    }

    @Test
    void aQueueWithTheLongestNameParksItsMessages() {
        String name = "q".repeat(255);

        assertThat(attempts(name, 50)).isEqualTo(10);

        assertThat(
                        next(
                                "%s-%s.DLQ"
                                        .formatted(
                                                name.substring(0, 50),
                                                UUID.nameUUIDFromBytes(
                                                        name.getBytes(StandardCharsets.UTF_8)))))
                .isEqualTo("bad");
    }

    @Test
    void policiesSetTheLimitAndTheTarget() throws Exception {
        declare("parked", Map.of());
        putPolicy("limited", "{'delivery-limit': 1}");
        putPolicy(
                "routed",
                "{'delivery-limit': 2, 'dead-letter-exchange': '', 'dead-letter-routing-key':"
                        + " 'parked'}");

        assertThat(attempts("limited", 50)).isEqualTo(2);
        assertThat(attempts("routed", 50)).isEqualTo(3);

        assertThat(List.of(next("limited.DLQ"), next("parked"))).containsOnly("bad");
    }

    @Test
    void anExpiredMessageIsDroppedAndLogged() {
        try (var log = new CapturedLog()) {
            JMSContext context = jms();
            context.createProducer().setTimeToLive(1).send(context.createQueue("fleeting"), "old");

            Await.until(
                    "the warning",
                    () -> log.text().contains("'fleeting' in vhost '/' drops messages"));
            assertThat(drain(context, context.createQueue("fleeting.DLQ"))).isEmpty();
        }
    }

    @Test
    void aQueueKeepsWhatItWasCreatedWithAndWarningsNameTheRemedy() throws Exception {
        drain(jms(), jms().createQueue("of-jms"));
        declare("declared", Map.of());
        restart();
        assertThat(attempts("of-jms", 50)).isEqualTo(10);

        putPolicy("declared", "{'delivery-limit': 1}");

        try (var log = new CapturedLog()) {
            assertThat(attempts("declared", 102)).isEqualTo(102);
            JMSContext context = jms();
            context.createProducer()
                    .setProperty("JMSXGroupID", "7")
                    .send(context.createQueue("declared"), "grouped");

            assertThat(log.text())
                    .contains(
                            "has returned 100 times",
                            "ignores a whole policy",
                            "ignores JMSXGroupID",
                            "let a JMS client create it");
        }
    }

    @Test
    void aPolicyThatAlsoMatchesTheQueueDoesNotApplyToItsDeadLetters() throws Exception {
        putPolicy("short.*", "{'max-length': 2, 'delivery-limit': 0}");

        for (int i = 0; i < 3; i++) {
            assertThat(attempts("short", 50)).isEqualTo(1);
        }

        Await.until("all letters", () -> browsed("short.DLQ") == 3);
    }

    @Test
    void lettersWaitWhileAnExclusiveQueueHasTheNameOfTheirQueue() throws Exception {
        try (var log = new CapturedLog()) {
            channel.queueDeclare("taken.DLQ", false, true, false, Map.of());
            attempts("taken", 50);
            Await.until("the warning", () -> log.text().contains("Delete that queue"));
        }
        assertThat(channel.messageCount("taken.DLQ")).isZero();

        channel.queueDelete("taken.DLQ");

        assertThat(next("taken.DLQ")).isEqualTo("bad");
    }
}
