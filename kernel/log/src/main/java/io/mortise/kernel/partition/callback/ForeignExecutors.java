// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.callback;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Submits tasks to executors that belong to other components and may have been shut down. */
public final class ForeignExecutors {
    private ForeignExecutors() {}

    /**
     * Submits a task. Returns false if the executor has been shut down, in which case the task's
     * recipient no longer exists either.
     */
    public static boolean on(Executor executor, Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException | IllegalStateException e) {
            return false;
        }
    }
}
