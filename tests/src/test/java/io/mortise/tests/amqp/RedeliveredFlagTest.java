// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** A message without the flag {@code redelivered} has certainly not been delivered before. */
@Tag("system")
@Tag("no-rerun")
class RedeliveredFlagTest {
    @Test
    void aCrashMarksAllWaitingMessagesAndACleanStopNone(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerProcess(directory)) {
            broker.start();
            publish(broker);
            publish(broker);
            assertThat(broker.stop()).as(broker.log()).isZero();
            broker.start();
            assertThat(takesRedelivered(broker)).isFalse();

            publish(broker);
            broker.kill();
            broker.start();
            publish(broker);
            assertThat(takesRedelivered(broker)).isTrue();

            assertThat(broker.stop()).as(broker.log()).isZero();
            broker.start();
            assertThat(takesRedelivered(broker)).isTrue();
            assertThat(takesRedelivered(broker)).isFalse();
        }
    }

    private static void publish(BrokerProcess broker) throws Exception {
        try (Connection connection = connect(broker)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "jobs", MessageProperties.PERSISTENT_BASIC, new byte[1]);
            channel.waitForConfirmsOrDie();
        }
    }

    /** Takes one message. The commit makes its acknowledgement durable. */
    private static boolean takesRedelivered(BrokerProcess broker) throws Exception {
        try (Connection connection = connect(broker)) {
            Channel channel = connection.createChannel();
            channel.txSelect();
            var envelope = channel.basicGet("jobs", false).getEnvelope();
            channel.basicAck(envelope.getDeliveryTag(), false);
            channel.txCommit();
            return envelope.isRedeliver();
        }
    }

    private static Connection connect(BrokerProcess broker) throws Exception {
        var factory = new ConnectionFactory();
        factory.setPort(broker.amqpPort());
        return factory.newConnection();
    }
}
