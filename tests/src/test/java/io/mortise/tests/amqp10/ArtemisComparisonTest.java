// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import jakarta.jms.Topic;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.util.List;

/** Expects the same of Artemis and Mortise for shared subscriptions, delays and transactions. */
@Tag("system")
class ArtemisComparisonTest extends Amqp10Fixture {
    private static final long HOUR_MILLIS = 3_600_000;

    private ArtemisServer artemis;

    @BeforeAll
    void startArtemis(@TempDir Path folder) throws Exception {
        artemis = new ArtemisServer(folder);
    }

    @AfterAll
    void stopArtemis() throws Exception {
        artemis.close();
    }

    List<Named<Integer>> brokers() {
        return List.of(
                Named.of("Artemis", artemis.port()), Named.of("Mortise", broker.port("amqp")));
    }

    /** Connects without prefetching, so that the test decides which consumer gets a message. */
    private JMSContext connect(int port, int sessionMode) {
        return closeLater(
                new JmsConnectionFactory(
                                "amqp://127.0.0.1:%d?jms.prefetchPolicy.all=0&jms.connectTimeout=%d"
                                        .formatted(port, WAIT_MILLIS))
                        .createContext(sessionMode));
    }

    private static String next(JMSConsumer consumer) {
        return consumer.receiveBody(String.class, WAIT_MILLIS);
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aSharedSubscriptionDividesItsMessagesAndEndsWithItsLastConsumer(int port)
            throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        Topic topic = context.createTopic("shared");
        JMSConsumer first = context.createSharedConsumer(topic, "workers");
        JMSConsumer second =
                connect(port, JMSContext.AUTO_ACKNOWLEDGE).createSharedConsumer(topic, "workers");
        send(context, topic, "a", "b", "c", "unread");

        assertThat(List.of(next(first), next(second))).containsExactly("a", "b");
        first.close();
        assertThat(next(second)).isEqualTo("c");
        second.close();
        send(context, topic, "missed");
        assertThat(drain(context.createSharedConsumer(topic, "workers"))).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aSharedDurableSubscriptionKeepsMessagesUntilItIsRemoved(int port) throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        Topic topic = context.createTopic("durable");
        context.createSharedDurableConsumer(topic, "keeper").close();
        send(context, topic, "kept", "removed");

        try (JMSConsumer consumer =
                connect(port, JMSContext.AUTO_ACKNOWLEDGE)
                        .createSharedDurableConsumer(topic, "keeper")) {
            assertThat(next(consumer)).isEqualTo("kept");
        }
        context.unsubscribe("keeper");
        assertThatThrownBy(() -> context.unsubscribe("keeper"))
                .isInstanceOf(InvalidDestinationRuntimeException.class);
        assertThat(drain(context.createSharedDurableConsumer(topic, "keeper"))).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aChangedSelectorRecreatesASubscriptionThatStaysShared(int port) throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        Topic topic = context.createTopic("selected");
        context.createSharedDurableConsumer(topic, "chooser", "n > 0").close();
        context.createProducer().setProperty("n", 9).send(topic, "old");
        JMSConsumer first = context.createSharedDurableConsumer(topic, "chooser", "n > 1");
        JMSConsumer second =
                connect(port, JMSContext.AUTO_ACKNOWLEDGE)
                        .createSharedDurableConsumer(topic, "chooser", "n > 1");
        for (int n = 1; n <= 3; n++) {
            context.createProducer().setProperty("n", n).send(topic, "n" + n);
        }

        assertThat(List.of(next(first), next(second))).containsExactly("n2", "n3");
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aClientIdSeparatesSubscriptionsOfOneName(int port) throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        JMSContext named = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        named.setClientID("named");
        Topic topic = context.createTopic("scoped");
        JMSConsumer global = context.createSharedDurableConsumer(topic, "scope");
        JMSConsumer own = named.createSharedDurableConsumer(topic, "scope");
        send(context, topic, "a");

        assertThat(List.of(next(global), next(own))).containsExactly("a", "a");
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aDelayedMessageWaitsAndHoldsUpNoOther(int port) throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        for (Destination destination :
                List.of(
                        context.createQueue("delayed-queue"),
                        context.createTopic("delayed-topic"))) {
            JMSConsumer consumer = context.createConsumer(destination);
            context.createProducer().setDeliveryDelay(HOUR_MILLIS).send(destination, "late");
            send(context, destination, "now");
            context.createProducer().setDeliveryDelay(300).send(destination, "soon");

            assertThat(List.of(next(consumer), next(consumer))).containsExactly("now", "soon");
            assertThat(drain(consumer)).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aTransactionKeepsTheDelaysOfAQueue(int port) throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        JMSContext transacted = connect(port, JMSContext.SESSION_TRANSACTED);
        Queue queue = context.createQueue("delayed-commit");
        JMSConsumer consumer = context.createConsumer(queue);
        transacted.createProducer().setDeliveryDelay(HOUR_MILLIS).send(queue, "late");
        transacted.createProducer().setDeliveryDelay(300).send(queue, "soon");
        transacted.commit();

        assertThat(next(consumer)).isEqualTo("soon");
        assertThat(drain(consumer)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aMoveTakesEffectOnlyAtItsCommit(int port) throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        JMSContext transacted = connect(port, JMSContext.SESSION_TRANSACTED);
        Queue from = context.createQueue("from");
        Topic to = context.createTopic("to");
        JMSConsumer source = transacted.createConsumer(from);
        JMSConsumer target = context.createConsumer(to);
        send(context, from, "a");

        send(transacted, to, next(source) + " rolled back");
        transacted.rollback();
        assertThat(source.receive(WAIT_MILLIS).getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        send(transacted, to, "committed");
        assertThat(drain(target)).isEmpty();
        transacted.commit();
        transacted.close();

        assertThat(next(target)).isEqualTo("committed");
        assertThat(drain(context, from)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void closingRollsBack(int port) throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        JMSContext transacted = connect(port, JMSContext.SESSION_TRANSACTED);
        Queue queue = context.createQueue("abandoned");
        send(context, queue, "a");
        send(transacted, queue, next(transacted.createConsumer(queue)) + " copied");
        transacted.close();

        JMSConsumer consumer = context.createConsumer(queue);
        assertThat(next(consumer)).isEqualTo("a");
        assertThat(drain(consumer)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aCommitCoversTheMessagesOfAClosedConsumer(int port) throws Exception {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        JMSContext transacted = connect(port, JMSContext.SESSION_TRANSACTED);
        Queue queue = context.createQueue("closed-consumer");
        send(context, queue, "a", "b");
        try (JMSConsumer consumer = transacted.createConsumer(queue)) {
            assertThat(next(consumer)).isEqualTo("a");
        }
        transacted.commit();
        transacted.close();

        assertThat(drain(context, queue)).containsExactly("b");
    }
}
