// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.storage.LogSlice;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A range of batches that was copied out of the database, and is unaffected by later changes to it.
 */
record RocksSlice(long baseOffset, long nextOffset, List<Part> parts, int sizeInBytes)
        implements LogSlice {
    static RocksSlice empty(long offset, long nextOffset) {
        return new RocksSlice(offset, nextOffset, List.of(), 0);
    }

    /** Concatenates one or more batches into a slice. */
    static RocksSlice of(long baseOffset, long nextOffset, List<byte[]> batches, int bytes) {
        byte[] all = batches.getFirst();
        if (batches.size() > 1) {
            all = new byte[bytes];
            int at = 0;
            for (byte[] batch : batches) {
                System.arraycopy(batch, 0, all, at, batch.length);
                at += batch.length;
            }
        }
        ByteBuffer whole = ByteBuffer.wrap(all).asReadOnlyBuffer();
        return new RocksSlice(baseOffset, nextOffset, List.of(new Memory(whole)), bytes);
    }

    /** Does nothing, because the slice holds no resources. */
    @Override
    public void close() {}
}
