// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TextMessage;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Queues with Qpid JMS. */
class JmsQueuesTest extends Amqp10Fixture {
    @Test
    void aMissingQueueIsCreatedDurableAndKeepsItsOrder() throws Exception {
        JMSContext context = jms();
        Queue queue = context.createQueue("orders/ä +%");
        send(context, queue, "1", "2", "3");
        restart();
        assertThat(channel.messageCount("orders/ä +%")).isEqualTo(3);
        assertThat(drain(jms("jms.prefetchPolicy.all=0"), queue)).containsExactly("1", "2", "3");
    }

    @Test
    void aLargeMessageCrossesSmallFrames() {
        JMSContext context = jms("amqp.maxFrameSize=4096");
        Queue queue = context.createQueue("large");
        byte[] body = new byte[5 << 20];
        new Random(1).nextBytes(body);
        context.createProducer().send(queue, body);
        assertThat(context.createConsumer(queue).receiveBody(byte[].class, WAIT_MILLIS))
                .isEqualTo(body);
    }

    @Test
    void onlyMessagesThatTheApplicationSawAreRedelivered() throws Exception {
        JMSContext context = jms(JMSContext.CLIENT_ACKNOWLEDGE);
        Queue queue = context.createQueue("seen");
        send(context, queue, "seen", "prefetched");
        assertThat(context.createConsumer(queue).receive(WAIT_MILLIS).getJMSRedelivered())
                .isFalse();
        context.close();
        JMSConsumer next = jms().createConsumer(queue);
        assertThat(next.receive(WAIT_MILLIS).getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        assertThat(next.receive(WAIT_MILLIS).getJMSRedelivered()).isFalse();
    }

    @Test
    void aConsumerForEachMessageDoesNotExhaustTheDeliveryLimit() throws Exception {
        Queue queue = declare("limited", Map.of("x-queue-type", "quorum", "x-delivery-limit", 2));
        JMSContext context = jms();
        String[] texts = IntStream.range(0, 10).mapToObj(Integer::toString).toArray(String[]::new);
        send(context, queue, texts);
        for (String text : texts) {
            try (JMSConsumer consumer = context.createConsumer(queue)) {
                assertThat(consumer.receiveBodyNoWait(String.class)).isEqualTo(text);
            }
        }
    }

    @Test
    void selectorsAreTypedAndLeaveTheOtherMessages() {
        JMSContext context = jms();
        Queue queue = context.createQueue("selected");
        context.createProducer().setProperty("n", "2").send(queue, "string");
        context.createProducer().setProperty("n", 2).send(queue, "number");
        context.createProducer()
                .setJMSType("car")
                .setPriority(7)
                .setProperty("colour", "red")
                .send(queue, "car");
        assertThat(drain(context.createConsumer(queue, "n > 1"))).containsExactly("number");
        assertThat(
                        drain(
                                context.createConsumer(
                                        queue,
                                        "JMSType = 'car' AND JMSPriority = 7 AND JMSDeliveryMode ="
                                                + " 'PERSISTENT' AND colour LIKE 'r%'")))
                .containsExactly("car");
        assertThat(drain(context, queue)).containsExactly("string");
    }

    @Test
    void anInvalidSelectorOrOneOnAStreamIsRefused() throws Exception {
        JMSContext context = jms("jms.validateSelector=false");
        assertThatThrownBy(() -> context.createConsumer(context.createQueue("q"), "n >"))
                .hasMessageContaining("amqp:invalid-field");
        Queue stream = declare("stream", Map.of("x-queue-type", "stream"));
        assertThatThrownBy(() -> context.createConsumer(stream, "n > 1"))
                .hasMessageContaining("amqp:not-implemented");
    }

    @Test
    void browsingRemovesNothing() throws Exception {
        JMSContext context = jms("jms.prefetchPolicy.all=2");
        Queue queue = context.createQueue("browsed");
        for (int n = 0; n < 5; n++) {
            context.createProducer().setProperty("n", n).send(queue, "m" + n);
        }
        Enumeration<?> messages = context.createBrowser(queue, "n <> 1").getEnumeration();
        List<String> browsed = new ArrayList<>();
        while (messages.hasMoreElements()) {
            browsed.add(((TextMessage) messages.nextElement()).getText());
        }
        assertThat(browsed).containsExactly("m0", "m2", "m3", "m4");
        assertThat(drain(context, queue)).hasSize(5);
    }

    @Test
    void aReplyReachesATemporaryQueueUntilItIsDeleted() throws Exception {
        JMSContext requester = jms();
        JMSContext service = jms();
        Queue requests = requester.createQueue("requests");
        TemporaryQueue replies = requester.createTemporaryQueue();
        requester.createProducer().setJMSReplyTo(replies).send(requests, "ping");
        Destination replyTo = service.createConsumer(requests).receive(WAIT_MILLIS).getJMSReplyTo();
        send(service, replyTo, "pong");
        assertThat(drain(requester, replies)).containsExactly("pong");
        replies.delete();
        assertThatThrownBy(() -> send(service, replyTo, "late"))
                .isInstanceOf(InvalidDestinationRuntimeException.class);
    }

    @Test
    void aDelayedMessageArrivesWhenItIsDue() throws Exception {
        JMSContext context = jms();
        Queue queue = context.createQueue("delayed");
        context.createProducer().setDeliveryDelay(3_600_000).send(queue, "late");
        context.createProducer().setDeliveryDelay(300).send(queue, "soon");
        JMSConsumer consumer = context.createConsumer(queue);
        Message first = consumer.receive(WAIT_MILLIS);
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(first.getJMSDeliveryTime());
        assertThat(first.getBody(String.class)).isEqualTo("soon");
        assertThat(drain(consumer)).isEmpty();
    }

    @Test
    void anExpiredMessageKeepsItsTypeAndPropertiesAsADeadLetter() throws Exception {
        Queue dead = declare("dead", Map.of());
        Queue queue =
                declare(
                        "mortal",
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
        JMSContext context = jms();
        context.createProducer()
                .setTimeToLive(1)
                .setProperty("n", (short) 3)
                .send(queue, Map.<String, Object>of("a", 1L));
        var letter = (MapMessage) context.createConsumer(dead, "n = 3").receive(WAIT_MILLIS);
        assertThat(letter.getObject("a")).isEqualTo(1L);
        assertThat(letter.getObjectProperty("n")).isEqualTo((short) 3);
        assertThat(letter.getJMSExpiration()).isZero();
    }

    @Test
    void theDefaultPriorityRanksAboveLowerOnes() throws Exception {
        Queue queue = declare("ranked", Map.of("x-max-priority", 9));
        JMSContext context = jms();
        for (int priority : new int[] {3, 4, 9}) {
            context.createProducer().setPriority(priority).send(queue, "p" + priority);
        }
        assertThat(drain(context, queue)).containsExactly("p9", "p4", "p3");
    }

    @Test
    void aFullQueueRejects() throws Exception {
        Queue queue = declare("full", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        JMSContext context = jms();
        send(context, queue, "first");
        assertThatThrownBy(() -> send(context, queue, "second"))
                .hasMessageContaining("queue 'full' is full");
        assertThat(drain(context, queue)).containsExactly("first");
    }

    @Test
    void aSelectorFindsADeadLetterByItsPropertyCc() throws Exception {
        Queue dead = declare("mails.dead", Map.of());
        Queue mails =
                declare(
                        "mails",
                        Map.of(
                                "x-message-ttl",
                                0,
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                "mails.dead"));
        JMSContext context = jms();
        context.createProducer().setProperty("CC", "bob").send(mails, "mail");
        assertThat(
                        context.createConsumer(dead, "CC = 'bob'")
                                .receiveBody(String.class, WAIT_MILLIS))
                .isEqualTo("mail");
    }
}
