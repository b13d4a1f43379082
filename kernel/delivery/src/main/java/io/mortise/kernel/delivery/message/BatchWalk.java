// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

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
 * Iterates over the records of fetched batches and passes them to a visitor as messages.
 * Transaction markers and aborted transactions are skipped unless the visitor decides otherwise. A
 * batch that cannot be decompressed is skipped and counted. Confined to one event loop, and not
 * reentrant.
 */
public final class BatchWalk {
    private static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

    /** The partition that records come from, with the data needed to derive addresses from keys. */
    public static final class Source {
        private final PartitionKey partition;
        private final MessageBatches messages;
        private final byte[] topicName;

        /** True if a record key is the complete address. */
        private final boolean catchAll;

        public Source(Partition partition) {
            String name = partition.topic().name();
            this.partition = PartitionKey.of(partition);
            this.messages = new MessageBatches(partition);
            this.topicName = name.getBytes(UTF_8);
            this.catchAll = TopicNames.keyIsAddress(name);
        }
    }

    /** The action that a walk takes for a batch. */
    public enum BatchAction {
        SHOW,
        PASS,
        /** Ends the walk before the batch. */
        STOP
    }

    /** Receives the messages of a walk in order. */
    public interface Visitor {
        /** Returns the action to take for the batch at {@code index}. */
        default BatchAction classify(Source source, ByteBuf batch, int index) {
            return source.messages.holds(batch, index) ? BatchAction.SHOW : BatchAction.PASS;
        }

        /** Visits a record, and returns false to end the walk before this record. */
        boolean visit(RecordView record);

        /**
         * Returns false to {@linkplain BatchWalk#takeSuspension suspend} the walk before a stamped
         * record.
         */
        default boolean isNext(long stamp) {
            return true;
        }
    }

    /** Selects the records that a walk visits. */
    @FunctionalInterface
    public interface Choice {
        /** Returns the first selected offset at or after {@code from}. */
        long next(long from);
    }

    /**
     * The position at which a visitor stopped an earlier walk, so that the next walk need not
     * decode the preceding records of the same batch again.
     */
    public static final class Bookmark {
        private long batch = -1;

        /** The checksum of the bookmarked batch, which detects that compaction has rewritten it. */
        private int crc;

        private long offset;
        private int recordIndex;
        private int recordsLeft;
    }

    /** A walk that is suspended before a record of a stamped batch. The batch is borrowed. */
    public record Suspension(RecordCursor cursor, long batchEnd) {}

    private final @Nullable DecompressedBatches decompressed;
    private @Nullable Suspension suspension;
    private RecordCursor cursor = new RecordCursor();
    private final RecordView view = new RecordView();
    private final Decompressor decompressor =
            new Decompressor(PooledByteBufAllocator.DEFAULT, MAX_DECOMPRESSED_BYTES);
    private long unreadable;

    /** The end offset (exclusive) of the current batch. */
    private long end;

    private int refusedIndex;
    private int refusedLeft;

    /** Creates a walk for readers without a bookmark. */
    public BatchWalk() {
        this.decompressed = null;
    }

    /** Creates a walk that keeps a compressed batch's records while a bookmark is inside it. */
    public BatchWalk(DecompressedBatches decompressed) {
        this.decompressed = decompressed;
    }

    /** Returns the number of batches that were skipped because they could not be read. */
    long unreadable() {
        return unreadable;
    }

    /** Returns the view that is passed to visitors. The caller may reuse it between walks. */
    public RecordView view() {
        return view;
    }

    /**
     * Visits all records starting at {@code from}, and returns the offset at which the walk ended.
     */
    public long walk(
            FetchedBatches batches, Source source, long from, long nowMillis, Visitor visitor) {
        return walk(batches, source, from, nowMillis, null, null, visitor);
    }

    /**
     * Visits the records starting at {@code from}.
     *
     * @param batches the borrowed batches, whose parts must all be in memory
     * @param bookmark the bookmark of a reader that stops and resumes, or null
     * @param choice selects the records to visit, or null for all
     * @return the offset at which the visitor stopped the walk, or the end of the batches
     */
    public long walk(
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
        BatchAction verdict = visitor.classify(source, bytes, index);
        if (verdict != BatchAction.SHOW) {
            return verdict == BatchAction.PASS
                    ? -1
                    : Math.max(from, BatchFormat.baseOffset(bytes, index));
        }
        boolean believed = BatchFormat.brokerBuilt(bytes, index);
        if (BatchFormat.compression(bytes, index) == 0) {
            cursor.reset(bytes, index);
            seek(bookmark, bytes, index, index, from);
            long refused = records(source, believed, from, nowMillis, choice, visitor);
            mark(bookmark, bytes, index, index, refused);
            return refused;
        }
        DecompressedBatches cache = bookmark == null ? null : decompressed;
        var key = DecompressedBatches.Key.of(source.partition, bytes, index);
        ByteBuf cached = cache == null ? null : cache.find(key);
        ByteBuf records = cached == null ? decompressor.decompress(bytes, index) : cached;
        if (records == null) {
            unreadable++;
            return -1;
        }
        try {
            cursor.reset(bytes, index, records, 0, records.writerIndex());
            seek(bookmark, bytes, index, 0, from);
            long refused = records(source, believed, from, nowMillis, choice, visitor);
            mark(bookmark, bytes, index, 0, refused);
            // A reader that stops at the last record has little left to decompress the batch for.
            boolean unfinished = refused >= 0 && refusedLeft > 1;
            if (cache != null && cached == null && unfinished) {
                cache.put(key, records);
            } else if (cache != null && cached != null && !unfinished) {
                cache.remove(key);
            }
            return refused;
        } finally {
            records.release();
        }
    }

    /**
     * Moves the cursor to a bookmark in the batch at {@code index}.
     *
     * @param origin the index in the cursor's buffer from which bookmarks count
     */
    private void seek(
            @Nullable Bookmark bookmark, ByteBuf bytes, int index, int origin, long from) {
        if (bookmark != null
                && bookmark.batch == BatchFormat.baseOffset(bytes, index)
                && bookmark.crc == BatchFormat.storedCrc(bytes, index)
                && bookmark.offset <= from) {
            cursor.seek(origin + bookmark.recordIndex, bookmark.recordsLeft);
        }
    }

    private void mark(
            @Nullable Bookmark bookmark, ByteBuf bytes, int index, int origin, long refused) {
        if (bookmark != null && refused >= 0) {
            bookmark.batch = BatchFormat.baseOffset(bytes, index);
            bookmark.crc = BatchFormat.storedCrc(bytes, index);
            bookmark.offset = refused;
            bookmark.recordIndex = refusedIndex - origin;
            bookmark.recordsLeft = refusedLeft;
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
    public @Nullable Suspension takeSuspension() {
        Suspension taken = suspension;
        suspension = null;
        return taken;
    }

    /**
     * Continues a suspended walk without decoding anything twice. It can be resumed again.
     *
     * @return the offset at which the visitor stopped it, or the end of the batch
     */
    public long resume(Suspension suspended, Source source, long nowMillis, Visitor visitor) {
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
