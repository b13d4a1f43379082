// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.record;

import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Stands in a log for a batch whose records, its body, are in a pack. A stub is a well-formed batch
 * with one record, whose value has these components. It keeps the original's last offset delta,
 * timestamps and producer fields.
 *
 * @param position the index of the body in the pack
 * @param crc the CRC-32C of the body
 * @param attributes those of the original
 * @param recordCount that of the original
 */
public record BatchStub(
        PackId pack,
        int packBytes,
        int position,
        int length,
        int crc,
        int attributes,
        int recordCount) {
    /** Clients may set bit 11, but never bit 14. */
    private static final int MARK = BatchFormat.BROKER_BUILT | 1 << 11;

    /** The attributes that an append may add. */
    private static final int STAMPED = BatchFormat.LOG_APPEND_TIME | BatchFormat.TIMESTAMP_AHEAD;

    private static final int VALUE_BYTES = 42;

    /** The record's length, attributes, both deltas, null key and value length, as varints. */
    private static final byte[] RECORD_START = {2 * (VALUE_BYTES + 6), 0, 0, 0, 1, 2 * VALUE_BYTES};

    /** The size of every stub. */
    public static final int BYTES =
            BatchFormat.HEADER_BYTES + RECORD_START.length + VALUE_BYTES + 1;

    public static boolean isStub(ByteBuf batches, int index) {
        return (BatchFormat.attributes(batches, index) & MARK) == MARK;
    }

    public static boolean isStub(ByteBuffer batches, int index) {
        return (BatchHeader.attributes(batches, index) & MARK) == MARK;
    }

    /** Decodes a batch that is a stub. */
    public static BatchStub read(ByteBuf batches, int index) {
        ByteBuf in =
                batches.slice(index + BatchFormat.HEADER_BYTES + RECORD_START.length, VALUE_BYTES);
        return new BatchStub(
                PackId.read(in),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readUnsignedShort(),
                in.readInt());
    }

    public static BatchStub read(ByteBuffer batches, int index) {
        return read(Unpooled.wrappedBuffer(batches.slice(index, BYTES)), 0);
    }

    /** Returns the size of a batch, or of the one for which a stub stands. */
    public static int wholeBytes(ByteBuf batches, int index) {
        return isStub(batches, index)
                ? BatchFormat.HEADER_BYTES + read(batches, index).length
                : BatchFormat.sizeBytes(batches, index);
    }

    /** Returns true if the broker has built a batch, or the one for which a stub stands. */
    public static boolean isBrokerBuilt(ByteBuf batches, int index) {
        return isStub(batches, index)
                ? (read(batches, index).attributes & BatchFormat.BROKER_BUILT) != 0
                : BatchFormat.brokerBuilt(batches, index);
    }

    /** Returns the stub of a batch that begins at index 0, and whose body is in a pack. */
    public static ByteBuf create(ByteBuf batch, PackId pack, byte[] content, int position) {
        int length = batch.readableBytes() - BatchFormat.HEADER_BYTES;
        int attributes = BatchFormat.attributes(batch, 0);
        ByteBuf stub = Unpooled.buffer(BYTES).writeBytes(batch, 0, BatchFormat.HEADER_BYTES);
        pack.write(stub.writeBytes(RECORD_START))
                .writeInt(content.length)
                .writeInt(position)
                .writeInt(length)
                .writeInt(crc(content, position, length))
                .writeShort(attributes)
                .writeInt(BatchFormat.recordCount(batch, 0))
                .writeByte(0);
        seal(stub, MARK | (attributes & (STAMPED | BatchFormat.TRANSACTIONAL)), 1);
        return stub;
    }

    /**
     * Restores the batch, unless its body is damaged.
     *
     * @param target has the size of the whole batch, and begins with the stub's header
     * @param from the index of the body in {@code source}
     */
    public boolean restore(ByteBuf target, byte[] source, int from) {
        if (!matches(source, from)) {
            return false;
        }
        target.setBytes(BatchFormat.HEADER_BYTES, source, from, length);
        seal(target, stampedAttributes(target), recordCount);
        return true;
    }

    /** Returns true if the intact body is at an index. */
    public boolean matches(byte[] source, int from) {
        return source.length - from >= length && crc(source, from, length) == crc;
    }

    /** Returns an ordinary batch without records for the offsets of the stub with this header. */
    public ByteBuf withoutRecords(ByteBuf header, int index) {
        ByteBuf empty = Unpooled.copiedBuffer(header.slice(index, BatchFormat.HEADER_BYTES));
        seal(empty, stampedAttributes(empty) & ~BatchFormat.COMPRESSION_MASK, 0);
        return empty;
    }

    private int stampedAttributes(ByteBuf header) {
        return attributes | (BatchFormat.attributes(header, 0) & STAMPED);
    }

    private static void seal(ByteBuf batch, int attributes, int records) {
        batch.setInt(BatchFormat.LENGTH, batch.readableBytes() - BatchFormat.LENGTH_OVERHEAD)
                .setShort(BatchFormat.ATTRIBUTES, attributes)
                .setInt(BatchFormat.RECORD_COUNT, records);
        batch.setInt(BatchFormat.CRC, BatchFormat.computeCrc(batch, 0, batch.readableBytes()));
    }

    private static int crc(byte[] bytes, int from, int length) {
        var crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }
}
