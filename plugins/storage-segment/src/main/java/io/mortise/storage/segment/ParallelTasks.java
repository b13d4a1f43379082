// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Runs independent tasks on the calling thread and on scheduler threads. The caller waits only for
 * threads that have started, so the tasks also complete if the scheduler runs nothing in the
 * meantime, as in a simulation.
 */
final class ParallelTasks {
    private final Queue<Runnable> left;

    /** Other threads hold the read lock while they work. */
    private final ReentrantReadWriteLock working = new ReentrantReadWriteLock();

    private volatile @Nullable Throwable failure;

    private ParallelTasks(List<? extends Runnable> tasks) {
        left = new ConcurrentLinkedQueue<>(tasks);
    }

    /**
     * Runs all tasks and returns when they have finished. If a task throws, no further tasks are
     * started, and the exception is rethrown once the running tasks have finished.
     *
     * @param moreThreads the number of threads to use in addition to the caller's
     */
    static void run(List<? extends Runnable> tasks, Scheduler scheduler, int moreThreads) {
        var all = new ParallelTasks(tasks);
        for (int i = 0; i < moreThreads; i++) {
            scheduler.execute(all::work);
        }
        all.work();
        all.working.writeLock().lock();
        try {
            switch (all.failure) {
                case null -> {}
                case Error error -> throw error;
                case Throwable other -> throw (RuntimeException) other;
            }
        } finally {
            all.working.writeLock().unlock();
        }
    }

    private void work() {
        working.readLock().lock();
        try {
            for (Runnable task = left.poll(); task != null; task = left.poll()) {
                task.run();
            }
        } catch (RuntimeException | Error thrown) {
            failure = thrown;
            left.clear();
        } finally {
            working.readLock().unlock();
        }
    }
}
