// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.spi.Durability;

/**
 * Decides when appended batches are committed. Only a commit advances the high watermark. It makes
 * the batches visible to readers that keep a position and acknowledges appends at level {@code
 * DURABLE}. When a log is opened, it counts as committed up to the end offset in its storage
 * engine. A cluster has no such rule.
 */
public interface CommitRule {
    /** The stages that batches pass through on this node, in order. */
    enum Progress {
        /** The batches have offsets and are in memory. */
        SEQUENCED,
        /** The batches have been written to the operating system. */
        FLUSHED,
        /** The batches have been forced to the storage device. */
        FORCED
    }

    /**
     * Called whenever batches reach a stage. Runs under the lock of {@link LogStateMachine} and
     * must not do I/O.
     *
     * @param end all offsets below this one have reached the stage
     * @param asked the durability level of the topic
     * @return true if those offsets are committed now; a rule that commits them later calls {@link
     *     LogStateMachine#commit} at that time
     */
    boolean commits(LogStateMachine log, long end, Progress progress, Durability asked);
}
