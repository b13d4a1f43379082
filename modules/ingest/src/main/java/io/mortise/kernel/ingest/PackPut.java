// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.record.PackId;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Puts one pack into the object store. A put that fails or is slow is repeated once, as a new pack,
 * and the first success counts. Otherwise the batches go inline, so that no client sees the
 * failure. Thread-safe.
 */
final class PackPut {
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long SLOW_NANOS_PER_BYTE = 1_500;
    private static final long MAX_SLOW_NANOS = TimeUnit.SECONDS.toNanos(14);
    private static final long REPETITION_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final byte[] content;
    private final PackStore store;
    private final Scheduler scheduler;
    private final AtomicBoolean repeated = new AtomicBoolean();
    private final AtomicInteger failures = new AtomicInteger();
    private final CompletableFuture<PackId> result = new CompletableFuture<>();

    PackPut(byte[] content, PackStore store, Scheduler scheduler) {
        this.content = content;
        this.store = store;
        this.scheduler = scheduler;
    }

    CompletionStage<PackId> start() {
        long slowNanos =
                Math.min(MAX_SLOW_NANOS, SLOW_NANOS + SLOW_NANOS_PER_BYTE * content.length);
        Registration slow = scheduler.schedule(this::repeat, slowNanos);
        Registration late =
                scheduler.schedule(
                        () -> giveUp("a put has not completed in time"),
                        slowNanos + REPETITION_NANOS);
        scheduler.execute(this::attempt);
        return result.whenComplete(
                (_, _) -> {
                    slow.close();
                    late.close();
                });
    }

    private void attempt() {
        try {
            result.complete(store.put(content));
        } catch (IOException | RuntimeException e) {
            if (failures.incrementAndGet() == 1) {
                repeat();
            } else {
                giveUp(
                        "a put has failed: "
                                + Objects.requireNonNullElseGet(e.getMessage(), e::toString));
            }
        }
    }

    private void repeat() {
        if (!result.isDone() && repeated.compareAndSet(false, true)) {
            attempt();
        }
    }

    private void giveUp(String why) {
        if (!result.isDone()) {
            store.failed(why);
            result.completeExceptionally(new IOException(why));
        }
    }
}
