// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.message;

/**
 * The position of a session or queue in one log. Positions follow the order in which messages
 * become visible: a plain record at its own offset, and the records of a transaction at its commit
 * marker.
 *
 * @param offset the offset below which all records that became visible have been processed
 * @param within if a commit marker is at {@code offset}, the offset below which that transaction's
 *     records have also been processed; otherwise {@link #OUTSIDE}
 */
public record LogPosition(long offset, long within) implements Comparable<LogPosition> {
    /** The value of {@link #within} for a position that is not inside a transaction. */
    public static final long OUTSIDE = -1;

    /**
     * Returns the position immediately before the records that become visible at {@code offset}.
     */
    public static LogPosition at(long offset) {
        return new LogPosition(offset, OUTSIDE);
    }

    /**
     * Returns the position immediately before the record at {@code offset}; see {@link
     * RecordView#visibleAt}.
     */
    public static LogPosition before(long offset, long visibleAt) {
        return new LogPosition(visibleAt, visibleAt == offset ? OUTSIDE : offset);
    }

    /** Returns true if the position is inside a transaction. */
    public boolean inTransaction() {
        return within != OUTSIDE;
    }

    /**
     * Returns the offset of the record that this position {@linkplain #before immediately
     * precedes}.
     */
    public long recordOffset() {
        return inTransaction() ? within : offset;
    }

    /** Returns the earlier of this position and {@code other}. */
    public LogPosition min(LogPosition other) {
        return compareTo(other) <= 0 ? this : other;
    }

    @Override
    public int compareTo(LogPosition other) {
        int byOffset = Long.compare(offset, other.offset);
        return byOffset != 0 ? byOffset : Long.compare(within, other.within);
    }
}
