// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the entries that a follower has received and not applied, all of which Ratis keeps on the
 * heap. The follower first withholds its replies, which stops the leader after a few requests. The
 * leader sends more when those time out, so a second limit refuses requests.
 *
 * <p>Neither limit holds while all committed entries are applied, because only further replies can
 * then commit the rest. Thread-safe.
 */
final class ApplyBacklog {
    static final long DELAY_BYTES = 16 << 20;
    static final long MAX_BYTES = 40 << 20;

    private record Request(long lastIndex, int bytes) {}

    private final Queue<Request> requests = new ArrayDeque<>();
    private long bytes;
    private long appliedIndex;
    private long commitIndex;
    private CompletableFuture<Void> small = CompletableFuture.completedFuture(null);

    ApplyBacklog(long appliedIndex) {
        this.appliedIndex = appliedIndex;
        this.commitIndex = appliedIndex;
    }

    synchronized void requireRoom(long committed) throws IOException {
        if (bytes > MAX_BYTES && appliedIndex < committed) {
            throw new IOException(
                    "this member has yet to apply " + (bytes >> 20) + " MB of entries");
        }
    }

    synchronized void appended(long lastIndex, int requestBytes) {
        requests.add(new Request(lastIndex, requestBytes));
        bytes += requestBytes;
    }

    /** Returns a future that completes when the leader may send more. */
    synchronized CompletableFuture<Void> whenSmall(long committed) {
        commitIndex = Math.max(commitIndex, committed);
        if (isLarge() && small.isDone()) {
            small = new CompletableFuture<>();
        }
        return small;
    }

    void applied(long index) {
        CompletableFuture<Void> released;
        synchronized (this) {
            appliedIndex = index;
            while (!requests.isEmpty() && requests.element().lastIndex() <= index) {
                bytes -= requests.remove().bytes();
            }
            if (isLarge()) {
                return;
            }
            released = small;
        }
        released.complete(null);
    }

    private boolean isLarge() {
        return bytes > DELAY_BYTES && appliedIndex < commitIndex;
    }
}
