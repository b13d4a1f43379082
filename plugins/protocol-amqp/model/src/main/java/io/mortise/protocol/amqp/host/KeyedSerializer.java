// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs asynchronous changes that have the same key one at a time, without blocking callers.
 * Thread-safe.
 */
final class KeyedSerializer {
    private final ConcurrentMap<String, CompletionStage<?>> last = new ConcurrentHashMap<>();

    /**
     * Runs {@code change} after all earlier changes with the same name have completed: immediately
     * if there are none, otherwise on {@code executor}.
     */
    <T> CompletionStage<T> take(
            String name, Executor executor, Supplier<CompletionStage<T>> change) {
        CompletableFuture<T> done = new CompletableFuture<>();
        CompletionStage<?> before = last.put(name, done);
        done.whenComplete((_, _) -> last.remove(name, done));
        if (before == null) {
            run(change, done);
        } else {
            before.whenCompleteAsync((_, _) -> run(change, done), executor);
        }
        return done;
    }

    private static <T> void run(Supplier<CompletionStage<T>> change, CompletableFuture<T> done) {
        try {
            change.get()
                    .whenComplete(
                            (result, failure) -> {
                                if (failure == null) {
                                    done.complete(result);
                                } else {
                                    done.completeExceptionally(failure);
                                }
                            });
        } catch (RuntimeException e) {
            done.completeExceptionally(e);
        }
    }
}
