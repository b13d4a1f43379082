// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.offset;

/** The callback for timers of a {@code QueueExecutor}. */
public interface Timed {
    /**
     * Called when a timer expires.
     *
     * @param number the value with which the timer was set
     */
    void due(long number);
}
