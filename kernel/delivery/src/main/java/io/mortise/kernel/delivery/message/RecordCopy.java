// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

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
}
