// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.Settings;
import io.mortise.spi.runtime.Clock;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One task's share of a link's bandwidth. A response is paid for after it has arrived, because its
 * size is unknown before. Unused bandwidth is saved for at most a second. Not thread-safe.
 */
final class Bandwidth {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;

    /** Zero if there is no limit. */
    private final long bytesPerSecond;

    /** The time at which all received bytes are paid for. */
    private long paidNanos;

    Bandwidth(Settings settings, int tasks, Clock clock) {
        this.clock = clock;
        this.bytesPerSecond = Math.ceilDiv(settings.integer(KafkaLink.BANDWIDTH), tasks);
        this.paidNanos = clock.nanoTime();
    }

    /** Lowers a consumer's fetch size to the bytes of one second, which keeps bursts short. */
    void limitFetches(Map<String, Object> config) {
        if (bytesPerSecond > 0) {
            long configured =
                    Long.parseLong(String.valueOf(config.get(AnswerLimit.FETCH_BYTES)).strip());
            config.put(AnswerLimit.FETCH_BYTES, (int) Math.min(configured, bytesPerSecond));
        }
    }

    void received(long bytes) {
        if (bytesPerSecond > 0) {
            long now = clock.nanoTime();
            long costNanos = (long) ((double) bytes * SECOND_NANOS / bytesPerSecond);
            paidNanos = now + Math.max(paidNanos - now, -SECOND_NANOS) + costNanos;
        }
    }

    /** Returns the time for which no fetch may begin, which is zero while bandwidth is left. */
    Duration pause() {
        return Duration.ofNanos(Math.max(0, paidNanos - clock.nanoTime()));
    }
}
