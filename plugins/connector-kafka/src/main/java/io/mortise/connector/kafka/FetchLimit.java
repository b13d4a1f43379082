// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import java.time.Duration;

/**
 * Reduces the size of a source's fetches while the line is too slow for them. Kafka's consumer
 * would discard a response that outlasts its request timeout, and repeat the same request for ever.
 */
final class FetchLimit {
    /** The polling time between two measurements, which is half the default request timeout. */
    private static final long WINDOW_NANOS = Duration.ofSeconds(15).toNanos();

    private static final int FETCHES_PER_WINDOW = 3;
    private static final int GROWTH = 4;

    /** Less than this in a window indicates an outage rather than a slow response. */
    private static final int MIN_WINDOW_BYTES = 12 << 10;

    private final long configuredBytes;
    private long bytes;
    private long polledNanos;
    private long receivedBefore;
    private long fetchesBefore;

    FetchLimit(long configuredBytes) {
        this.configuredBytes = configuredBytes;
        this.bytes = configuredBytes;
    }

    /** Returns the value for {@code fetch.max.bytes}. */
    int bytes() {
        return (int) bytes;
    }

    /** Starts a measurement at the consumer's totals of received bytes and completed fetches. */
    void begin(long received, long fetches) {
        polledNanos = 0;
        receivedBefore = received;
        fetchesBefore = fetches;
    }

    /** Adds the duration of a poll. The consumer receives nothing between polls. */
    void polled(long nanos) {
        polledNanos += nanos;
    }

    /** Returns true if the measurement is long enough for {@link #adjust}. */
    boolean isDue() {
        return polledNanos >= WINDOW_NANOS;
    }

    /** Ends a measurement and starts the next. Returns true if the limit has changed. */
    boolean adjust(long received, long fetches) {
        long windowBytes = received - receivedBefore;
        long fitting = windowBytes / FETCHES_PER_WINDOW;
        boolean tooLarge =
                fetches == fetchesBefore && windowBytes >= MIN_WINDOW_BYTES && fitting < bytes / 2;
        long before = bytes;
        if (tooLarge || fitting >= bytes * GROWTH) {
            bytes = Math.min(fitting, configuredBytes);
        }
        begin(received, fetches);
        return bytes != before;
    }
}
