// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;

import io.mortise.spi.connector.RetriableException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A channel with consumers, which buffers their deliveries in delivery tag order. Only one thread
 * may take deliveries.
 */
final class ConsumerChannel {
    private static final int MAX_DELIVERIES = 5_000;
    private static final int MAX_BYTES = 8 << 20;
    private static final long WAIT_MILLIS = 250;

    private final Channel channel;

    /** Bounded by the prefetch count. */
    private final BlockingQueue<Received> received = new LinkedBlockingQueue<>();

    private volatile @Nullable String cancelled;

    record Received(String queue, Delivery delivery) {}

    ConsumerChannel(RabbitConnection connection, int prefetch) throws IOException {
        channel = connection.openChannel();
        channel.basicQos(prefetch);
    }

    void consume(String queue, Map<String, Object> arguments) throws IOException {
        channel.basicConsume(
                queue,
                false,
                arguments,
                (_, delivery) -> received.add(new Received(queue, delivery)),
                (String _) -> cancelled = queue);
    }

    /**
     * Returns the next deliveries, waiting briefly if there are none.
     *
     * @throws Exception if the channel is closed or a consumer was cancelled
     */
    List<Received> take() throws Exception {
        if (!channel.isOpen()) {
            throw Failures.explain(channel.getCloseReason());
        }
        String gone = cancelled;
        // The buffered deliveries of a deleted queue exist nowhere else, so return them before
        // failing.
        if (gone != null && received.stream().noneMatch(it -> it.queue().equals(gone))) {
            throw new RetriableException(
                    "RabbitMQ cancelled the consumer: queue " + gone + " is deleted or down", null);
        }
        List<Received> taken = new ArrayList<>();
        long bytes = 0;
        Received next = received.poll(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        while (next != null) {
            taken.add(next);
            bytes += next.delivery().getBody().length;
            next = taken.size() < MAX_DELIVERIES && bytes < MAX_BYTES ? received.poll() : null;
        }
        return taken;
    }

    /** Acknowledges a delivery and all before it. */
    void acknowledgeUpTo(Received last) throws IOException {
        channel.basicAck(last.delivery().getEnvelope().getDeliveryTag(), true);
    }

    /** Closes the channel, which cancels its consumers. */
    void close() throws IOException {
        channel.abort();
    }
}
