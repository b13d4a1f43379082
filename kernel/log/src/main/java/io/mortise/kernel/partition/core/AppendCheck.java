// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition.Origin;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/** Validates the headers of batches before they are appended. Has no state or side effects. */
public final class AppendCheck {
    private static final Refusal RESERVED_BIT =
            new Refusal(
                    Reason.INVALID_REQUEST, "Batch attribute bit 14 is reserved for the broker");

    private AppendCheck() {}

    /** Returns the reason to refuse {@code batches}, or null if they are valid. */
    public static @Nullable Refusal refusal(
            ByteBuf batches, Origin origin, PartitionSettings settings) {
        int at = batches.readerIndex();
        int end = batches.writerIndex();
        if (at == end) {
            return new Refusal(Reason.INVALID_REQUEST, "The append contains no record batch");
        }
        boolean alone = end - at == sizeOrZero(batches, at, end);
        while (at < end) {
            int size = sizeOrZero(batches, at, end);
            Refusal refusal = batch(batches, at, size, origin, settings, alone);
            if (refusal != null) {
                return refusal;
            }
            at += size;
        }
        return null;
    }

    /**
     * Returns the reason to refuse the batch for which a stub stands, or null. Its broker node has
     * checked the records.
     */
    public static @Nullable Refusal refusalOfStub(
            ByteBuf stub, Origin origin, PartitionSettings settings) {
        int size = BatchStub.wholeBytes(stub, 0);
        if (origin == Origin.CLIENT && BatchStub.isBrokerBuilt(stub, 0)) {
            return RESERVED_BIT;
        }
        return origin == Origin.CLIENT && size > settings.maxBatchBytes()
                ? tooLarge(size, settings.maxBatchBytes())
                : producer(stub, 0, origin, true);
    }

    private static Refusal tooLarge(int size, int most) {
        return new Refusal(
                Reason.TOO_LARGE,
                "Batch of " + size + " bytes is too large; max.message.bytes is " + most);
    }

    private static int sizeOrZero(ByteBuf batches, int at, int end) {
        if (end - at < BatchHeader.SIZE) {
            return 0;
        }
        long size = (long) batches.getInt(at + BatchHeader.LENGTH) + BatchHeader.OVERHEAD;
        return size < BatchHeader.SIZE || size > end - at ? 0 : (int) size;
    }

    private static @Nullable Refusal batch(
            ByteBuf batches,
            int at,
            int size,
            Origin origin,
            PartitionSettings settings,
            boolean alone) {
        if (size == 0 || batches.getByte(at + BatchHeader.MAGIC) != 2) {
            return new Refusal(
                    Reason.CORRUPT, "The data is not a complete record batch of format version 2");
        }
        int most = origin == Origin.CLIENT ? settings.maxBatchBytes() : settings.maxPayloadBytes();
        if (BatchStub.isStub(batches, at)) {
            return RESERVED_BIT;
        }
        if (size > most && (origin == Origin.CLIENT || largestPayload(batches, at, size) > most)) {
            return tooLarge(size, most);
        }
        if (batches.getInt(at + BatchHeader.LAST_OFFSET_DELTA) < 0) {
            return new Refusal(Reason.CORRUPT, "The last offset delta of the batch is negative");
        }
        int attributes = batches.getShort(at + BatchHeader.ATTRIBUTES);
        if (origin == Origin.CLIENT && (attributes & BatchHeader.BROKER_BUILT) != 0) {
            return RESERVED_BIT;
        }
        if ((attributes & BatchHeader.CONTROL) != 0) {
            return new Refusal(Reason.INVALID_REQUEST, "Only the broker may write control batches");
        }
        return producer(batches, at, origin, alone);
    }

    /**
     * Returns the size of the largest record value in a batch built by the broker, or the size of
     * the batch if it is compressed. Headers are not counted, so that a message that was accepted
     * once is accepted again, for example as a dead letter, however much the broker has added.
     */
    private static int largestPayload(ByteBuf batches, int at, int size) {
        if ((batches.getShort(at + BatchHeader.ATTRIBUTES) & BatchHeader.COMPRESSION_MASK) != 0) {
            return size;
        }
        int largest = 0;
        RecordCursor records = new RecordCursor();
        records.reset(batches, at);
        while (records.next()) {
            largest = Math.max(largest, records.valueLength());
        }
        return largest;
    }

    private static @Nullable Refusal producer(
            ByteBuf batches, int at, Origin origin, boolean alone) {
        if (!produced(batches, at)) {
            boolean transactional =
                    (batches.getShort(at + BatchHeader.ATTRIBUTES) & BatchHeader.TRANSACTIONAL)
                            != 0;
            return transactional
                    ? new Refusal(
                            Reason.INVALID_REQUEST, "A transactional batch needs a producer id")
                    : null;
        }
        if (!alone) {
            return new Refusal(
                    Reason.INVALID_REQUEST,
                    "An idempotent producer must append one batch at a time");
        }
        int sequence = batches.getInt(at + BatchHeader.BASE_SEQUENCE);
        if (batches.getShort(at + BatchHeader.PRODUCER_EPOCH) < 0
                || sequence < (origin == Origin.CLIENT ? 0 : -1)) {
            return new Refusal(
                    Reason.INVALID_REQUEST,
                    "A batch with a producer id needs a producer epoch and a sequence number");
        }
        return null;
    }

    /** Returns true if the batch at {@code at} has a producer id. */
    static boolean produced(ByteBuf batches, int at) {
        return batches.getLong(at + BatchHeader.PRODUCER_ID) >= 0;
    }
}
