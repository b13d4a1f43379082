// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** A completion stage that completes on the caller's chosen executor. Thread-safe. */
final class RepliedStage<T> {
    private final CompletableFuture<T> stage = new CompletableFuture<>();
    private final Executor executor;

    RepliedStage(Executor executor) {
        this.executor = executor;
    }

    CompletionStage<T> stage() {
        return stage;
    }

    void complete(T value) {
        tell(() -> stage.complete(value));
    }

    void refuse(Refusal refusal) {
        tell(() -> stage.completeExceptionally(new RefusedException(refusal)));
    }

    void refuse(Reason reason, String message) {
        refuse(new Refusal(reason, message));
    }

    /** Completes with {@code value}, unless there is a refusal. */
    void complete(T value, @Nullable Refusal refusal) {
        if (refusal == null) {
            complete(value);
        } else {
            refuse(refusal);
        }
    }

    private void tell(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException ended) {
            stage.cancel(false); // The caller's executor has terminated.
        }
    }
}
