// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.append;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/**
 * Keeps one client's requests in the order in which it sent them: ranks its records within an
 * {@link AppendRound}, and queues requests after one that has to wait. Confined to the client's
 * event loop.
 */
public final class PublishSequence {
    private @Nullable PartitionWriter lastWriter;
    private long lastRound = -1;
    private int lastRank;
    private boolean appended;

    private @Nullable ArrayDeque<Runnable> deferred;
    private int holds;
    private boolean draining;

    /**
     * Returns the lowest rank that orders a record after the client's previous one. Within one
     * partition the offset does that, so most batches have one rank and are merged as a whole.
     */
    int nextRank(long round, PartitionWriter writer) {
        if (round != lastRound) {
            return 0;
        }
        return writer.equals(lastWriter) ? lastRank : lastRank + 1;
    }

    void appended(long round, PartitionWriter writer, int rank) {
        lastRound = round;
        lastWriter = writer;
        lastRank = rank;
        appended = true;
    }

    /** Returns true if the client has appended a record since the previous call. */
    public boolean takeAppended() {
        boolean result = appended;
        appended = false;
        return result;
    }

    /** Returns true if a new request must be {@linkplain #defer deferred}. */
    public boolean isWaiting() {
        return holds > 0 || (deferred != null && !deferred.isEmpty());
    }

    /** Queues a request. The client is stalled until it has run, which bounds the queue. */
    public void defer(PublishingClient client, Runnable request) {
        if (deferred == null) {
            deferred = new ArrayDeque<>();
        }
        client.stalled();
        deferred.add(
                () -> {
                    request.run();
                    client.resumed();
                });
    }

    /** Makes later requests wait until {@link #release}. Calls are counted. */
    public void hold() {
        holds++;
    }

    public void release() {
        holds--;
        ArrayDeque<Runnable> requests = deferred;
        if (requests == null || draining) {
            return;
        }
        draining = true;
        try {
            while (holds == 0 && !requests.isEmpty()) {
                requests.remove().run();
            }
        } finally {
            draining = false;
            deferred = requests.isEmpty() ? null : requests;
        }
    }
}
