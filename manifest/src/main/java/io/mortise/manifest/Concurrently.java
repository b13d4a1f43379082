// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import io.mortise.manifest.client.ApiException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Runs blocking requests side by side, so that the broker can use several cores and share fsyncs.
 */
final class Concurrently {
    /** Well below the 64 administrative requests that a broker runs at once. */
    static final int MAX_REQUESTS = 8;

    private Concurrently() {}

    /**
     * Runs an action for each item. After a failure or an interrupt it starts no more, waits for
     * those that are running, and throws the first failure.
     */
    static <T> void forEach(List<T> items, int threads, Consumer<T> action) {
        var next = new AtomicInteger();
        var failure = new AtomicReference<@Nullable Throwable>();
        Runnable worker =
                () -> {
                    try {
                        for (int i;
                                failure.get() == null
                                        && (i = next.getAndIncrement()) < items.size(); ) {
                            if (Thread.currentThread().isInterrupted()) {
                                throw new ApiException(ApiException.NO_RESPONSE, "interrupted");
                            }
                            action.accept(items.get(i));
                        }
                    } catch (RuntimeException | Error failed) {
                        failure.compareAndSet(null, failed);
                    }
                };
        try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < Math.min(threads, items.size()); i++) {
                workers.execute(worker);
            }
        }
        Throwable first = failure.get();
        if (first instanceof RuntimeException exception) {
            throw exception;
        } else if (first instanceof Error error) {
            throw error;
        }
    }
}
