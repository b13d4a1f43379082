// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs CPU-intensive tasks, such as slow hashes, with limited concurrency. Waiting tasks run lowest
 * rank first, and in submission order within a rank. Each task gets its own thread, so that a
 * plugin's thread-local values do not outlive it. Thread-safe.
 */
final class CpuTaskQueue {
    private record Waiting(int rank, long number, Runnable task) {}

    private final Executor threads;
    private final int atOnce;
    private final PriorityQueue<Waiting> waiting =
            new PriorityQueue<>(
                    Comparator.comparingInt(Waiting::rank).thenComparingLong(Waiting::number));
    private long count;
    private int running;

    /**
     * Creates a queue.
     *
     * @param threads runs each task on a thread that is suitable for CPU-intensive work
     */
    CpuTaskQueue(Executor threads, int atOnce) {
        this.threads = threads;
        this.atOnce = atOnce;
    }

    /** Runs a task, or queues it if the concurrency limit is reached. */
    void execute(int rank, Runnable task) {
        synchronized (this) {
            Waiting it = new Waiting(rank, count++, task);
            if (running == atOnce) {
                waiting.add(it);
                return;
            }
            running++;
        }
        start(task);
    }

    /** Runs a task ahead of all waiting tasks, and blocks for its result. */
    <T> T call(Supplier<T> task) {
        CompletableFuture<T> done = new CompletableFuture<>();
        execute(
                Integer.MIN_VALUE,
                () -> {
                    try {
                        done.complete(task.get());
                    } catch (Throwable failure) {
                        done.completeExceptionally(failure);
                    }
                });
        return done.join();
    }

    private void start(Runnable task) {
        threads.execute(
                () -> {
                    try {
                        task.run();
                    } finally {
                        ended();
                    }
                });
    }

    private void ended() {
        Waiting next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                running--;
                return;
            }
        }
        start(next.task);
    }
}
