// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import io.mortise.kernel.load.Sample.Traffic;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.Readings;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the samples of the last hour in memory. Every counter named {@code
 * mortise_NAME_publishes_total} defines a protocol. Only precomputed values are read, so the cost
 * of a sample does not depend on the number of topics or sessions. Thread-safe.
 */
public final class Statistics implements AutoCloseable {
    /** The interval between samples. */
    public static final long INTERVAL_MILLIS = 5_000;

    /** How long samples are retained. */
    public static final long KEPT_SECONDS = 3_600;

    private static final long KEPT_SAMPLES = KEPT_SECONDS * 1_000 / INTERVAL_MILLIS;
    private static final String PREFIX = "mortise_";
    private static final String CONNECTIONS = "_connections";
    private static final String PUBLISHES = "_publishes_total";
    private static final String DELIVERIES = "_deliveries_total";
    private static final String RECEIVED = "_received_bytes_total";
    private static final String SENT = "_sent_bytes_total";
    private static final List<String> OF_PROTOCOLS =
            List.of(CONNECTIONS, PUBLISHES, DELIVERIES, RECEIVED, SENT);

    private static final String TOPICS = "mortise_broker_topics";
    private static final String CONNECTED = "mortise_session_connected";
    private static final String DISCONNECTED = "mortise_session_disconnected";
    private static final String RETAINED = "mortise_session_retained_messages";
    private static final String READY = "mortise_queue_ready_messages";
    private static final String IN_FLIGHT = "mortise_queue_in_flight_messages";
    private static final String DELAYED = "mortise_queue_delayed_messages";
    private static final String APPENDED = "mortise_partition_appended_bytes_total";
    private static final String HEAP = "mortise_process_heap_bytes";
    private static final String CPU = "mortise_process_cpu_seconds_total";
    private static final Set<String> OF_BROKER =
            Set.of(
                    TOPICS,
                    CONNECTED,
                    DISCONNECTED,
                    RETAINED,
                    READY,
                    IN_FLIGHT,
                    DELAYED,
                    APPENDED,
                    HEAP,
                    CPU);

    private final BrokerMetrics metrics;
    private final Clock clock;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private final Registration sampling;

    /**
     * The sequence number of the next sample. It starts at the wall-clock time, so that the numbers
     * of an earlier broker run are lower.
     */
    private long next;

    // Used only by the sampling task.
    private Readings before;
    private long beforeNanos;

    /**
     * A range of consecutive samples.
     *
     * @param next the sequence number with which to request later samples
     * @param samples the samples, oldest first
     */
    public record Excerpt(long intervalMillis, long next, List<Sample> samples) {}

    /** Takes the first sample, whose rates are zero, and samples periodically until closed. */
    public Statistics(BrokerMetrics metrics, Clock clock, Scheduler scheduler) {
        this.metrics = metrics;
        this.clock = clock;
        this.next = clock.wallMillis();
        this.before = metrics.read(Statistics::wanted);
        this.beforeNanos = clock.nanoTime();
        add(sample(before, 1));
        this.sampling =
                scheduler.repeat(this::sample, TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS));
    }

    /**
     * Returns the newest samples.
     *
     * @param from {@link Excerpt#next} of an earlier result; a number outside the retained range
     *     selects all samples
     * @param seconds the maximum age of the samples
     */
    public synchronized Excerpt since(long from, long seconds) {
        long fresh = from > next ? KEPT_SAMPLES : next - from;
        long wanted = Math.min(fresh, Math.ceilDiv(seconds * 1_000, INTERVAL_MILLIS));
        long older = Math.max(0, samples.size() - wanted);
        return new Excerpt(INTERVAL_MILLIS, next, samples.stream().skip(older).toList());
    }

    private static boolean wanted(String name) {
        for (String suffix : OF_PROTOCOLS) {
            if (name.endsWith(suffix)) {
                return true;
            }
        }
        return OF_BROKER.contains(name);
    }

    private void sample() {
        Readings now = metrics.read(Statistics::wanted);
        long nowNanos = clock.nanoTime();
        add(sample(now, Math.max(1, nowNanos - beforeNanos) / 1e9));
        before = now;
        beforeNanos = nowNanos;
    }

    private synchronized void add(Sample sample) {
        if (samples.size() == KEPT_SAMPLES) {
            samples.removeFirst();
        }
        samples.add(sample);
        next++;
    }

    private Sample sample(Readings now, double seconds) {
        Map<String, Traffic> protocols = new TreeMap<>();
        for (String name : now.names()) {
            int end = name.length() - PUBLISHES.length();
            if (name.startsWith(PREFIX) && name.endsWith(PUBLISHES) && end > PREFIX.length()) {
                protocols.put(
                        name.substring(PREFIX.length(), end).intern(),
                        traffic(name.substring(0, end), now, seconds));
            }
        }
        return new Sample(
                clock.wallMillis(),
                Collections.unmodifiableMap(protocols),
                now.count(TOPICS),
                now.count(CONNECTED) + now.count(DISCONNECTED),
                now.count(RETAINED),
                now.count(READY) + now.count(IN_FLIGHT) + now.count(DELAYED),
                rate(APPENDED, now, seconds),
                now.count(HEAP),
                rate(CPU, now, seconds));
    }

    private Traffic traffic(String prefix, Readings now, double seconds) {
        return new Traffic(
                now.count(prefix + CONNECTIONS),
                rate(prefix + PUBLISHES, now, seconds),
                rate(prefix + DELIVERIES, now, seconds),
                rate(prefix + RECEIVED, now, seconds),
                rate(prefix + SENT, now, seconds));
    }

    /** Returns a rate rounded to three decimals, which keeps responses short. */
    private double rate(String name, Readings now, double seconds) {
        return Math.rint(now.rate(name, before, seconds) * 1_000) / 1_000;
    }

    @Override
    public void close() {
        sampling.close();
    }
}
