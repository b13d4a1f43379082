// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import io.mortise.kernel.stream.Wire;
import io.mortise.spi.broker.Address;
import io.netty.buffer.ByteBuf;

/** A standalone copy of one record, for transfer to another event loop. See {@link RecordView}. */
public final class RecordCopy {
    /** The key, value and headers in their record encoding. */
    final byte[] bytes;

    final long offset;
    final long timestampMillis;
    final Address address;
    final int keyLength;
    final boolean keyInAddress;
    final int valueIndex;
    final int valueLength;
    final int headersIndex;
    final int headerCount;
    final boolean brokerBuilt;

    RecordCopy(
            byte[] bytes,
            long offset,
            long timestampMillis,
            Address address,
            int keyLength,
            boolean keyInAddress,
            int valueIndex,
            int valueLength,
            int headersIndex,
            int headerCount,
            boolean brokerBuilt) {
        this.bytes = bytes;
        this.offset = offset;
        this.timestampMillis = timestampMillis;
        this.address = address;
        this.keyLength = keyLength;
        this.keyInAddress = keyInAddress;
        this.valueIndex = valueIndex;
        this.valueLength = valueLength;
        this.headersIndex = headersIndex;
        this.headerCount = headerCount;
        this.brokerBuilt = brokerBuilt;
    }

    /** Writes the encoded record to {@code out}, starting with the key length. */
    public void writeFields(ByteBuf out) {
        int rest = keyLength << 1 ^ keyLength >> 31; // a zigzag varint
        for (; rest >= 0x80; rest >>>= 7) {
            out.writeByte(rest & 0x7f | 0x80);
        }
        out.writeByte(rest).writeBytes(bytes);
    }

    /** Returns the approximate heap size of this copy. */
    public int sizeBytes() {
        return 100 + bytes.length;
    }

    /** Encodes this copy for another node. */
    public ByteBuf write(ByteBuf out) {
        Wire.putBytes(
                Wire.putBytes(out, bytes).writeLong(offset).writeLong(timestampMillis),
                address.bytes());
        return out.writeInt(keyLength)
                .writeBoolean(keyInAddress)
                .writeInt(valueIndex)
                .writeInt(valueLength)
                .writeInt(headersIndex)
                .writeInt(headerCount)
                .writeBoolean(brokerBuilt);
    }

    public static RecordCopy read(ByteBuf in) {
        return new RecordCopy(
                Wire.getBytes(in),
                in.readLong(),
                in.readLong(),
                Address.of(Wire.getBytes(in)),
                in.readInt(),
                in.readBoolean(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readBoolean());
    }
}
