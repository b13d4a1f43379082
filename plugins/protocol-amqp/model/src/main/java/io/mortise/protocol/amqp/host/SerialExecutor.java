// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * A serial executor without a thread of its own. It replaces an event loop for background work that
 * no client waits for.
 */
final class SerialExecutor implements Executor {
    private final Executor target;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean running;

    /** Creates a lane that runs its tasks on {@code target}. */
    SerialExecutor(Executor target) {
        this.target = target;
    }

    @Override
    public void execute(Runnable task) {
        boolean start;
        synchronized (tasks) {
            tasks.add(task);
            start = !running;
            running = true;
        }
        if (start) {
            target.execute(this::run);
        }
    }

    private void run() {
        Runnable task = next();
        while (task != null) {
            try {
                task.run();
            } catch (RuntimeException | Error failed) {
                target.execute(this::run); // continue with the remaining tasks
                throw failed;
            }
            task = next();
        }
    }

    private @Nullable Runnable next() {
        synchronized (tasks) {
            Runnable task = tasks.poll();
            running = task != null;
            return task;
        }
    }
}
