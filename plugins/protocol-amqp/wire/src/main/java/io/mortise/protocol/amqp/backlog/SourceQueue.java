// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.backlog;

import io.mortise.protocol.amqp.backlog.SourceConnection.Content;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicCancel;
import io.mortise.protocol.amqp.codec.method.BasicCancelOk;
import io.mortise.protocol.amqp.codec.method.BasicConsume;
import io.mortise.protocol.amqp.codec.method.BasicDeliver;
import io.mortise.protocol.amqp.codec.method.BasicGet;
import io.mortise.protocol.amqp.codec.method.BasicGetEmpty;
import io.mortise.protocol.amqp.codec.method.BasicGetOk;
import io.mortise.protocol.amqp.codec.method.BasicQos;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.codec.method.QueueDeclareOk;
import io.mortise.spi.runtime.Clock;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * A queue in RabbitMQ, from which messages are taken in batches. Not thread-safe.
 *
 * <p>Each batch has its own consumer, whose prefetch count is the batch's size, and which is
 * cancelled before anything is acknowledged. RabbitMQ therefore sends no message that was not asked
 * for. Returning one would count towards a quorum queue's delivery limit, and may reorder it.
 */
final class SourceQueue {
    private static final long RECOUNT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SourceConnection connection;
    private final String name;
    private final int maxMessageBytes;
    private final Clock clock;
    private int batches;

    record Delivery(long tag, String exchange, String routingKey, Content content) {}

    interface Receiver {
        void accept(Delivery delivery) throws Obstacle, InterruptedException;
    }

    SourceQueue(SourceConnection connection, String name, int maxMessageBytes, Clock clock) {
        this.connection = connection;
        this.name = name;
        this.maxMessageBytes = maxMessageBytes;
        this.clock = clock;
    }

    /** Returns the counts of ready messages and consumers, after all earlier acknowledgements. */
    QueueDeclareOk count() throws IOException, Obstacle {
        requestCount();
        return connection.await(QueueDeclareOk.class);
    }

    private void requestCount() {
        connection.send(
                new QueueDeclare(0, name, true, false, false, false, false, FieldTable.EMPTY));
    }

    /**
     * Takes up to {@code count} messages with a consumer, whose end deletes an auto-delete queue.
     * There are fewer if some have expired or another client has taken them.
     */
    void consume(int count, Receiver receiver) throws IOException, Obstacle, InterruptedException {
        String tag = "mortise-import-" + ++batches;
        connection.send(new BasicQos(0, count, false));
        connection.send(
                new BasicConsume(0, name, tag, false, false, false, false, FieldTable.EMPTY));
        try {
            receiveUntilCancelled(tag, count, receiver);
        } catch (Obstacle obstacle) {
            connection.send(new BasicCancel(tag, true));
            throw obstacle;
        }
    }

    private void receiveUntilCancelled(String tag, int count, Receiver receiver)
            throws IOException, Obstacle, InterruptedException {
        int received = 0;
        boolean cancelled = false;
        long deliveryNanos = clock.nanoTime();
        long recountNanos = deliveryNanos;
        while (true) {
            boolean complete = false;
            switch (connection.poll()) {
                case BasicDeliver it -> {
                    receiver.accept(read(it.deliveryTag(), it.exchange(), it.routingKey()));
                    complete = ++received == count;
                    deliveryNanos = clock.nanoTime();
                    recountNanos = deliveryNanos;
                }
                case QueueDeclareOk it -> complete = it.messageCount() == 0;
                case BasicCancel _ -> throw new Obstacle("RabbitMQ's queue is deleted or down");
                case BasicCancelOk _ -> {
                    return;
                }
                case null, default -> connection.checkTimeout(deliveryNanos);
            }
            long now = clock.nanoTime();
            if (!cancelled && (complete || now - deliveryNanos > STALL_NANOS)) {
                connection.send(new BasicCancel(tag, false));
                cancelled = true;
            } else if (!cancelled && now - recountNanos > RECOUNT_NANOS) {
                requestCount();
                recountNanos = now;
            }
        }
    }

    /** Like {@link #consume}, without a consumer and with one round trip for each message. */
    void get(int count, Receiver receiver) throws IOException, Obstacle, InterruptedException {
        for (int i = 0; i < count; i++) {
            connection.send(new BasicGet(0, name, false));
            long start = clock.nanoTime();
            var answer = connection.poll();
            while (!(answer instanceof BasicGetOk it)) {
                if (answer instanceof BasicGetEmpty) {
                    return;
                }
                connection.checkTimeout(start);
                answer = connection.poll();
            }
            receiver.accept(read(it.deliveryTag(), it.exchange(), it.routingKey()));
        }
    }

    private Delivery read(long tag, String exchange, String routingKey)
            throws IOException, Obstacle {
        return new Delivery(tag, exchange, routingKey, connection.content(maxMessageBytes));
    }

    /** Removes a delivered message, and all earlier ones if {@code multiple} is true. */
    void acknowledge(long tag, boolean multiple) {
        connection.send(new BasicAck(tag, multiple));
    }
}
