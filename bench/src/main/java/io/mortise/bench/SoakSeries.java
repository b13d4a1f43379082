// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.HdrHistogram.Histogram;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The messages of one protocol in {@link Soak}. A payload begins with its number, which determines
 * when it is due. A latency counts for the minute in which its message was due, so a pause shows in
 * every message that it delayed. Thread-safe.
 */
final class SoakSeries {
    private static final int PAYLOAD_BYTES = 1024;
    private static final long SPIKE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String protocol;
    private final int perSecond;
    private final List<Histogram> minutes;
    private final BitSet received = new BitSet();
    private volatile long startNanos;
    private int duplicates;
    private int lastSpikeSecond = -1;

    SoakSeries(String protocol, int perSecond, int minutes) {
        this.protocol = protocol;
        this.perSecond = perSecond;
        this.minutes = Stream.generate(() -> new Histogram(2)).limit(minutes).toList();
    }

    String protocol() {
        return protocol;
    }

    /** Sends each message when it is due. */
    void send(SoakClients.Sender sender, long firstDueNanos) throws Exception {
        startNanos = firstDueNanos;
        for (int number = 0; number < minutes.size() * 60 * perSecond; number++) {
            for (long ahead; (ahead = dueNanos(number) - System.nanoTime()) > 0; ) {
                LockSupport.parkNanos(ahead);
            }
            byte[] payload = new byte[PAYLOAD_BYTES];
            ThreadLocalRandom.current().nextBytes(payload);
            sender.send(number, ByteBuffer.wrap(payload).putInt(number).array());
        }
    }

    private long dueNanos(int number) {
        return startNanos + number * 1_000_000_000L / perSecond;
    }

    synchronized void received(byte[] payload) {
        int number = ByteBuffer.wrap(payload).getInt();
        if (received.get(number)) {
            duplicates++;
            return;
        }
        received.set(number);
        long nanos = System.nanoTime() - dueNanos(number);
        int second = number / perSecond;
        minutes.get(second / 60).recordValue(nanos);
        if (nanos > SPIKE_NANOS && second > lastSpikeSecond) {
            lastSpikeSecond = second;
            System.err.printf("%s %s took %d ms%n", Instant.now(), protocol, nanos / 1_000_000);
        }
        if (isComplete(second / 60)) {
            notifyAll();
        }
    }

    private boolean isComplete(int minute) {
        return minutes.get(minute).getTotalCount() == 60L * perSecond;
    }

    /** Returns the latencies of a minute once all its messages have arrived. */
    synchronized Histogram await(int minute) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(4);
        while (!isComplete(minute)) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0) {
                throw new IllegalStateException(
                        "message %d of %s has not arrived"
                                .formatted(received.nextClearBit(0), protocol));
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        return minutes.get(minute);
    }

    synchronized int duplicates() {
        return duplicates;
    }
}
