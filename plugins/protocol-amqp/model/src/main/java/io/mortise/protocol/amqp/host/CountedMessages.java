// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.queue.Queue;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tells when a queue has counted what is safe on the log: until then it may say that it has room
 * where there is none. Many who ask at once share a look. Any thread.
 */
final class CountedMessages {
    private final Queue queue;
    private @Nullable CompletableFuture<Void> looking;
    private @Nullable CompletableFuture<Void> next;

    CountedMessages(Queue queue) {
        this.queue = queue;
    }

    /** Completes when all is counted that was safe before this call. */
    CompletionStage<Void> counted() {
        CompletableFuture<Void> first;
        synchronized (this) {
            if (looking != null) { // and may have passed by already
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
                            CompletableFuture<Void> following = goOn();
                            told.complete(null);
                            if (following != null) {
                                look(following);
                            }
                        });
    }

    private synchronized @Nullable CompletableFuture<Void> goOn() {
        looking = next;
        next = null;
        return looking;
    }
}
