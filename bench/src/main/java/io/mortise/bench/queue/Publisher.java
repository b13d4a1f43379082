// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * Publishes messages in batches to a topic's only partition, with many batches in flight. Not
 * thread-safe.
 */
final class Publisher {
    private static final int PER_BATCH = 64;
    private static final int UNDER_WAY = 64;
    private static final byte[] DUE = HeaderNames.DUE.getBytes(US_ASCII);

    private final Partition partition;
    private final ByteBuf value;
    private final ByteBuf batch = Unpooled.directBuffer();
    private final ByteBuf headers = Unpooled.buffer();
    private final BatchBuilder builder = new BatchBuilder();
    private final Semaphore underWay = new Semaphore(UNDER_WAY);
    private long number;
    private int building;

    /**
     * Creates a publisher for the topic.
     *
     * @param bytes the size of each payload, at least 8
     */
    Publisher(Topic topic, int bytes) {
        Partition led = topic.partition(0);
        if (led == null) {
            throw new IllegalStateException(topic.name() + " has no leader");
        }
        partition = led;
        byte[] random = new byte[bytes];
        new SplittableRandom(7).nextBytes(random);
        value = Unpooled.wrappedBuffer(random);
    }

    /** Rounds a number of messages down to a multiple of the batch size. */
    static int whole(int messages) {
        return messages - messages % PER_BATCH;
    }

    /**
     * Publishes a message whose payload begins with its 8-byte sequence number, starting at 0. The
     * message may stay in an incomplete batch until {@link #send} is called.
     *
     * @param dueMillis the earliest time at which queues deliver the message, or 0 for no delay
     */
    void publish(String key, long dueMillis) throws InterruptedException {
        value.setLong(0, number++);
        add(key, dueMillis);
        if (building == PER_BATCH) {
            send();
        }
    }

    /**
     * Publishes full batches of identical messages at the maximum rate, and waits until they are
     * durable.
     */
    void repeat(int messages) throws InterruptedException {
        for (int i = 0; i < PER_BATCH; i++) {
            add("a", 0);
        }
        building = 0;
        builder.finish();
        for (int i = 0; i < messages / PER_BATCH; i++) {
            append();
        }
        await();
    }

    private void add(String key, long dueMillis) {
        if (building == 0) {
            batch.clear();
            builder.begin(batch);
        }
        headers.clear();
        if (dueMillis > 0) {
            HeaderEncoder.write(headers, DUE, Unpooled.copyLong(dueMillis).array());
        }
        builder.append(
                System.currentTimeMillis(),
                Unpooled.copiedBuffer(key, US_ASCII),
                value,
                headers,
                dueMillis > 0 ? 1 : 0);
        building++;
    }

    /** Sends the current batch. */
    void send() throws InterruptedException {
        if (building > 0) {
            building = 0;
            builder.finish();
            append();
        }
    }

    /** Waits until all sent messages are durable. */
    void await() throws InterruptedException {
        underWay.acquire(UNDER_WAY);
        underWay.release(UNDER_WAY);
    }

    private void append() throws InterruptedException {
        underWay.acquire();
        Refusal refusal = refusal();
        while (refusal != null && refusal.reason() == Reason.BUSY) {
            var room = new CountDownLatch(1);
            partition.onCapacity(Runnable::run, room::countDown);
            room.await();
            refusal = refusal();
        }
        if (refusal != null) {
            throw new IllegalStateException(refusal.toString());
        }
    }

    private @Nullable Refusal refusal() {
        return partition
                .append(
                        batch.duplicate(),
                        -1,
                        Partition.Origin.BROKER,
                        AckLevel.DURABLE,
                        Runnable::run,
                        _ -> underWay.release())
                .refusal();
    }
}
