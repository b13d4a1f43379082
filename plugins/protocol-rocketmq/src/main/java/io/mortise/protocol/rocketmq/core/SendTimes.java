// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A histogram of the time until sends are stored, with RocketMQ's buckets. Thread-safe. */
public final class SendTimes {
    private static final long[] LIMITS_MILLIS = {
        1, 10, 50, 100, 200, 500, 1000, 2000, 3000, 4000, 5000, 10_000, Long.MAX_VALUE
    };
    private static final String[] LABELS = {
        "<=0ms",
        "0~10ms",
        "10~50ms",
        "50~100ms",
        "100~200ms",
        "200~500ms",
        "500ms~1s",
        "1~2s",
        "2~3s",
        "3~4s",
        "4~5s",
        "5~10s",
        "10s~"
    };

    private final List<LongAdder> buckets =
            Stream.generate(LongAdder::new).limit(LABELS.length).toList();
    private final LongAccumulator maxMillis = new LongAccumulator(Math::max, 0);
    private volatile long[] lastPeriod = new long[LABELS.length];

    void add(long millis) {
        int bucket = 0;
        while (millis >= LIMITS_MILLIS[bucket]) {
            bucket++;
        }
        buckets.get(bucket).increment();
        maxMillis.accumulate(millis);
    }

    void endPeriod() {
        lastPeriod = buckets.stream().mapToLong(LongAdder::sumThenReset).toArray();
    }

    /** Returns the longest time since the start. */
    public long maxMillis() {
        return maxMillis.get();
    }

    /** Returns the last complete period in the form of {@code putMessageDistributeTime}. */
    public String distribution() {
        long[] counts = lastPeriod;
        return IntStream.range(0, counts.length)
                .mapToObj(i -> "[" + LABELS[i] + "]:" + counts[i])
                .collect(Collectors.joining(" "));
    }
}
