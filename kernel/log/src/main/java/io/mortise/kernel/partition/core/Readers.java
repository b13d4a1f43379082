// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/** Gives the logs of a node access to the readers that start after them. Thread-safe. */
public final class Readers {
    private volatile BooleanSupplier recovered = () -> true;
    private volatile @Nullable BacklogReaders backlogs;

    /** Returns false while queues and sessions are recovered, so that holds may be missing. */
    public boolean areRecovered() {
        return recovered.getAsBoolean();
    }

    public void setRecovered(BooleanSupplier condition) {
        recovered = condition;
    }

    /** Returns the readers with a limited backlog, or null if this node has none. */
    public @Nullable BacklogReaders backlogs() {
        return backlogs;
    }

    public void setBacklogs(BacklogReaders readers) {
        backlogs = readers;
    }
}
