// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Encodes the records of a link in batches that cover all offsets, as engines require. The offsets
 * without a record become gaps within a batch, so a batch is empty only if there is no record to
 * put into it. Confined to the task's thread.
 */
final class LinkBatches {
    private static final int FULL_BYTES = 256 * 1024;
    private static final long MAX_OFFSETS = Integer.MAX_VALUE;

    /** The names of the codecs, in the order of their numbers. */
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    private final UnaryOperator<String> compression;
    private final Predicate<SourceRecord> brokerBuilt;
    private final BatchBuilder builder = new BatchBuilder();
    private final ByteBuf headers = Unpooled.buffer();

    /** Receives finished batches in order. */
    interface Target {
        /** Appends a borrowed batch. */
        void append(ByteBuf batch, long baseOffset) throws InterruptedException;
    }

    /**
     * Creates the encoder.
     *
     * @param compression returns the name of the codec for a topic
     * @param brokerBuilt accepts the records whose reserved headers are valid
     */
    LinkBatches(UnaryOperator<String> compression, Predicate<SourceRecord> brokerBuilt) {
        this.compression = compression;
        this.brokerBuilt = brokerBuilt;
    }

    private int codecOf(List<SourceRecord> records) {
        String name = records.isEmpty() ? "none" : compression.apply(records.getFirst().topic());
        int codec = CODECS.indexOf(name);
        if (codec < 0) {
            throw new IllegalArgumentException("unknown compression codec " + name);
        }
        return codec;
    }

    /**
     * Encodes the offsets from {@code from} (inclusive) to {@code to} (exclusive).
     *
     * @param offsets the offset of each record
     * @throws IllegalArgumentException if they do not ascend within the range
     */
    void encode(long from, long to, List<SourceRecord> records, long[] offsets, Target target)
            throws InterruptedException {
        requireAscending(from, to, offsets);
        int codec = codecOf(records);
        ByteBuf bytes = Unpooled.buffer();
        int index = 0;
        long base = from;
        while (base < to) {
            long end = base + Math.min(to - base, MAX_OFFSETS);
            long next = base;
            boolean built = index < offsets.length && brokerBuilt.test(records.get(index));
            builder.begin(bytes.clear(), built ? BatchFormat.BROKER_BUILT : 0);
            for (; index < offsets.length && offsets[index] < end; index++) {
                SourceRecord record = records.get(index);
                if (brokerBuilt.test(record) != built
                        || !add(record, (int) (offsets[index] - next))) {
                    end = next;
                    break;
                }
                next = offsets[index] + 1;
            }
            builder.skip((int) (end - next));
            builder.finishCompressed(codec);
            target.append(bytes, base);
            base = end;
        }
        bytes.release();
    }

    private static void requireAscending(long from, long to, long[] offsets) {
        long next = from;
        boolean ascending = true;
        for (long offset : offsets) {
            ascending &= offset >= next;
            next = offset + 1;
        }
        if (!ascending || next > to) {
            throw new IllegalArgumentException(
                    "the source's offsets do not ascend from " + from + " to " + to);
        }
    }

    /** Adds a record after a gap, or returns false if the batch is full. */
    private boolean add(SourceRecord record, int gap) {
        headers.clear();
        for (Header header : record.headers()) {
            HeaderEncoder.write(headers, header.name(), NullHeaders.valueOf(header));
        }
        byte[] key = record.key();
        byte[] value = record.value();
        int maxBytes =
                BatchBuilder.maxRecordBytes(
                        key == null ? 0 : key.length,
                        value == null ? 0 : value.length,
                        headers.readableBytes());
        if (builder.count() > 0 && builder.sizeBytes() + maxBytes > FULL_BYTES) {
            return false;
        }
        builder.skip(gap);
        builder.append(
                record.timestampMillis(),
                key == null ? null : Unpooled.wrappedBuffer(key),
                value == null ? null : Unpooled.wrappedBuffer(value),
                headers,
                record.headers().size());
        return true;
    }
}
