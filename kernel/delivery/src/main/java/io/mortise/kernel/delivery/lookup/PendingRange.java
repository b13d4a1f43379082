// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.lookup;

import io.mortise.spi.broker.Partition;

/**
 * A range of a partition in which the first record that any reader has pending is sought. One
 * thread at a time may use it.
 */
public final class PendingRange {
    private final Partition partition;
    private final long from;
    private final long end;
    private final boolean hasTransactions;
    private long neededFrom;
    private boolean pending;

    /**
     * Creates the range of the offsets from {@code from} (inclusive) to {@code end} (exclusive).
     *
     * @param hasTransactions false if the log has no transaction marker from {@code from} on
     */
    public PendingRange(Partition partition, long from, long end, boolean hasTransactions) {
        this.hasTransactions = hasTransactions;
        this.partition = partition;
        this.from = from;
        this.end = end;
        this.neededFrom = end;
    }

    public Partition partition() {
        return partition;
    }

    public long from() {
        return from;
    }

    boolean hasTransactions() {
        return hasTransactions;
    }

    /** Returns the offset below which no reader so far needs a record of the range. */
    public long neededFrom() {
        return neededFrom;
    }

    /** Returns true if a reader has a record of the range pending. */
    public boolean hasPending() {
        return pending;
    }

    /** Returns true if no further reader can change the result. */
    public boolean isDecided() {
        return pending && neededFrom == from;
    }

    /**
     * Records that a reader has the record at an offset pending. Offsets outside the range are
     * ignored.
     */
    public void addPending(long offset) {
        if (offset >= from && offset < end) {
            pending = true;
            addUnknown(offset);
        }
    }

    /** Records that a reader may need any record from an offset on. */
    public void addUnknown(long offset) {
        neededFrom = Math.clamp(offset, from, neededFrom);
    }
}
