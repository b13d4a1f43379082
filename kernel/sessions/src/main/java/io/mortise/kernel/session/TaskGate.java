// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/**
 * Defers the requests of connections while it is closed, and runs them in order when it opens. It
 * is open at first. Thread-safe.
 */
final class TaskGate {
    /** Null while the gate is open. Changed under this object's lock. */
    private volatile @Nullable List<Runnable> waiting;

    /** Closes the gate, which must be open. */
    synchronized void close() {
        waiting = new ArrayList<>();
    }

    /** Runs the deferred tasks, before any later one. */
    synchronized void open() {
        List<Runnable> tasks = waiting;
        if (tasks == null) {
            return;
        }
        for (Runnable task : tasks) {
            try {
                task.run();
            } catch (RejectedExecutionException _) {
                // The connection's event loop has ended.
            }
        }
        waiting = null;
    }

    boolean isOpen() {
        return waiting == null;
    }

    /** Runs a task that does not block, at once or on the thread that opens the gate. */
    void pass(Runnable task) {
        if (isOpen() || !defer(task)) {
            task.run();
        }
    }

    private synchronized boolean defer(Runnable task) {
        List<Runnable> tasks = waiting;
        return tasks != null && tasks.add(task);
    }
}
