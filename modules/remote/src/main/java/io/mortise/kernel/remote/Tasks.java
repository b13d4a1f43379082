// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Chains steps on a scheduler. A step may wait for the store, but never for the metadata or another
 * task, so a simulation can run all of them on one thread.
 */
record Tasks(Scheduler scheduler) {
    /** Does its blocking work, and returns what remains to wait for. */
    interface Step {
        CompletionStage<?> run() throws IOException;
    }

    static CompletableFuture<Boolean> done() {
        return CompletableFuture.completedFuture(true);
    }

    /** Runs each step as a task when the previous one has completed. A failure skips the rest. */
    CompletableFuture<Boolean> inOrder(Step... steps) {
        CompletableFuture<Boolean> last = done();
        for (Step step : steps) {
            last = last.thenComposeAsync(_ -> run(step), scheduler::execute);
        }
        return last;
    }

    /** Starts a task. The result waits for it, or runs it if the scheduler has not begun to. */
    <T> Supplier<T> fork(Supplier<T> task) {
        var result = new CompletableFuture<T>();
        var begun = new AtomicBoolean();
        Runnable once =
                () -> {
                    if (begun.compareAndSet(false, true)) {
                        var _ = result.completeAsync(task, Runnable::run);
                    }
                };
        scheduler.execute(once);
        return () -> {
            once.run();
            return result.join();
        };
    }

    /** Does blocking work for one item. */
    interface Action<T> {
        void run(T item) throws IOException;
    }

    /**
     * Runs an action for all items, some at a time, and waits for that. A failure skips the items
     * that have not begun.
     */
    <T> void forEach(Collection<T> items, int parallel, Action<T> action) throws IOException {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        Supplier<Optional<IOException>> worker =
                () -> {
                    try {
                        for (T item = waiting.poll(); item != null; item = waiting.poll()) {
                            action.run(item);
                        }
                        return Optional.empty();
                    } catch (IOException e) {
                        waiting.clear();
                        return Optional.of(e);
                    }
                };
        List<Supplier<Optional<IOException>>> workers = new ArrayList<>(List.of(worker));
        while (workers.size() < Math.min(parallel, items.size())) {
            workers.add(fork(worker));
        }
        List<IOException> failures = workers.stream().flatMap(it -> it.get().stream()).toList();
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private static CompletionStage<Boolean> run(Step step) {
        try {
            return step.run().thenApply(_ -> true);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns a failure if it may be a bug, whose stack trace is worth logging, and otherwise null.
     */
    static @Nullable Throwable ifUnexpected(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        return cause instanceof IOException || cause instanceof RefusedException ? null : cause;
    }

    static String describe(Throwable failure) {
        return switch (Stages.cause(failure)) {
            case RefusedException refused -> refused.refusal().message();
            case NoSuchFileException missing -> "the object " + missing.getFile() + " is missing";
            case IOException other
                    when other.getMessage() != null && !(other instanceof FileSystemException) ->
                    other.getMessage();
            case Throwable other -> PlainFailure.text(other);
        };
    }
}
