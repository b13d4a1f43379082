// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.broker.HeldMessage;

/**
 * A snapshot of the index entry of one held message.
 *
 * @param id the message id, which is also the offset of its record in the log of held messages
 * @param bits the value in the {@link IdTable} of its partition. From the highest bit, with widths:
 *     sign (1), leaving (1), due time (43), owner (10), size (7), broker-built (1), decided (1).
 *     Messages are therefore ranked by due time, followed by undecided messages and then by those
 *     being appended (leaving).
 */
record Entry(long id, PartitionKey partition, long bits) {
    static final int RANK_SHIFT = 19;
    static final int MAX_OWNERS = 1 << 10;

    /** The rank of an undecided message. Lower ranks are due times, which reach the year 2248. */
    static final long UNDECIDED_RANK = (1L << 43) - 1;

    private static final long LEAVING = 1L << 62;
    private static final int OWNER_SHIFT = 9;
    private static final int SIZE_SHIFT = 2;
    private static final int SIZE_MASK = 0x7F;
    private static final long BROKER_BUILT = 2;
    private static final long DECIDED = 1;

    /** Returns the bits of a message that has just been held. */
    static long bits(long dueMillis, int owner, int bytes, boolean brokerBuilt) {
        return (rank(dueMillis) << RANK_SHIFT)
                | ((long) owner << OWNER_SHIFT)
                | ((long) sizeCode(bytes) << SIZE_SHIFT)
                | (brokerBuilt ? BROKER_BUILT : 0);
    }

    private static long rank(long dueMillis) {
        return dueMillis == HeldMessage.UNDECIDED
                ? UNDECIDED_RANK
                : Math.clamp(dueMillis, 0, UNDECIDED_RANK - 1);
    }

    /** Encodes a size as an exponent and the two bits after the leading one bit. */
    private static int sizeCode(int bytes) {
        int size = Math.max(bytes, 4);
        int exponent = Integer.SIZE - 3 - Integer.numberOfLeadingZeros(size);
        return (exponent << 2) | ((size >>> exponent) & 3);
    }

    /** Returns the size of the message's record, rounded up by at most a quarter. */
    long bytes() {
        int code = (int) (bits >>> SIZE_SHIFT) & SIZE_MASK;
        return (5L + (code & 3)) << (code >>> 2);
    }

    long dueMillis() {
        long due = (bits >>> RANK_SHIFT) & UNDECIDED_RANK;
        return due == UNDECIDED_RANK ? HeldMessage.UNDECIDED : due;
    }

    int owner() {
        return (int) (bits >>> OWNER_SHIFT) & (MAX_OWNERS - 1);
    }

    boolean brokerBuilt() {
        return (bits & BROKER_BUILT) != 0;
    }

    boolean undecided() {
        return dueMillis() == HeldMessage.UNDECIDED;
    }

    /** Returns true if the log has a decision record for the message. */
    boolean decided() {
        return (bits & DECIDED) != 0;
    }

    /**
     * Returns true if the message is being appended to its partition and can no longer be
     * cancelled.
     */
    boolean leaving() {
        return (bits & LEAVING) != 0;
    }

    /** Returns true if the message has a due time and is not being appended yet. */
    boolean delayed() {
        return bits >>> RANK_SHIFT < UNDECIDED_RANK;
    }

    long bitsWhenLeaving() {
        return bits | LEAVING;
    }

    long bitsWhenDecided(long dueMillis) {
        return (bits & ((1L << RANK_SHIFT) - 1)) | (rank(dueMillis) << RANK_SHIFT) | DECIDED;
    }
}
