// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.testing.Await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The file {@code order-clock}, without which new messages would overtake a backlog after the wall
 * clock was set back. The test cannot set the clock. It therefore seeds the file for the second
 * run, and waits until the broker has replaced it with its own. Since 0.6.0.
 */
final class KeptOrderClock implements KeptFeature {
    private static final String QUEUE = "clocked";
    private static final Duration AHEAD = Duration.ofDays(300);
    private static final int MAGIC = 0x4D4F5244;
    private static final int HEADER_BYTES = 16;

    private final BrokerProcess broker;
    private final FanoutQueues queues;
    private long seededStamp;

    KeptOrderClock(BrokerProcess broker) {
        this.broker = broker;
        this.queues = new FanoutQueues(broker);
    }

    @Override
    public void fill() throws IOException {
        seededStamp = OrderStamp.ofMillis(System.currentTimeMillis() + AHEAD.toMillis());
        byte[] body = ByteBuffer.allocate(Long.BYTES).putLong(seededStamp).array();
        var crc = new CRC32C();
        crc.update(body);
        ByteBuffer content = ByteBuffer.allocate(HEADER_BYTES + body.length);
        content.putInt(MAGIC).putInt(1).putInt(body.length).putInt((int) crc.getValue()).put(body);
        Files.write(file(), content.array());
    }

    @Override
    public void fillMore() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            queues.declare(channel, QUEUE, Map.of(), List.of("before", "after"));
        }
        publish("before");
        Await.until("the broker's own file", () -> storedStamp() > seededStamp);
    }

    @Override
    public void check() throws Exception {
        publish("after");
    }

    @Override
    public void checkAgain() throws Exception {
        assertThat(queues.drain(QUEUE)).containsExactly("before", "after");
    }

    private void publish(String exchange) throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            assertThat(queues.publish(channel, exchange, exchange)).isTrue();
        }
    }

    private long storedStamp() {
        try {
            return ByteBuffer.wrap(Files.readAllBytes(file())).getLong(HEADER_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file() {
        return broker.data().resolve("order-clock");
    }
}
