// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks a client's work that is not yet visible in the queues: messages that are being appended to
 * the log, and dead letters that are being forwarded. Confined to the connection's event loop.
 */
public final class PendingWork {
    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    private final Set<String> sources = new HashSet<>(0);
    private int messages;
    private @Nullable CompletableFuture<Void> none;

    /** Records the start of a publish. */
    public void begin() {
        messages++;
    }

    /** Records that a published message is in the log or was refused. */
    public void end() {
        CompletableFuture<Void> told = none;
        if (--messages == 0 && told != null) {
            none = null;
            told.complete(null);
        }
    }

    /** Records that the client may have caused a dead letter in a queue. */
    public void died(String queue) {
        sources.add(queue);
    }

    /** The queues that {@link #died} named since the last call. */
    public Set<String> takeSources() {
        Set<String> taken = Set.copyOf(sources);
        sources.clear();
        return taken;
    }

    /** Returns true if there is unfinished work. */
    public boolean any() {
        return messages > 0 || !sources.isEmpty();
    }

    /** Completes when no publish is in flight. */
    public CompletionStage<Void> none() {
        if (messages == 0) {
            return DONE;
        } else if (none == null) {
            none = new CompletableFuture<>();
        }
        return none;
    }
}
