// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.InvalidClientIDRuntimeException;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.Topic;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Topics and their four kinds of subscriptions with Qpid JMS. */
class JmsTopicsTest extends Amqp10Fixture {
    @ParameterizedTest
    @ValueSource(strings = {"news.eu", "news.*", "*.eu", "#"})
    void aSubscriberGetsTheSelectedMessagesFromItsStart(String pattern) {
        JMSContext context = jms();
        Topic topic = context.createTopic("news.eu");
        context.createProducer().setProperty("n", 2).send(topic, "before");
        JMSConsumer subscriber = context.createConsumer(context.createTopic(pattern), "n > 1");
        context.createProducer().setProperty("n", 1).send(topic, "other");
        context.createProducer().setProperty("n", 2).send(topic, "selected");
        assertThat(drain(subscriber)).containsExactly("selected");
    }

    @Test
    void noLocalExcludesTheOwnClient() {
        JMSContext context = jms("jms.clientID=o'brien");
        Topic topic = context.createTopic("chat");
        JMSConsumer subscriber = context.createConsumer(topic, "TRUE OR FALSE", true);
        send(context, topic, "own");
        send(jms(), topic, "foreign");
        assertThat(drain(subscriber)).containsExactly("foreign");
    }

    @Test
    void aDurableSubscriptionKeepsItsSelectorAcrossARestartUntilItIsRemoved() throws Exception {
        JMSContext first = jms("jms.clientID=app.1");
        Topic topic = first.createTopic("prices");
        first.createDurableConsumer(topic, "high", "n > 1", false).close();
        first.createProducer().setProperty("n", 2).send(topic, "before");
        restart();
        JMSContext context = jms("jms.clientID=app.1");
        send(context, topic, "other");
        context.createProducer().setProperty("n", 3).send(topic, "after");
        assertThat(channel.messageCount("jms.durable.app%2E1.high")).isEqualTo(2);
        try (JMSConsumer subscriber =
                context.createDurableConsumer(topic, "high", "n > 1", false)) {
            assertThat(drain(subscriber)).containsExactly("before", "after");
        }
        context.unsubscribe("high");
        assertThatThrownBy(() -> context.unsubscribe("high"))
                .isInstanceOf(InvalidDestinationRuntimeException.class);
    }

    @Test
    void aSharedDurableSubscriptionIsReplacedOnlyWhileUnused() {
        JMSContext one = jms();
        JMSContext two = jms();
        Topic topic = one.createTopic("jobs");
        JMSConsumer active = one.createSharedDurableConsumer(topic, "workers");
        assertThatThrownBy(() -> two.createSharedDurableConsumer(topic, "workers", "n IS NULL"))
                .hasMessageContaining("in use");
        assertThatThrownBy(() -> two.unsubscribe("workers")).hasMessageContaining("in use");
        active.close();
        send(one, topic, "replaced");
        List<JMSConsumer> both =
                Stream.of(one, two)
                        .map(it -> it.createSharedDurableConsumer(topic, "workers", "n IS NULL"))
                        .toList();
        send(one, topic, "a", "b");
        assertThat(both.stream().flatMap(it -> drain(it).stream()))
                .containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aSharedSubscriptionEndsWithItsLastConsumer() {
        JMSContext context = jms();
        Topic topic = context.createTopic("ticks");
        JMSConsumer first = context.createSharedConsumer(topic, "group");
        JMSConsumer second = jms().createSharedConsumer(topic, "group");
        send(context, topic, "a", "b");
        first.close();
        assertThat(drain(second)).containsExactlyInAnyOrder("a", "b");
        second.close();
        send(context, topic, "missed");
        assertThat(drain(context.createSharedConsumer(topic, "group"))).isEmpty();
    }

    @Test
    void anOrdinaryQueueWithTheNameOfASubscriptionIsLeftAlone() throws Exception {
        Queue queue = declare("jms.durable..taken", Map.of());
        JMSContext context = jms();
        send(context, queue, "kept");
        assertThatThrownBy(
                        () ->
                                context.createSharedDurableConsumer(
                                        context.createTopic("t"), "taken"))
                .hasMessageContaining("is not a subscription");
        assertThatThrownBy(() -> context.unsubscribe("taken"))
                .hasMessageContaining("is not a subscription");
        assertThat(drain(context, queue)).containsExactly("kept");
    }

    @Test
    void aClientIdHasOneConnection() {
        JMSContext first = jms("jms.clientID=sole");
        assertThatThrownBy(() -> jms("jms.clientID=sole"))
                .isInstanceOf(InvalidClientIDRuntimeException.class);
        first.close();
        assertThat(jms("jms.clientID=sole").getClientID()).isEqualTo("sole");
    }

    @Test
    void aTemporaryTopicReachesEachSubscriber() {
        JMSContext context = jms();
        TemporaryTopic topic = context.createTemporaryTopic();
        send(context, topic, "before");
        List<JMSConsumer> both =
                List.of(context.createConsumer(topic), context.createConsumer(topic));
        send(jms(), topic, "a");
        assertThat(both).allSatisfy(it -> assertThat(drain(it)).containsExactly("a"));
    }

    @Test
    void aConsumerJoinsASharedSubscriptionWhileItsLastConsumerLeaves() throws Exception {
        List<Future<?>> members = new ArrayList<>();
        try (var threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < 3; i++) {
                JMSContext context = jms();
                members.add(threads.submit(() -> joinRepeatedly(context)));
            }
            for (Future<?> member : members) {
                member.get();
            }
        }
    }

    private static void joinRepeatedly(JMSContext context) {
        for (int i = 0; i < 100; i++) {
            try (JMSConsumer consumer =
                    context.createSharedConsumer(context.createTopic("churn.a"), "churn")) {
                if (i % 3 == 0) {
                    assertThat(drain(consumer)).isEmpty();
                }
            }
        }
    }
}
