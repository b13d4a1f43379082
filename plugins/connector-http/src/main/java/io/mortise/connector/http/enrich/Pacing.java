// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.enrich;

import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Adapts the number of requests in flight and the size of batches to the server. The requests drain
 * at the end of each batch, so a long batch is efficient, but it delays its results. Not
 * thread-safe.
 */
final class Pacing {
    private static final double BATCH_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final double BATCH_OUTPUT_BYTES = 8 << 20;
    private static final double MAX_GROWTH = 8;

    /** What the broker counts for each record and header. */
    private static final int OVERHEAD_BYTES = 100;

    private final int maxRequests;
    private double requests;
    private long batchBytes;

    Pacing(int maxRequests) {
        this.maxRequests = maxRequests;
        this.requests = maxRequests;
        this.batchBytes = 2L * OVERHEAD_BYTES * maxRequests;
    }

    int requests() {
        return (int) requests;
    }

    long batchBytes() {
        return batchBytes;
    }

    /** Allows one more request in flight after each full round of successes. */
    void succeeded() {
        requests = Math.min(maxRequests, requests + 1 / requests);
    }

    /**
     * Halves the requests, so that later ones cannot keep using up a quota that the first needs.
     */
    void failed() {
        requests = Math.max(1, requests / 2);
    }

    /** Sizes the next batch from the time and the output of completed records. */
    void completed(List<SinkRecord> records, long nanos, long outputBytes) {
        double bytes = records.stream().mapToLong(Pacing::sizeOf).sum();
        double oneRound = bytes * requests / Math.max(1, records.size());
        double byTime = Math.min(bytes * BATCH_NANOS / Math.max(1, nanos), batchBytes * MAX_GROWTH);
        double byOutput = bytes * BATCH_OUTPUT_BYTES / Math.max(1, outputBytes);
        batchBytes = (long) Math.min(Math.max(oneRound, byTime), byOutput);
    }

    private static long sizeOf(SinkRecord record) {
        long bytes = OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            bytes += OVERHEAD_BYTES + length(header.value());
        }
        return bytes;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
