// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/** An executor of one thread, whose termination is awaited without a timeout. */
final class AwaitedExecutor extends AbstractExecutorService {
    private final ExecutorService executor;
    private final String threadName;

    /**
     * Wraps an executor.
     *
     * @param threadName the beginning of the name of its thread, which cannot wait for itself
     */
    AwaitedExecutor(ExecutorService executor, String threadName) {
        this.executor = executor;
        this.threadName = threadName;
    }

    /** Must follow {@link #shutdown}. */
    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        if (!Thread.currentThread().getName().startsWith(threadName)) {
            executor.close();
        }
        return isTerminated();
    }

    @Override
    public void close() {
        executor.close();
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public void shutdown() {
        executor.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return executor.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return executor.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return executor.isTerminated();
    }
}
