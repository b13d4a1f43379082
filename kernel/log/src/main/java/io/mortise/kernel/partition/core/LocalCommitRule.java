// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.spi.Durability;

/**
 * The commit rule for unreplicated partitions: a batch is committed when it reaches the topic's
 * durability level on this node.
 */
public final class LocalCommitRule implements CommitRule {
    @Override
    public boolean commits(LogStateMachine log, long end, Progress progress, Durability asked) {
        return switch (asked) {
            case NONE, MEMORY -> true;
            case OS -> progress != Progress.SEQUENCED;
            case DISK -> progress == Progress.FORCED;
        };
    }
}
