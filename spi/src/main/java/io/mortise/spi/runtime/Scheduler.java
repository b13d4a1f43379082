// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.runtime;

import io.mortise.spi.Registration;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Runs tasks in the background, either immediately or after a delay. Methods may be called from any
 * thread.
 *
 * <p>A task may block. Each task runs on its own virtual thread, or on the single thread of a
 * simulation. An exception from a task is logged and counted, and does not affect other tasks.
 */
@ProviderType
public interface Scheduler {
    /** Runs {@code task} asynchronously, as soon as possible. */
    void execute(Runnable task);

    /**
     * Runs {@code task} once, after at least {@code delayNanos}. Closing the registration cancels
     * the task if it has not started.
     */
    Registration schedule(Runnable task, long delayNanos);

    /**
     * Runs {@code task} repeatedly, with {@code delayNanos} between the end of one run and the
     * start of the next. Closing the registration cancels further runs, but a run in progress
     * completes.
     */
    Registration repeat(Runnable task, long delayNanos);
}
