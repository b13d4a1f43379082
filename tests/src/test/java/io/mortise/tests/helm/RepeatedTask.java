// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Repeats a step on its own thread until it fails or is closed. */
final class RepeatedTask implements AutoCloseable {
    interface Step {
        void run() throws Exception;
    }

    private final CompletableFuture<Void> result;
    private volatile boolean closed;

    RepeatedTask(Duration pause, Step step) {
        result =
                CompletableFuture.runAsync(
                        () -> repeat(pause, step), Thread.ofPlatform().daemon()::start);
    }

    private void repeat(Duration pause, Step step) {
        try {
            while (!closed) {
                step.run();
                TimeUnit.MILLISECONDS.sleep(pause.toMillis());
            }
        } catch (Exception failure) {
            throw new CompletionException(failure);
        }
    }

    /** Throws if a step has failed. */
    void check() {
        if (result.isCompletedExceptionally()) {
            throw new AssertionError(result.exceptionNow());
        }
    }

    @Override
    public void close() {
        closed = true;
        result.join();
    }
}
