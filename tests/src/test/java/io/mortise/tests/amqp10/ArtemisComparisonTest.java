// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.testing.Await;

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
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Expects the same of Artemis and Mortise. */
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

    @ParameterizedTest
    @MethodSource("brokers")
    void aGroupStaysWithItsConsumerUntilThatCloses(int port) {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        Queue queue = context.createQueue("accounts");
        JMSConsumer first = context.createConsumer(queue);
        JMSConsumer second = connect(port, JMSContext.AUTO_ACKNOWLEDGE).createConsumer(queue);
        for (String text : List.of("a", "b", "c")) {
            context.createProducer().setProperty("JMSXGroupID", "7").send(queue, text);
        }

        assertThat(next(first)).isEqualTo("a");
        assertThat(drain(second)).isEmpty();
        assertThat(next(first)).isEqualTo("b");
        first.close();
        assertThat(next(second)).isEqualTo("c");
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void higherPrioritiesComeFirst(int port) {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        Queue queue = context.createQueue("tickets");
        Topic topic = context.createTopic("alarms");
        context.createSharedDurableConsumer(topic, "desk").close();
        for (int priority : List.of(1, 9, 4)) {
            context.createProducer()
                    .setPriority(priority)
                    .send(queue, "" + priority)
                    .send(topic, "" + priority);
        }

        for (JMSConsumer consumer :
                List.of(
                        context.createConsumer(queue),
                        context.createSharedDurableConsumer(topic, "desk"))) {
            assertThat(List.of(next(consumer), next(consumer), next(consumer)))
                    .containsExactly("9", "4", "1");
        }
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aDelayedMessageReachesTheSubscriptionsThatExistWhenItIsSent(int port) {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        JMSContext transacted = connect(port, JMSContext.SESSION_TRANSACTED);
        Topic topic = context.createTopic("reminders");
        JMSConsumer early = context.createConsumer(topic);
        context.createProducer().setDeliveryDelay(1_000).send(topic, "plain");
        transacted.createProducer().setDeliveryDelay(2_000).send(topic, "transacted");
        transacted.commit();
        JMSConsumer late = context.createConsumer(topic);

        assertThat(List.of(next(early), next(early)))
                .containsExactlyInAnyOrder("plain", "transacted");
        send(context, topic, "later");
        assertThat(next(late)).isEqualTo("later");
    }

    @ParameterizedTest
    @MethodSource("brokers")
    void aFailingJmsListenerGetsAMessageOnceOrInATransactionTenTimes(int port) {
        assertThat(attemptsOfFailingListener(port, false)).containsExactly("bad", "good");
        assertThat(attemptsOfFailingListener(port, true)).hasSize(11).endsWith("bad", "good");
    }

    private List<String> attemptsOfFailingListener(int port, boolean transacted) {
        JMSContext context = connect(port, JMSContext.AUTO_ACKNOWLEDGE);
        send(context, context.createQueue("failing"), "bad", "good");
        var containers = new DefaultJmsListenerContainerFactory();
        containers.setConnectionFactory(new JmsConnectionFactory("amqp://127.0.0.1:" + port));
        containers.setSessionTransacted(transacted);
        containers.setErrorHandler(_ -> {});
        try (var application = new AnnotationConfigApplicationContext()) {
            application.registerBean(
                    "jmsListenerContainerFactory",
                    DefaultJmsListenerContainerFactory.class,
                    () -> containers);
            application.register(FailingListener.class);
            application.refresh();
            List<String> attempts = application.getBean(FailingListener.class).attempts;
            Await.until("the good message", () -> attempts.contains("good"));
            return attempts;
        }
    }

    @EnableJms
    static class FailingListener {
        final List<String> attempts = new CopyOnWriteArrayList<>();

        @JmsListener(destination = "failing")
        public void onMessage(String text) {
            attempts.add(text);
            if (text.equals("bad")) {
                throw new IllegalStateException("cannot be processed");
            }
        }
    }
}
