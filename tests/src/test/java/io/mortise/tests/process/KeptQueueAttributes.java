// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;

import org.apache.qpid.jms.JmsConnectionFactory;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A queue that behaves as on Artemis, and one whose dead letter route has an author and whose
 * message has a consumer's annotation. Since 0.9.0.
 */
final class KeptQueueAttributes implements KeptFeature {
    private static final String RANKED = "by-priority";
    private static final String CLAIMS = "claims";
    private static final String DEAD = "claims-dead";

    /** Prints the annotation of the first claim, and returns the claim with that annotation. */
    private static final String ANNOTATE =
            """
            /usr/bin/python3 - << 'END'
            from proton import Delivery, symbol
            from proton.utils import BlockingConnection
            connection = BlockingConnection("127.0.0.1:%d")
            receiver = connection.create_receiver("/queues/claims", credit=0)
            print((receiver.receive(timeout=60).annotations or {}).get("x-opt-note"))
            receiver.fetcher.unsettled[0].local.annotations = {symbol("x-opt-note"): "noted"}
            receiver.settle(Delivery.MODIFIED)
            connection.close()
            END
            """;

    private final BrokerProcess broker;

    KeptQueueAttributes(BrokerProcess broker) {
        this.broker = broker;
    }

    @Override
    public void fillMore() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            channel.queueDeclare(DEAD, true, false, false, null);
            Map<String, Object> arguments =
                    Map.of(
                            "x-queue-type", "quorum",
                            "x-dead-letter-exchange", "",
                            "x-dead-letter-routing-key", DEAD);
            channel.queueDeclare(CLAIMS, true, false, false, arguments);
            channel.basicPublish("", CLAIMS, null, new byte[] {1});
            channel.waitForConfirmsOrDie();
        }
        assertThat(Tool.run(broker, ANNOTATE.formatted(broker.amqpPort()))).containsExactly("None");
        send(1);
    }

    @Override
    public void check() throws Exception {
        assertThat(Tool.run(broker, ANNOTATE.formatted(broker.amqpPort())))
                .containsExactly("noted");
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            channel.basicReject(get(channel, CLAIMS).getEnvelope().getDeliveryTag(), false);
            assertThat(get(channel, DEAD).getBody()).containsExactly(1);
        }
        send(9);
        expect(9, 1);
    }

    @Override
    public void checkAgain() throws JMSException {
        send(2, 8);
        expect(8, 2);
    }

    private static Delivery get(Channel channel, String queue) throws Exception {
        var first = new CompletableFuture<Delivery>();
        channel.basicConsume(queue, false, (_, delivery) -> first.complete(delivery), _ -> {});
        return first.get(60, TimeUnit.SECONDS);
    }

    private void send(int... priorities) {
        try (JMSContext jms = connect()) {
            for (int priority : priorities) {
                jms.createProducer().setPriority(priority).send(jms.createQueue(RANKED), "job");
            }
        }
    }

    private void expect(int... priorities) throws JMSException {
        try (JMSContext jms = connect();
                JMSConsumer consumer = jms.createConsumer(jms.createQueue(RANKED))) {
            for (int priority : priorities) {
                assertThat(consumer.receive(60_000).getJMSPriority()).isEqualTo(priority);
            }
        }
    }

    private JMSContext connect() {
        return new JmsConnectionFactory(
                        "amqp://127.0.0.1:%d?jms.connectTimeout=60000".formatted(broker.amqpPort()))
                .createContext();
    }
}
