// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes a source's records in batches, preserving their order within each partition. Headers are
 * treated as plain data regardless of their names, except in retained records, which have batches
 * of their own. Confined to the task's thread, which blocks under backpressure.
 */
final class SourceAppends implements AutoCloseable {
    private static final int FULL_BYTES = 256 * 1024;

    private final TaskBackend.Appends target;
    private final long nowMillis;
    private final Map<Partition, Open> open = new LinkedHashMap<>();
    private final ByteBuf headers = Unpooled.buffer();

    /** A batch that is being built. */
    private static final class Open {
        final ByteBuf bytes = PooledByteBufAllocator.DEFAULT.directBuffer(FULL_BYTES / 16);
        final BatchBuilder builder = new BatchBuilder();

        /** All records of the batch as retained messages, or none. */
        final List<Message> retained = new ArrayList<>(0);
    }

    /** Takes over a write, and closes it at the end. */
    SourceAppends(TaskBackend.Appends target, long nowMillis) {
        this.target = target;
        this.nowMillis = nowMillis;
    }

    void add(Partition to, SourceRecord record) throws InterruptedException {
        add(to, record, false);
    }

    /** Adds a record that is also a retained message. There must be no transaction. */
    void addRetained(Partition to, SourceRecord record, Message message)
            throws InterruptedException {
        add(to, record, true).retained.add(message);
    }

    private Open add(Partition to, SourceRecord record, boolean retained)
            throws InterruptedException {
        headers.clear();
        if (retained) {
            HeaderEncoder.write(headers, HeaderNames.RETAINED, new byte[0]);
        }
        for (Header header : record.headers()) {
            HeaderEncoder.write(headers, header.name(), NullHeaders.valueOf(header));
        }
        byte[] key = record.key();
        byte[] value = record.value();
        int most =
                BatchBuilder.maxRecordBytes(
                        key == null ? 0 : key.length,
                        value == null ? 0 : value.length,
                        headers.readableBytes());
        Open batch = open.get(to);
        if (batch != null
                && (batch.builder.sizeBytes() + most > FULL_BYTES
                        || batch.retained.isEmpty() == retained)) {
            append(to, batch);
            batch = null;
        }
        if (batch == null) {
            batch = new Open();
            batch.builder.begin(batch.bytes, retained ? BatchFormat.BROKER_BUILT : 0);
            open.put(to, batch);
        }
        batch.builder.append(
                record.timestampMillis() < 0 ? nowMillis : record.timestampMillis(),
                key == null ? null : Unpooled.wrappedBuffer(key),
                value == null ? null : Unpooled.wrappedBuffer(value),
                headers,
                record.headers().size() + (retained ? 1 : 0));
        return batch;
    }

    /** Appends the open batches. See {@link TaskBackend.Appends#finish}. */
    AppendedOffsets finish(Map<String, ? extends @Nullable String> positions)
            throws InterruptedException {
        for (Partition to : List.copyOf(open.keySet())) {
            append(to, open.get(to));
        }
        return target.finish(positions);
    }

    private void append(Partition to, Open batch) throws InterruptedException {
        batch.builder.finish();
        target.add(to, batch.bytes, batch.retained);
        open.remove(to);
        batch.bytes.release();
    }

    @Override
    public void close() {
        open.values().forEach(batch -> batch.bytes.release());
        open.clear();
        target.close();
    }
}
