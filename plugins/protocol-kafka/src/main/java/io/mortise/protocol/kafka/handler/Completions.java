// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.mapping.RefusalErrors;

import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tracks the asynchronous operations that one response waits for. */
final class Completions {
    private static final Logger LOG = LoggerFactory.getLogger(Completions.class);

    /** A callback for a failed operation. */
    interface Failure {
        void failed(Errors error, String message);
    }

    private final List<CompletableFuture<?>> stages = new ArrayList<>();

    /** Adds an operation. Its callback runs before the task passed to {@link #then}. */
    <T> void add(
            CompletionStage<T> stage, java.util.function.Consumer<T> success, Failure failure) {
        stages.add(
                stage.handle(
                                (value, thrown) -> {
                                    if (thrown == null) {
                                        success.accept(value);
                                    } else {
                                        tell(thrown, failure);
                                    }
                                    return null;
                                })
                        .toCompletableFuture());
    }

    /** Adds an operation that has no result. */
    void add(CompletionStage<Void> stage, Failure failure) {
        add(stage, nothing -> {}, failure);
    }

    private static void tell(Throwable thrown, Failure failure) {
        Errors error = RefusalErrors.of(thrown);
        if (error == Errors.UNKNOWN_SERVER_ERROR) {
            LOG.error(
                    "Unexpected error in an administrative operation; it fails with "
                            + "UNKNOWN_SERVER_ERROR",
                    thrown);
        }
        failure.failed(error, RefusalErrors.message(thrown));
    }

    /** Runs {@code next}, on any thread, after all operations have completed or failed. */
    void then(Runnable next) {
        CompletableFuture.allOf(stages.toArray(CompletableFuture[]::new)).thenRun(next);
    }
}
