// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.Durability;

/**
 * Tracks what the writer has appended but not yet flushed or forced. Another thread may reopen a
 * failed database during a round, which can discard those appends. The round therefore remembers
 * the database generation of its first append until the writer has learnt the outcome.
 */
final class WriteRound {
    private static final int NONE = -1;

    private volatile int generation = NONE;
    private volatile boolean unflushed;
    private volatile boolean unforced;

    void appending(int currentGeneration, Durability level) {
        if (generation == NONE) {
            generation = currentGeneration;
        }
        unflushed = true;
        if (level == Durability.DISK) {
            unforced = true;
        }
    }

    /** Returns true between the first append of a round and its flush or failure. */
    boolean isAppending() {
        return unflushed && generation != NONE;
    }

    boolean needsFlush() {
        return unflushed;
    }

    boolean needsForce() {
        return unforced;
    }

    /** Returns true if the round has appended to an earlier generation of the database. */
    boolean predates(int currentGeneration) {
        int first = generation;
        return first != NONE && first != currentGeneration;
    }

    void flushed(boolean forced) {
        unflushed = false;
        if (forced || !unforced) {
            unforced = false;
            generation = NONE;
        }
    }

    /** Called when the writer gets an exception, which fails all appends of the round. */
    void failed() {
        generation = NONE;
    }
}
