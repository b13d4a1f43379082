// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.broker.Address;
import io.netty.buffer.ByteBuf;

/** One record of a log by itself, on its way from one loop to another: see {@link RecordView}. */
public final class RecordCopy {
    /** Key, value and headers, as they lie in the record. */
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

    /** Appends the record from the key's length on. */
    public void writeFields(ByteBuf out) {
        int rest = keyLength << 1 ^ keyLength >> 31; // a zigzag varint
        for (; rest >= 0x80; rest >>>= 7) {
            out.writeByte(rest & 0x7f | 0x80);
        }
        out.writeByte(rest).writeBytes(bytes);
    }

    /** What it takes in memory, about. */
    public int sizeBytes() {
        return 100 + bytes.length;
    }
}
