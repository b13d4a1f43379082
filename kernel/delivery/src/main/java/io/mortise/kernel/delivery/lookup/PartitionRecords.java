// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.lookup;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.Decompressor;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.kernel.selector.CompiledSelector;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Records;
import io.mortise.spi.queue.Selector;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Gives protocol plugins access to the kernel's batch builder, readers, selectors and codecs. */
public final class PartitionRecords implements Records {
    private final DeliveryServices services;

    public PartitionRecords(DeliveryServices services) {
        this.services = services;
    }

    @Override
    public Builder builder() {
        return new Batches();
    }

    @Override
    public Reader reader(Partition partition, Executor loop) {
        return new RangeReader(services, partition, loop);
    }

    @Override
    public Predicate<List<Header>> selector(String text) {
        return new CompiledSelector(new Selector(text))::selects;
    }

    @Override
    public byte @Nullable [] decompress(Compression format, byte[] compressed, int maxBytes) {
        int codec = format == Compression.ZSTD ? Decompressor.ZSTD : Decompressor.LZ4;
        ByteBuf plain =
                new Decompressor(services.buffers(), maxBytes)
                        .decompress(
                                codec, Unpooled.wrappedBuffer(compressed), 0, compressed.length);
        if (plain == null) {
            return null;
        }
        try {
            return ByteBufUtil.getBytes(plain);
        } finally {
            plain.release();
        }
    }

    private static final class Batches implements Builder {
        private static final byte[] NO_KEY = {};

        private final BatchBuilder batch = new BatchBuilder();
        private final ByteBuf encoded = Unpooled.buffer();

        @Override
        public void begin(ByteBuf target) {
            batch.begin(target);
        }

        @Override
        public void add(
                long timestampMillis,
                byte @Nullable [] key,
                byte @Nullable [] value,
                List<Header> headers) {
            encoded.clear();
            for (int i = 0; i < headers.size(); i++) {
                HeaderEncoder.write(encoded, headers.get(i).name(), headers.get(i).value());
            }
            batch.append(
                    timestampMillis,
                    key == null ? NO_KEY : key,
                    0,
                    key == null ? -1 : key.length,
                    value == null ? null : Unpooled.wrappedBuffer(value),
                    encoded,
                    headers.size());
        }

        @Override
        public void finish() {
            batch.finish();
        }
    }
}
