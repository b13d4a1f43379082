// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.storage;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/** Prebuilt record batches for the benchmarks to append. */
final class Batches {
    private static final long TIMESTAMP = 1_700_000_000_000L;

    private Batches() {}

    /** Returns a batch of records with values of the given size, null keys and no headers. */
    static ByteBuf of(int records, int valueBytes) {
        byte[] value = new byte[valueBytes];
        new SplittableRandom(7).nextBytes(value);
        ByteBuf out = Unpooled.directBuffer(records * (valueBytes + 32) + BatchHeader.SIZE);
        var builder = new BatchBuilder();
        builder.begin(out);
        for (int i = 0; i < records; i++) {
            builder.append(
                    TIMESTAMP, null, Unpooled.wrappedBuffer(value), Unpooled.EMPTY_BUFFER, 0);
        }
        builder.finish();
        return out;
    }

    /** Sets a batch's position in the log, so that it can be passed directly to an engine. */
    static void stamp(ByteBuffer batch, long baseOffset) {
        batch.putLong(BatchHeader.BASE_OFFSET, baseOffset);
        batch.putInt(BatchHeader.LEADER_EPOCH, 0);
    }
}
