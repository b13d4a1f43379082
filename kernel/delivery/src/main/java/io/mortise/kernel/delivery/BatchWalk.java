// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.Decompressor;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

/**
 * Walks the records of batches that were read from a partition, as messages. Markers and aborted
 * transactions are passed over, unless the visitor has its own rule; so is a batch that cannot be
 * decompressed, which is counted. Used on one loop, not reentrant.
 */
final class BatchWalk {
    private static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

    /** Whose records they are: what makes an address of a key. */
    static final class Source {
        private final MessageBatches messages;
        private final byte[] topicName;

        /** Whether a key is the whole address. */
        private final boolean catchAll;

        Source(Partition partition) {
            String name = partition.topic().name();
            this.messages = new MessageBatches(partition);
            this.topicName = name.getBytes(UTF_8);
            this.catchAll = TopicNames.keyIsAddress(name);
        }
    }

    /** What a walk does with a batch. */
    enum Verdict {
        SHOW,
        PASS,
        /** The walk ends before it. */
        STOP
    }

    /** Sees the messages in order. */
    interface Visitor {
        /** What becomes of the batch at {@code index}. */
        default Verdict meets(Source source, ByteBuf batch, int index) {
            return source.messages.holds(batch, index) ? Verdict.SHOW : Verdict.PASS;
        }

        /**
         * @return false to end the walk before this record
         */
        boolean visit(RecordView record);

        /**
         * Returns false to {@linkplain BatchWalk#takeSuspension suspend} the walk before a stamped
         * record.
         */
        default boolean isNext(long stamp) {
            return true;
        }
    }

    /** Knows which records are worth a look. */
    @FunctionalInterface
    interface Choice {
        /** The first offset at or past {@code from} that is. */
        long next(long from);
    }

    /**
     * Where an earlier walk was refused, so that the next one need not decode what lies before in
     * the same batch.
     */
    static final class Bookmark {
        private long batch = -1;

        /** The checksum of that batch: compaction may have written it again. */
        private int crc;

        private long offset;
        private int recordIndex;
        private int recordsLeft;
    }

    /** A walk that stands before a record of a stamped batch. It borrows that batch. */
    record Suspension(RecordCursor cursor, long batchEnd) {}

    private @Nullable Suspension suspension;
    private RecordCursor cursor = new RecordCursor();
    private final RecordView view = new RecordView();
    private final Decompressor decompressor =
            new Decompressor(PooledByteBufAllocator.DEFAULT, MAX_DECOMPRESSED_BYTES);
    private long unreadable;

    /** Of the batch that is walked: one past its last offset. */
    private long end;

    private int refusedIndex;
    private int refusedLeft;

    /** Batches passed over because they could not be read. */
    long unreadable() {
        return unreadable;
    }

    /** The view that visitors see; free for other use outside a walk. */
    RecordView view() {
        return view;
    }

    /** Shows all records from {@code from} on; as below. */
    long walk(FetchedBatches batches, Source source, long from, long nowMillis, Visitor visitor) {
        return walk(batches, source, from, nowMillis, null, null, visitor);
    }

    /**
     * Shows records from {@code from} on.
     *
     * @param batches whose parts are all in memory; borrowed
     * @param bookmark kept by a reader that stops and goes on, or null
     * @param choice which of them; null: all
     * @return where the walk ended: the offset that the visitor refused, or the end of the batches
     */
    long walk(
            FetchedBatches batches,
            Source source,
            long from,
            long nowMillis,
            @Nullable Bookmark bookmark,
            @Nullable Choice choice,
            Visitor visitor) {
        source.messages.begin(batches);
        for (FetchedBatches.Part part : batches.parts()) {
            ByteBuf bytes = ((FetchedBatches.Memory) part).bytes();
            int index = bytes.readerIndex();
            while (index < bytes.writerIndex()) {
                long refused =
                        batch(bytes, index, source, from, nowMillis, bookmark, choice, visitor);
                if (refused >= 0) {
                    return refused;
                }
                index += BatchFormat.sizeBytes(bytes, index);
            }
        }
        return Math.max(from, batches.nextOffset());
    }

    private static long first(long from, @Nullable Choice choice) {
        return choice == null ? from : choice.next(from);
    }

    private long batch(
            ByteBuf bytes,
            int index,
            Source source,
            long from,
            long nowMillis,
            @Nullable Bookmark bookmark,
            @Nullable Choice choice,
            Visitor visitor) {
        end = BatchFormat.nextOffset(bytes, index);
        if (end <= first(from, choice)) {
            return -1;
        }
        Verdict verdict = visitor.meets(source, bytes, index);
        if (verdict != Verdict.SHOW) {
            return verdict == Verdict.PASS
                    ? -1
                    : Math.max(from, BatchFormat.baseOffset(bytes, index));
        }
        boolean believed = BatchFormat.brokerBuilt(bytes, index);
        if (BatchFormat.compression(bytes, index) == 0) {
            cursor.reset(bytes, index);
            if (bookmark == null) {
                return records(source, believed, from, nowMillis, choice, visitor);
            }
            long base = BatchFormat.baseOffset(bytes, index);
            int crc = BatchFormat.storedCrc(bytes, index);
            if (bookmark.batch == base && bookmark.crc == crc && bookmark.offset <= from) {
                cursor.seek(index + bookmark.recordIndex, bookmark.recordsLeft);
            }
            long refused = records(source, believed, from, nowMillis, choice, visitor);
            if (refused >= 0) {
                bookmark.batch = base;
                bookmark.crc = crc;
                bookmark.offset = refused;
                bookmark.recordIndex = refusedIndex - index;
                bookmark.recordsLeft = refusedLeft;
            }
            return refused;
        }
        ByteBuf records = decompressor.decompress(bytes, index);
        if (records == null) {
            unreadable++;
            return -1;
        }
        try {
            cursor.reset(bytes, index, records, records.readerIndex(), records.writerIndex());
            return records(source, believed, from, nowMillis, choice, visitor);
        } finally {
            records.release();
        }
    }

    private long records(
            Source source,
            boolean believed,
            long from,
            long nowMillis,
            @Nullable Choice choice,
            Visitor visitor) {
        long wanted = first(from, choice);
        try {
            while (wanted < end && cursor.next()) {
                if (cursor.offset() >= wanted) {
                    long stamp = cursor.orderStamp();
                    if (stamp != OrderStamp.NONE && !visitor.isNext(stamp)) {
                        long offset = stopBeforeRecord();
                        suspension = new Suspension(cursor, end);
                        cursor = new RecordCursor();
                        return offset;
                    }
                    view.load(cursor, source.topicName, source.catchAll, believed, nowMillis);
                    if (!visitor.visit(view)) {
                        return stopBeforeRecord();
                    }
                    wanted = first(cursor.offset() + 1, choice);
                }
            }
            return -1;
        } finally {
            view.clear();
            cursor.clear();
        }
    }

    private long stopBeforeRecord() {
        refusedIndex = cursor.recordIndex();
        refusedLeft = cursor.remaining() + 1;
        return cursor.offset();
    }

    /**
     * Returns the state of the last walk if {@link Visitor#isNext} suspended it, otherwise null.
     */
    @Nullable Suspension takeSuspension() {
        Suspension taken = suspension;
        suspension = null;
        return taken;
    }

    /**
     * Continues a suspended walk without decoding anything twice. It can be resumed again.
     *
     * @return the offset at which the visitor stopped it, or the end of the batch
     */
    long resume(Suspension suspended, Source source, long nowMillis, Visitor visitor) {
        RecordCursor records = suspended.cursor;
        try {
            while (visitor.isNext(records.orderStamp())) {
                view.load(records, source.topicName, source.catchAll, true, nowMillis);
                if (!visitor.visit(view)) {
                    break;
                }
                if (!records.next()) {
                    return suspended.batchEnd;
                }
            }
            return records.offset();
        } finally {
            view.clear();
        }
    }
}
