// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.record;

import io.netty.buffer.ByteBuf;

import java.util.concurrent.TimeUnit;

/**
 * A record's position in the append order of all partitions (ADR 67). From the highest bits down, a
 * stamp consists of milliseconds since 1970, a 13-bit counter and a 7-bit rank. Time and counter
 * identify the round of batches that were appended together; the rank orders records within it.
 *
 * <p>Stamps are stored in fields that Kafka's format leaves unused: the low 48 bits of the round in
 * the producer epoch and base sequence of a batch without a producer, and the rank in the record's
 * attributes.
 *
 * <p>A batch with a producer needs those two fields. Its records all have one timestamp, and their
 * timestamp delta is the number of rounds since that millisecond began. The base timestamp is lower
 * by the same amount, so clients compute the true time.
 */
public final class OrderStamp {
    /** The stamp of a record that has none. It is lower than all others. */
    public static final long NONE = 0;

    /** The bits of a stamp that hold the rank. */
    public static final int RANK_MASK = 0x7F;

    /** Ranks from this one on are stored in a header. */
    public static final int HEADER_RANK = 0x3F;

    /** The highest rank. A round with high ranks uses several values of the counter. */
    public static final int MAX_RANK = Short.MAX_VALUE;

    /** A stamp is read correctly if it is at most this far ahead of its record's timestamp. */
    public static final long MAX_AHEAD_MILLIS = TimeUnit.DAYS.toMillis(370);

    /** The header {@code m.i} up to its value of two bytes. It is a record's first header. */
    static final byte[] RANK_HEADER = {6, 'm', '.', 'i', 4};

    private static final int RANK_BITS = 7;
    private static final int TIME_SHIFT = 20;
    private static final int UNSTORED_BITS = 16;

    private OrderStamp() {}

    /** Returns the lowest stamp of a millisecond. */
    public static long ofMillis(long millis) {
        return millis << TIME_SHIFT;
    }

    /** Returns the stamp of rank 0 in the round that follows {@code previous}. */
    public static long next(long previous, long nowMillis) {
        return Math.max((previous | RANK_MASK) + 1, ofMillis(nowMillis));
    }

    /** Returns the stamp of rank 0 in the batch at {@code index}, or {@link #NONE}. */
    public static long ofBatch(ByteBuf batch, int index) {
        if (!BatchStub.isBrokerBuilt(batch, index)
                || BatchFormat.compression(batch, index) != 0
                || BatchFormat.producerId(batch, index) >= 0) {
            return NONE;
        }
        long stored = batch.getLong(index + BatchFormat.PRODUCER_EPOCH) >> UNSTORED_BITS;
        if (stored == -1) {
            return NONE;
        }
        // The stored bits repeat every 397 days. A stamp is ahead of its timestamp after the clock
        // was
        // set back, but hardly ever behind, so choose the round nearest to half a year later.
        long reference =
                ofMillis(BatchFormat.maxTimestamp(batch, index) + MAX_AHEAD_MILLIS / 2)
                        >> RANK_BITS;
        long distance = ((stored - reference) << UNSTORED_BITS) >> UNSTORED_BITS;
        return Math.max(NONE, (reference + distance) << RANK_BITS);
    }

    /**
     * Returns the attributes of a record with the given rank. Bit 3 stays clear, because librdkafka
     * reads it as the timestamp type, and so does bit 7, because some clients decode a varint.
     */
    static int pack(int rank) {
        int stored = Math.min(rank, HEADER_RANK);
        return (stored & 0x07) | (stored & 0x38) << 1;
    }

    /**
     * Returns the rank in a record's attributes, or -1 if its first header holds the rank.
     *
     * @param packed false for a batch of 0.5.0, which used all seven bits
     */
    static int unpack(int attributes, boolean packed) {
        int rank = packed ? (attributes & 0x07) | (attributes & 0x70) >> 1 : attributes & RANK_MASK;
        return rank == (packed ? HEADER_RANK : RANK_MASK) ? -1 : rank;
    }

    /** Returns the millisecond of a stamp. */
    public static long millisOf(long stamp) {
        return stamp >> TIME_SHIFT;
    }

    /** Returns the timestamp delta that stores a round in a batch with a producer. */
    static long timestampDelta(long stamp, long timestampMillis) {
        return (stamp - ofMillis(timestampMillis)) >> RANK_BITS;
    }

    /**
     * Returns true if a batch has its round in the timestamp deltas. A delete horizon replaces the
     * base timestamp, and so removes the stamp.
     */
    static boolean isInTimestampDeltas(ByteBuf batch, int index) {
        int required = BatchFormat.BROKER_BUILT | BatchFormat.PACKED_RANKS;
        return (BatchFormat.attributes(batch, index) & (required | BatchFormat.DELETE_HORIZON))
                        == required
                && BatchFormat.producerId(batch, index) >= 0;
    }

    /** Returns the stamp of rank 0 in the round that {@link #timestampDelta} has stored. */
    static long ofTimestampDelta(long baseTimestamp, long delta) {
        return ofMillis(baseTimestamp + delta) + (delta << RANK_BITS);
    }

    /** Sets the round of a batch without a producer, or of its stub, which begins at index 0. */
    public static void restamp(ByteBuf batch, long stamp) {
        batch.setShort(BatchFormat.PRODUCER_EPOCH, producerEpochField(stamp))
                .setInt(BatchFormat.BASE_SEQUENCE, baseSequenceField(stamp));
        batch.setInt(BatchFormat.CRC, BatchFormat.computeCrc(batch, 0, batch.readableBytes()));
    }

    static short producerEpochField(long stamp) {
        return (short) (stamp >> (RANK_BITS + Integer.SIZE));
    }

    static int baseSequenceField(long stamp) {
        return (int) (stamp >> RANK_BITS);
    }
}
