// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;

import org.apache.qpid.jms.JmsConnectionFactory;

/** A durable JMS subscription with a selector and a backlog. Since 0.8.0. */
final class KeptSubscription implements KeptFeature {
    private static final String TOPIC = "alerts.fire";
    private static final long RECEIVE_MILLIS = 60_000;

    private final BrokerProcess broker;

    KeptSubscription(BrokerProcess broker) {
        this.broker = broker;
    }

    @Override
    public void fill() {
        expect();
        send(1, 4, 2, 5, 6);
        expect(4);
    }

    @Override
    public void fillMore() {
        send(3, 7);
    }

    /** Sends before it subscribes, so that the stored selector decides. */
    @Override
    public void check() {
        send(0, 8);
        expect(5, 6, 7, 8);
    }

    @Override
    public void checkAgain() {
        send(1, 9);
        expect(9);
    }

    private void send(int... levels) {
        try (JMSContext jms = connect()) {
            for (int level : levels) {
                jms.createProducer()
                        .setProperty("level", level)
                        .send(jms.createTopic(TOPIC), "level " + level);
            }
        }
    }

    private void expect(int... levels) {
        try (JMSContext jms = connect();
                JMSConsumer consumer =
                        jms.createDurableConsumer(
                                jms.createTopic(TOPIC), "serious", "level > 3", false)) {
            for (int level : levels) {
                assertThat(consumer.receiveBody(String.class, RECEIVE_MILLIS))
                        .isEqualTo("level " + level);
            }
        }
    }

    private JMSContext connect() {
        return new JmsConnectionFactory(
                        "amqp://127.0.0.1:%d?jms.clientID=panel&jms.connectTimeout=60000"
                                .formatted(broker.amqpPort()))
                .createContext();
    }
}
