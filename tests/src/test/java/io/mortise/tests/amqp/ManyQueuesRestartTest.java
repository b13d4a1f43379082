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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** A broker whose small heap is nearly full of queues starts again with all their messages. */
@Tag("deep")
class ManyQueuesRestartTest {
    private static final int QUEUES = 22_000;

    @Test
    @Timeout(900)
    void everyQueueHasItsMessageAfterAKill(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerProcess(directory)) {
            broker.under("env", "MORTISE_JAVA_OPTS=-Xmx128m").start();
            var factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(broker.amqpPort());
            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                for (int i = 0; i < QUEUES; i++) {
                    channel.queueDeclare("q" + i, true, false, false, null);
                    channel.basicPublish(
                            "", "q" + i, MessageProperties.PERSISTENT_BASIC, new byte[1]);
                }
                channel.waitForConfirmsOrDie();
            }

            broker.kill();
            broker.start();

            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                for (int i = 0; i < QUEUES; i++) {
                    assertThat(channel.messageCount("q" + i)).as("queue %d", i).isOne();
                }
            }
        }
    }
}
