// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.ingest;

import io.mortise.kernel.record.PackId;

import java.util.concurrent.CompletionStage;

/**
 * The storage for a lane's packs, with its limits on their size and rate. Thread-safe; no method
 * blocks.
 */
public interface PackPlace {

    boolean isReady();

    /** Returns the number of packs that a lane puts at a time. */
    int maxPuts();

    /** Returns the size at which a lane closes a pack. */
    int maxPackBytes();

    /**
     * Returns the time for which a lane collects batches in a pack.
     *
     * @param idle true if all the lane's earlier frames are answered
     */
    long lingerNanos(boolean idle);

    /**
     * Stores a pack durably, with further attempts where they may help. After a failure, or beside
     * the result, other copies of the pack may appear.
     */
    CompletionStage<PackId> put(byte[] content);

    /** Makes the place unready for a while, because the active node takes none of its stubs. */
    void failed(String why);
}
