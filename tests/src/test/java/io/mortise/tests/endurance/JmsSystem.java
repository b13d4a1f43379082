// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import io.mortise.spi.testing.FreePorts;

import jakarta.jms.JMSContext;
import jakarta.jms.Message;

import org.apache.qpid.jms.JmsConnectionFactory;

import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The durable queues of Artemis or ActiveMQ Classic, which the test reaches over AMQP. */
final class JmsSystem extends ProcessSystem {
    private static final String ARTEMIS =
            """
            import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
            import org.apache.activemq.artemis.core.server.JournalType;
            import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
            void main(String[] port) throws Exception {
                var configuration = new ConfigurationImpl()
                        .setJournalType(JournalType.NIO)
                        .setSecurityEnabled(false)
                        .setJMXManagementEnabled(false)
                        .setMaxDiskUsage(-1)
                        .addAcceptorConfiguration("all", "tcp://127.0.0.1:" + port[0]);
                new EmbeddedActiveMQ().setConfiguration(configuration).start();
                Thread.currentThread().join();
            }
            """;

    private static final String ACTIVEMQ =
            """
            void main(String[] port) throws Exception {
                var broker = new org.apache.activemq.broker.BrokerService();
                broker.setUseJmx(false);
                broker.addConnector("amqp://127.0.0.1:" + port[1] + "?transport.transformer=jms");
                broker.addConnector("tcp://127.0.0.1:" + port[0]);
                broker.start();
                Thread.currentThread().join();
            }
            """;

    private static final long IDLE_MILLIS = 300;

    private final int amqpPort;
    private final Map<String, List<String>> received = new HashMap<>();

    private JmsSystem(Path parent, String server, String program) throws Exception {
        super(parent.resolve(server));
        Files.writeString(folder.resolve("Server.java"), program);
        amqpPort = server.equals("artemis") ? port() : FreePorts.next();
        start(java(server, "Server.java", "" + port(), "" + amqpPort));
    }

    static JmsSystem artemis(Path parent) throws Exception {
        return new JmsSystem(parent, "artemis", ARTEMIS);
    }

    static JmsSystem activeMq(Path parent) throws Exception {
        return new JmsSystem(parent, "activemq", ACTIVEMQ);
    }

    JMSContext connect(int mode) {
        String uri = "amqp://127.0.0.1:" + amqpPort + "?jms.validatePropertyNames=false";
        return new JmsConnectionFactory(uri).createContext(mode);
    }

    @Override
    public List<String> read(String place) {
        List<String> values = received.computeIfAbsent(place, _ -> new ArrayList<>());
        try (JMSContext jms = connect(JMSContext.SESSION_TRANSACTED);
                var consumer = jms.createConsumer(jms.createQueue(place))) {
            for (String value;
                    (value = consumer.receiveBody(String.class, IDLE_MILLIS)) != null; ) {
                values.add(value);
            }
            jms.commit();
        }
        return List.copyOf(values);
    }

    @Override
    public void write(String place, List<String> values) {
        try (JMSContext jms = connect(JMSContext.SESSION_TRANSACTED)) {
            values.forEach(value -> jms.createProducer().send(jms.createQueue(place), value));
            jms.commit();
        }
    }

    /** Sends a message that a client can read only by deserializing it. */
    void writeObject(String place) {
        try (JMSContext jms = connect(JMSContext.AUTO_ACKNOWLEDGE)) {
            Message message = jms.createObjectMessage(new BigDecimal("1.5"));
            jms.createProducer().send(jms.createQueue(place), message);
        }
    }
}
