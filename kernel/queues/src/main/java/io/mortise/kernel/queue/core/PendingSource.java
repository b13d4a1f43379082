// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

/** The state and operations by which {@link PendingSources} schedules a source of messages. */
public abstract class PendingSource {
    /** True if this source is in its dispatcher's list of sources with pending work. */
    boolean listed;

    /** True if the next dispatch run will check whether this source still has work. */
    boolean changed;

    /** Returns true if a dispatcher has pending work for this source. */
    public final boolean isListed() {
        return listed;
    }

    /** Returns true if this source has ready messages or unread records. */
    public abstract boolean waits();

    /** Returns true if this source must read its log even if no consumer has capacity. */
    public abstract boolean needsStep();

    /** Returns true while a read of the log is in progress. */
    public abstract boolean isReading();

    /**
     * Performs one step of reading and dispatching.
     *
     * @param hands true if a consumer has capacity
     * @return true if another step should follow immediately
     */
    public abstract boolean step(boolean hands);
}
