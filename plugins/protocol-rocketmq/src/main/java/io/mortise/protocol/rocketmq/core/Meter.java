// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.runtime.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts requests with their messages and bytes, and remembers the counts of the last day.
 * Thread-safe.
 */
public final class Meter {
    public static final Duration MINUTE = Duration.ofMinutes(1);
    public static final Duration HOUR = Duration.ofHours(1);
    public static final Duration DAY = Duration.ofDays(1);

    /** The counts for a period of {@code nanos} nanoseconds. */
    public record Counts(long nanos, long requests, long messages, long bytes) {
        /** Returns an amount per second of this period, which counts as at least one second. */
        public double rate(long amount) {
            return amount / Math.max(1, nanos / 1e9);
        }

        public double messageRate() {
            return rate(messages);
        }
    }

    private final Clock clock;
    private final long startNanos;
    private final LongAdder requests = new LongAdder();
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    /** Earlier totals, oldest first. The interval between samples grows with their age. */
    private final List<Counts> samples = new ArrayList<>(List.of(new Counts(0, 0, 0, 0)));

    Meter(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    void add(int messageCount, long byteCount) {
        requests.increment();
        messages.add(messageCount);
        bytes.add(byteCount);
    }

    /** Returns the counts since the meter was created. */
    public Counts total() {
        return new Counts(
                clock.nanoTime() - startNanos, requests.sum(), messages.sum(), bytes.sum());
    }

    /** Records the current totals, and thins out earlier ones so that about 40 remain. */
    synchronized void sample() {
        Counts now = total();
        samples.add(now);
        for (int i = samples.size() - 2; i > 0; i--) {
            long newer = samples.get(i + 1).nanos;
            if (newer - samples.get(i - 1).nanos < (now.nanos - newer) / 3) {
                samples.remove(i);
            }
        }
        if (now.nanos - samples.get(1).nanos >= DAY.toNanos()) {
            samples.removeFirst();
        }
    }

    /** Returns the counts since the sample whose age is nearest to {@code window}. */
    public synchronized Counts over(Duration window) {
        Counts now = total();
        long start = now.nanos - window.toNanos();
        Counts from =
                Collections.min(
                        samples, Comparator.comparingLong(it -> Math.abs(it.nanos - start)));
        return new Counts(
                now.nanos - from.nanos,
                now.requests - from.requests,
                now.messages - from.messages,
                now.bytes - from.bytes);
    }
}
