// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static java.util.Objects.requireNonNull;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;
import io.mortise.testing.protocol.ProtocolTck;
import io.mortise.tests.distribution.Shipped;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.springframework.jms.support.JmsUtils;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/** Runs the protocol kit against the shipped bundle, with Qpid JMS. */
@Tag("system")
class Amqp10KitTest extends ProtocolTck {
    @Override
    protected Path bundle(Path scratch) {
        return Shipped.bundle("protocol-amqp");
    }

    @Override
    protected String listener() {
        return "amqp";
    }

    @Override
    protected ProtocolClient connect(InetSocketAddress address, @Nullable Login login)
            throws JMSException {
        return new JmsClient(address, login);
    }

    /** Creates the subscription that the topic's subscribers share. */
    @Override
    protected void prepare(InetSocketAddress address, Login owner, String topic)
            throws JMSException {
        try (var client = new JmsClient(address, owner)) {
            client.subscribe(topic);
        }
    }

    /** Publishes to JMS topics, and reads their shared durable subscriptions. */
    private static final class JmsClient implements ProtocolClient {
        private final Connection connection;
        private final Session session;
        private @Nullable MessageProducer producer;
        private @Nullable MessageConsumer consumer;

        JmsClient(InetSocketAddress address, @Nullable Login login) throws JMSException {
            var factory =
                    new JmsConnectionFactory(
                            "amqp://" + address.getHostString() + ":" + address.getPort());
            factory.setConnectTimeout(Amqp10Fixture.WAIT_MILLIS);
            // Without this, a receive that times out waits for the answer to a drain.
            factory.setReceiveLocalOnly(true);
            connection =
                    login == null
                            ? factory.createConnection()
                            : factory.createConnection(login.user(), login.password());
            try {
                connection.start();
                session = connection.createSession();
            } catch (JMSException refused) {
                connection.close();
                throw refused;
            }
        }

        @Override
        public void publish(String topic, String text) throws JMSException {
            if (producer == null) {
                producer = session.createProducer(null);
            }
            producer.send(session.createTopic(topic), session.createTextMessage(text));
        }

        @Override
        public void subscribe(String topic) throws JMSException {
            consumer = session.createSharedDurableConsumer(session.createTopic(topic), topic);
        }

        @Override
        public @Nullable String receive(Duration timeout) throws JMSException {
            Message message = requireNonNull(consumer).receive(Math.max(1, timeout.toMillis()));
            return message == null ? null : message.getBody(String.class);
        }

        @Override
        public void close() {
            JmsUtils.closeConnection(connection);
        }
    }
}
