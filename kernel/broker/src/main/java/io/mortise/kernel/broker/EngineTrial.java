// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.UUID;

/** Tests whether an empty storage engine can store a record and return it. */
final class EngineTrial {
    private static final LogId LOG = new LogId(TenantId.DEFAULT, new TopicId(new UUID(1, 1)), 0, 0);
    private static final int EXTENT_BYTES = 1 << 20;

    private EngineTrial() {}

    /** Throws the engine's exception, or an IllegalStateException if it returns other data. */
    static void run(StorageEngine engine, long nowMillis) throws IOException {
        ByteBuffer batch = batch(nowMillis);
        var config = new LogConfig(Collections.max(engine.durabilities()), EXTENT_BYTES, 0);
        try (LogStorage log = engine.openLog(LOG, 0, config)) {
            log.append(0, 0, 1, batch.asReadOnlyBuffer());
            engine.flush();
            if (config.durability() == Durability.DISK) {
                engine.force();
            }
            try (LogSlice slice = log.read(0, 1, EXTENT_BYTES)) {
                if (!bytesOf(slice).equals(batch)) {
                    throw new IllegalStateException(
                            "the engine does not return the record that it has stored");
                }
            }
        }
        engine.deleteLog(LOG);
    }

    private static ByteBuffer batch(long nowMillis) {
        ByteBuf bytes = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(bytes);
        builder.append(
                nowMillis,
                new byte[1],
                0,
                1,
                Unpooled.copyLong(nowMillis),
                Unpooled.EMPTY_BUFFER,
                0);
        builder.finish();
        return bytes.nioBuffer();
    }

    private static ByteBuffer bytesOf(LogSlice slice) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        for (LogSlice.Part part : slice.parts()) {
            switch (part) {
                case LogSlice.Memory it -> bytes.put(it.bytes().duplicate());
                case LogSlice.Region it -> {
                    int start = bytes.position();
                    int read = it.file().read(bytes.slice(start, it.length()), it.position());
                    bytes.position(start + Math.max(0, read));
                }
            }
        }
        return bytes.flip();
    }
}
