// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What one client did and cannot be seen in the queues yet: messages on their way into the log, and
 * dead letters on their way to their exchange. On the connection's loop.
 */
public final class UnderWay {
    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    private final Set<String> sources = new HashSet<>(0);
    private int messages;
    private @Nullable CompletableFuture<Void> none;

    /** One more was published. */
    public void begin() {
        messages++;
    }

    /** It is in the log, or was refused. */
    public void end() {
        CompletableFuture<Void> told = none;
        if (--messages == 0 && told != null) {
            none = null;
            told.complete(null);
        }
    }

    /** In that queue something may have died by what the client did. */
    public void died(String queue) {
        sources.add(queue);
    }

    /** The queues that {@link #died} named since the last call. */
    public Set<String> takeSources() {
        Set<String> taken = Set.copyOf(sources);
        sources.clear();
        return taken;
    }

    /** Whether there is something. */
    public boolean any() {
        return messages > 0 || !sources.isEmpty();
    }

    /** Completes once no message is on its way into the log. */
    public CompletionStage<Void> none() {
        if (messages == 0) {
            return DONE;
        } else if (none == null) {
            none = new CompletableFuture<>();
        }
        return none;
    }
}
