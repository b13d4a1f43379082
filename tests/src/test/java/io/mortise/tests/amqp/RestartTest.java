// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** What was declared as durable, and confirmed, is there after a restart; the rest is not. */
@Tag("no-rerun")
class RestartTest {
    @Test
    void durableThingsAreThereAndAcknowledgedMessagesAreNot(@TempDir Path data) throws Exception {
        try (AmqpBroker broker = AmqpBroker.start(data);
                Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("events", "topic", true, false, Map.of("a", "b"));
            channel.exchangeDeclare("behind", "fanout", true);
            channel.exchangeDeclare("brief", "topic", false);
            channel.exchangeBind("behind", "events", "#");
            channel.queueDeclare("orders", true, false, false, Map.of("x-queue-type", "quorum"));
            channel.queueDeclare("copies", true, false, false, null);
            channel.queueDeclare("gone", false, false, false, null);
            channel.queueBind("orders", "events", "order.*");
            channel.queueBind("orders", "brief", "order.*");
            channel.queueBind("copies", "behind", "");
            channel.confirmSelect();
            channel.basicPublish("events", "order.1", null, "one".getBytes(UTF_8));
            channel.basicPublish("events", "order.2", null, "two".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(10_000);
            GetResponse one = channel.basicGet("orders", false);
            channel.basicAck(one.getEnvelope().getDeliveryTag(), false);
            assertThat(channel.messageCount("orders")).isEqualTo(1);
        }
        try (AmqpBroker broker = AmqpBroker.start(data);
                Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            assertThat(text(channel.basicGet("orders", true))).isEqualTo("two");
            assertThat(channel.messageCount("copies")).isEqualTo(2);
            channel.exchangeDeclare("events", "topic", true, false, Map.of("a", "b"));
            channel.queueDeclare("orders", true, false, false, Map.of("x-queue-type", "quorum"));
            channel.confirmSelect();
            channel.basicPublish("events", "order.3", true, null, "three".getBytes(UTF_8));
            channel.waitForConfirmsOrDie(10_000);
            assertThat(text(channel.basicGet("orders", true))).isEqualTo("three");
            assertThat(channel.messageCount("copies")).isEqualTo(3);
            assertThat(fails(connection, it -> it.queueDeclarePassive("gone"))).isTrue();
            assertThat(fails(connection, it -> it.exchangeDeclarePassive("brief"))).isTrue();
        }
    }

    private static String text(GetResponse response) {
        assertThat(response).isNotNull();
        return new String(response.getBody(), UTF_8);
    }

    private interface Call {
        void on(Channel channel) throws IOException;
    }

    private static boolean fails(Connection connection, Call call) throws IOException {
        try {
            call.on(connection.createChannel());
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
