// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The deletions of auto-delete and exclusive queues that are in progress. No client waits for their
 * answer, so a declaration must wait for them or it would find what is about to disappear.
 * Thread-safe.
 */
public final class AutoDeletions {
    private final Map<String, CompletableFuture<?>> queues = new ConcurrentHashMap<>();
    private final Object membership = new Object();
    private volatile CompletableFuture<?> exchanges = CompletableFuture.completedFuture(null);

    /**
     * Runs a deletion. The returned stage completes normally even if the queue stays.
     *
     * @param mayDeleteExchanges whether the queue is bound to an auto-delete exchange
     */
    CompletionStage<?> run(
            String queue, boolean mayDeleteExchanges, Supplier<CompletionStage<?>> deletion) {
        var done = new CompletableFuture<Void>();
        queues.put(queue, done);
        if (mayDeleteExchanges) {
            synchronized (this) {
                exchanges = CompletableFuture.allOf(exchanges, done);
            }
        }
        deletion.get()
                .whenComplete(
                        (_, _) -> {
                            queues.remove(queue, done);
                            done.complete(null);
                        });
        return done;
    }

    /**
     * Returns the lock under which a consumer leaves a queue and starts its deletion. A consumer
     * that joins under the same lock therefore either finds the deletion, or prevents it.
     */
    public Object membershipLock() {
        return membership;
    }

    /** Returns the deletion of a queue, or null if none is in progress. */
    public @Nullable CompletionStage<?> ofQueue(String queue) {
        return queues.get(queue);
    }

    /** Returns the deletions that may remove an auto-delete exchange, or null if there are none. */
    public @Nullable CompletionStage<?> ofExchanges() {
        CompletableFuture<?> all = exchanges;
        return all.isDone() ? null : all;
    }
}
