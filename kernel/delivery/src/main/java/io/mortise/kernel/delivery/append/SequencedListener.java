// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.append;

import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.Lock;

/**
 * Notified of a record's offset before the record is durable, on the event loop that appended it.
 */
@FunctionalInterface
public interface SequencedListener {
    void sequenced(Topic topic, int partition, long offset);

    /**
     * Returns the lock to hold from before the append until {@link #placed} returns, or null for
     * none. If the append completes asynchronously, the lock is acquired again for {@link #placed}
     * alone.
     */
    default @Nullable Lock appendLock() {
        return null;
    }

    /**
     * Called with the record's offset under the lock from {@link #appendLock}, before {@link
     * #sequenced}.
     */
    default void placed(Topic topic, int partition, int leaderEpoch, long offset) {}

    /**
     * Called immediately before an exactly-once publish is appended.
     *
     * @param generation the generation of the mark that covers the publish; see {@code
     *     ExactlyOnceGate}
     */
    default void entered(Topic topic, int partition, long generation) {}

    /**
     * Called instead of {@link #sequenced} and of the publish's callback when a delayed
     * exactly-once publish is durable as an undecided held message. The listener must release that
     * message and complete the publish.
     */
    default void held(long heldId, long dueMillis) {}
}
