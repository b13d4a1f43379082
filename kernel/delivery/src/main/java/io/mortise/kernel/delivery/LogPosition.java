// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

/**
 * How far a session or queue has come in one log. Positions are ordered as messages become visible:
 * a plain record at its own offset, the records of a transaction at its commit marker.
 *
 * @param offset all that became visible below is done with
 * @param within if a commit marker lies at {@code offset}, its transaction's records below this
 *     offset are done with, too; otherwise {@link #OUTSIDE}
 */
public record LogPosition(long offset, long within) implements Comparable<LogPosition> {
    /** {@link #within} of a position that is not in the middle of a transaction. */
    public static final long OUTSIDE = -1;

    /** Just before what becomes visible at {@code offset}. */
    public static LogPosition at(long offset) {
        return new LogPosition(offset, OUTSIDE);
    }

    /** Just before the record at {@code offset}: see {@link RecordView#visibleAt}. */
    public static LogPosition before(long offset, long visibleAt) {
        return new LogPosition(visibleAt, visibleAt == offset ? OUTSIDE : offset);
    }

    /** Whether it is in the middle of a transaction. */
    public boolean inTransaction() {
        return within != OUTSIDE;
    }

    /** The offset of the record that it is {@linkplain #before just before}. */
    public long recordOffset() {
        return inTransaction() ? within : offset;
    }

    /** The earlier of the two. */
    public LogPosition min(LogPosition other) {
        return compareTo(other) <= 0 ? this : other;
    }

    @Override
    public int compareTo(LogPosition other) {
        int byOffset = Long.compare(offset, other.offset);
        return byOffset != 0 ? byOffset : Long.compare(within, other.within);
    }
}
