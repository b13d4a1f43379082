// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.segment;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether a log is streaming, which means that its rounds are written with direct I/O. A
 * log streams while its rounds are large on average and no reader depends on its files. Readers
 * that keep up are served from the broker's memory; one that lags needs the page cache to catch up.
 * Called under the round lock unless noted otherwise.
 */
final class Streaming {
    /**
     * The bytes that readers may fetch from the files in two intervals without ending streaming.
     */
    private static final long MAX_READ_BYTES = 4 << 20;

    /** The weight of the latest round in the average is one in this many. */
    private static final int ROUNDS = 8;

    /** A round counts as at most this many large ones, so that a single one decides nothing. */
    private static final int MAX_WEIGHT = 4;

    private final AtomicLong readBytes = new AtomicLong();
    private volatile long earlierReadBytes;
    private long averageRoundBytes;
    private boolean large;
    private boolean written;

    /**
     * Records the size of the previous round, and returns true if the next one is streamed.
     *
     * @param largeBytes the average size at which streaming starts; it ends below half of that
     */
    boolean nextRound(int previousBytes, int largeBytes) {
        if (!written) { // Earlier reads belong to the broker's recovery.
            written = true;
            readBytes.set(0);
            earlierReadBytes = 0;
        }
        long counted = Math.min(previousBytes, (long) MAX_WEIGHT * largeBytes);
        averageRoundBytes += Math.floorDiv(counted - averageRoundBytes, ROUNDS);
        large = averageRoundBytes >= (large ? largeBytes / 2 : largeBytes);
        return large && readBytes.get() + earlierReadBytes <= MAX_READ_BYTES;
    }

    /** Records a read from the log. Thread-safe. */
    void read(int bytes) {
        readBytes.addAndGet(bytes);
    }

    /** Forgets the reads before the previous call. Called periodically by a background task. */
    void endInterval() {
        earlierReadBytes = readBytes.getAndSet(0);
    }
}
