// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Function;

/**
 * The retained message of one address, or a temporary tombstone if the address was cleared, because
 * an older message may still arrive. The message's bytes stay in memory until their copy is
 * durable, and afterwards only while they are cached. Thread-safe.
 */
final class RetainedMessage {
    /** The size of a stored copy without the message. */
    private static final int HEADER_BYTES = 41;

    private static final int CLEARED = -1;
    private static final int UNLIMITED = Integer.MAX_VALUE;

    // The message's location in its own topic. A failed log reuses offsets in a later epoch.
    private final PartitionKey partition;
    private final int epoch;
    private final long offset;

    private final long atMillis;
    private final int sizeBytes;

    /** The time from {@link #atMillis} to the expiry, rounded up. Known once the copy is stored. */
    private volatile int lifetimeSeconds = UNLIMITED;

    /** The tenant and address. Replaced by an equal string that is already in memory. */
    String key;

    /** Orders the messages published since the broker started; 0 for older messages. */
    long sequence;

    /** The offset of the copy in the log of retained messages; -1 while there is none. */
    volatile long storedAt = -1;

    /** The message as encoded by {@link SingleMessage}, or null if it must be loaded. */
    volatile byte @Nullable [] bytes;

    private RetainedMessage(
            String key,
            PartitionKey partition,
            int epoch,
            long offset,
            long atMillis,
            int sizeBytes) {
        this.key = key;
        this.partition = partition;
        this.epoch = epoch;
        this.offset = offset;
        this.atMillis = atMillis;
        this.sizeBytes = sizeBytes;
    }

    /**
     * Creates an entry with a copy of the message's bytes.
     *
     * @param single the message as encoded by {@link SingleMessage}; null if the address is cleared
     */
    static RetainedMessage of(
            String key,
            PartitionKey partition,
            int epoch,
            long offset,
            long atMillis,
            @Nullable ByteBuf single) {
        int size = single == null ? CLEARED : single.readableBytes();
        var message = new RetainedMessage(key, partition, epoch, offset, atMillis, size);
        message.bytes = single == null ? null : ByteBufUtil.getBytes(single);
        return message;
    }

    PartitionKey partition() {
        return partition;
    }

    int epoch() {
        return epoch;
    }

    long offset() {
        return offset;
    }

    long atMillis() {
        return atMillis;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    String address() {
        return StateLog.id(key);
    }

    boolean cleared() {
        return sizeBytes == CLEARED;
    }

    /**
     * Takes the expiry from the stored copy of this message. More than 68 years count as unlimited.
     */
    void readExpiry(ByteBuf copy) {
        if (!cleared()) {
            long expiry = SingleMessage.expiresAtMillis(copy.duplicate().skipBytes(HEADER_BYTES));
            lifetimeSeconds = Math.clamp(Math.ceilDiv(expiry - atMillis, 1000), 0, UNLIMITED);
        }
    }

    boolean expires() {
        return lifetimeSeconds != UNLIMITED;
    }

    /** Returns the expiry time in epoch milliseconds of a message that {@link #expires}. */
    long expiresAtMillis() {
        return atMillis + lifetimeSeconds * 1000L;
    }

    /** Returns true if this is the result of {@link #clearing} for the other message. */
    boolean isClearingOf(RetainedMessage other) {
        return cleared() && isAt(other.partition, other.epoch, other.offset);
    }

    /** Returns a tombstone that clears this message but no later one. */
    RetainedMessage clearing(long nowMillis) {
        return of(key, partition, epoch, offset, nowMillis, null);
    }

    boolean olderThan(RetainedMessage other) {
        if (isAt(other.partition, other.epoch, other.offset)) {
            return !cleared() && other.cleared();
        }
        boolean before = epoch < other.epoch || (epoch == other.epoch && offset < other.offset);
        return before && partition.equals(other.partition);
    }

    boolean sameAs(RetainedMessage other) {
        return isAt(other.partition, other.epoch, other.offset) && cleared() == other.cleared();
    }

    /** Returns true if the message has the given partition, leader epoch and offset. */
    boolean isAt(PartitionKey in, int under, long at) {
        return offset == at && epoch == under && partition.equals(in);
    }

    /**
     * Returns the copy to store.
     *
     * @param single the message's bytes; null if the address is cleared
     */
    ByteBuf encode(byte @Nullable [] single) {
        ByteBuf header = SessionFields.writePartition(Unpooled.buffer(HEADER_BYTES), partition);
        header.writeInt(epoch).writeLong(offset).writeLong(atMillis).writeBoolean(single != null);
        return single == null
                ? header
                : Unpooled.wrappedBuffer(header, Unpooled.wrappedBuffer(single));
    }

    /**
     * Reads a stored copy, without the message's bytes.
     *
     * @param shared returns an equal key that is already in memory, if there is one
     */
    static RetainedMessage read(
            String key, ByteBuf copy, Function<PartitionKey, PartitionKey> shared) {
        ByteBuf in = copy.duplicate();
        return new RetainedMessage(
                key,
                shared.apply(SessionFields.readPartition(in)),
                in.readInt(),
                in.readLong(),
                in.readLong(),
                in.readBoolean() ? in.readableBytes() : CLEARED);
    }

    /**
     * Returns the message's bytes from a stored copy, or null if the copy holds a different
     * message.
     */
    byte @Nullable [] bytesOf(byte[] copy) {
        return sameAs(read(key, Unpooled.wrappedBuffer(copy), Function.identity()))
                ? Arrays.copyOfRange(copy, HEADER_BYTES, copy.length)
                : null;
    }

    /** Returns an entry that only identifies a message of another node. */
    static RetainedMessage at(TenantId tenant, RetainedPlace place) {
        return new RetainedMessage(
                StateLog.key(tenant, place.address()),
                place.partition(),
                place.epoch(),
                place.offset(),
                0,
                0);
    }

    /** Encodes this entry for another node, without the message's bytes. */
    void writeEntry(ByteBuf out) {
        partition
                .write(Wire.putText(out, key))
                .writeInt(epoch)
                .writeLong(offset)
                .writeInt(sizeBytes)
                .writeLong(sequence);
    }

    static RetainedMessage readEntry(ByteBuf in) {
        var entry =
                new RetainedMessage(
                        Wire.getText(in),
                        PartitionKey.read(in),
                        in.readInt(),
                        in.readLong(),
                        0,
                        in.readInt());
        entry.sequence = in.readLong();
        return entry;
    }
}
