// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.queue.Queue;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Notifies callers when a queue has counted all durable messages in the log. Until then, a full
 * queue may report that it has room. Concurrent callers share one count request. Thread-safe.
 */
final class CountedMessages {
    private final Queue queue;
    private @Nullable CompletableFuture<Void> looking;
    private @Nullable CompletableFuture<Void> next;

    CountedMessages(Queue queue) {
        this.queue = queue;
    }

    /** Completes when all messages that were durable before this call are counted. */
    CompletionStage<Void> counted() {
        CompletableFuture<Void> first;
        synchronized (this) {
            if (looking != null) { // the running count may miss the caller's messages
                next = next == null ? new CompletableFuture<>() : next;
                return next;
            }
            first = new CompletableFuture<>();
            looking = first;
        }
        look(first);
        return first;
    }

    private void look(CompletableFuture<Void> told) {
        queue.counts(Runnable::run)
                .whenComplete(
                        (_, _) -> {
                            CompletableFuture<Void> following = startNext();
                            told.complete(null);
                            if (following != null) {
                                look(following);
                            }
                        });
    }

    private synchronized @Nullable CompletableFuture<Void> startNext() {
        looking = next;
        next = null;
        return looking;
    }
}
