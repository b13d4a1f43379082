// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Keeps a fixed number of records in flight. The run fails unless the topic has grown by exactly
 * the acknowledged records.
 */
final class ProducerWindow {
    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);

    interface Client {
        /** The callback gets null once the record is acknowledged. */
        void send(byte[] value, Consumer<@Nullable Throwable> callback);

        long storedRecords() throws IOException;
    }

    private final Histogram latencies = new AtomicHistogram(LONGEST_NANOS, 3);
    private final AtomicLong acknowledged = new AtomicLong();
    private final Options options;
    private final Client client;
    private final Semaphore window;
    private final byte[] value;
    private volatile boolean recording;

    ProducerWindow(Options options, Client client) {
        this.options = options;
        this.client = client;
        window = new Semaphore(options.number("window"));
        value = new byte[options.number("size")];
        new Random(1).nextBytes(value);
    }

    /** Runs the benchmark and prints one line of {@code key=value} pairs. */
    void report() throws IOException, InterruptedException {
        String pids = options.text("pids");
        long storedBefore = client.storedRecords();
        send(options.number("warmup"));
        double cpuBefore = ProcessUsage.cpuSeconds(pids);
        long before = acknowledged.get();
        int seconds = options.number("seconds");
        recording = true;
        send(seconds);
        long count = acknowledged.get() - before;
        double cpu = ProcessUsage.cpuSeconds(pids) - cpuBefore;
        window.acquire(options.number("window"));
        long stored = client.storedRecords() - storedBefore;
        if (stored != acknowledged.get()) {
            Run.fail(
                    "%s records were acknowledged, and %d were stored"
                            .formatted(acknowledged, stored));
        }
        System.out.printf(
                Locale.ROOT,
                "rate=%d p50_ms=%.1f p99_ms=%.1f cpu_us=%.2f%n",
                count / seconds,
                latencies.getValueAtPercentile(50) / 1e6,
                latencies.getValueAtPercentile(99) / 1e6,
                cpu * 1e6 / count);
    }

    private void send(int seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (deadline - System.nanoTime() > 0) {
            window.acquire();
            long sentNanos = System.nanoTime();
            client.send(value, failure -> completed(sentNanos, failure));
        }
    }

    private void completed(long sentNanos, @Nullable Throwable failure) {
        if (failure != null) {
            Run.fail(failure);
        }
        acknowledged.incrementAndGet();
        if (recording) {
            latencies.recordValue(Math.min(System.nanoTime() - sentNanos, LONGEST_NANOS));
        }
        window.release();
    }
}
