// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the event time that each input partition has reached.
 *
 * <p>A partition reaches a time by a record of its own, or by waiting. A producer's batches for
 * different partitions arrive in any order, but within a few seconds of each other. So once the
 * task has seen a time anywhere, and has received what a partition stored until that wait ended,
 * the partition has nothing older to deliver. This one rule covers partitions that are empty,
 * silent, excluded by WHERE, or written by a device whose clock is slow.
 *
 * <p>Nothing is stored. After a start, all partitions are at time 0, which only delays results.
 */
final class PartitionTimes {
    private static final long MIN_WAIT_MILLIS = 1_000;
    private static final long MAX_WAIT_MILLIS = 5_000;
    private static final long SAMPLE_MILLIS = 100;
    private static final int MAX_SAMPLES = 4_096;

    private final Map<SinkPartition, Progress> partitions = new HashMap<>();
    private final Clock clock;
    private final long startNanos;
    private final long waitMillis;

    /**
     * The part of the grace that the wait has used up, and that live results need not wait again.
     */
    private final long creditMillis;

    /** Earlier values of {@link #highestMillis}, by the milliseconds since the start. */
    private final TreeMap<Long, Long> samples = new TreeMap<>();

    private long highestMillis;
    private @Nullable Progress slowest;

    private static final class Progress {
        private long timeMillis;
    }

    PartitionTimes(List<SinkPartition> inputs, long graceMillis, Clock clock) {
        inputs.forEach(it -> partitions.put(it, new Progress()));
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.waitMillis = Math.clamp(graceMillis, MIN_WAIT_MILLIS, MAX_WAIT_MILLIS);
        this.creditMillis = Math.min(waitMillis, graceMillis);
        findSlowest();
    }

    /** Returns the latest time of any record. */
    long highestMillis() {
        return highestMillis;
    }

    /** Returns the time that all partitions have reached. */
    long commonMillis() {
        return slowest == null ? highestMillis : Math.min(highestMillis, slowest.timeMillis);
    }

    void observe(SinkRecord record, long timeMillis) {
        highestMillis = Math.max(highestMillis, timeMillis);
        // A replayed dead letter belongs to no input partition.
        Progress progress = partitions.get(new SinkPartition(record.topic(), record.partition()));
        if (progress != null && timeMillis > progress.timeMillis) {
            progress.timeMillis = timeMillis;
            if (progress.equals(slowest)) {
                findSlowest();
            }
        }
    }

    /** Advances the partitions for which the task has waited long enough. Called in a flush. */
    void expireWaits(Output output) {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos);
        sample(elapsed);
        partitions.forEach(
                (name, progress) -> {
                    long received = elapsed - TimeUnit.NANOSECONDS.toMillis(output.lagNanos(name));
                    Map.Entry<Long, Long> seen = samples.floorEntry(received - waitMillis);
                    if (seen != null) {
                        progress.timeMillis =
                                Math.max(progress.timeMillis, seen.getValue() + creditMillis);
                    }
                });
        findSlowest();
        while (!samples.isEmpty()
                && samples.firstEntry().getValue() + creditMillis <= commonMillis()) {
            samples.pollFirstEntry();
        }
    }

    /** Returns the partitions that have not reached a time, the slowest first. */
    List<SinkPartition> before(long timeMillis) {
        return partitions.entrySet().stream()
                .filter(it -> it.getValue().timeMillis < timeMillis)
                .sorted(Comparator.comparingLong(it -> it.getValue().timeMillis))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Rounding a sample up, or replacing it by a later one, only prolongs a wait. */
    private void sample(long elapsedMillis) {
        if (highestMillis > (samples.isEmpty() ? 0 : samples.lastEntry().getValue())) {
            if (samples.size() == MAX_SAMPLES) {
                samples.pollLastEntry();
            }
            samples.put(Math.ceilDiv(elapsedMillis, SAMPLE_MILLIS) * SAMPLE_MILLIS, highestMillis);
        }
    }

    private void findSlowest() {
        for (Progress progress : partitions.values()) {
            if (slowest == null || progress.timeMillis < slowest.timeMillis) {
                slowest = progress;
            }
        }
    }
}
