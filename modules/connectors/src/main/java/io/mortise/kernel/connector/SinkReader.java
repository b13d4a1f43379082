// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.Decompressor;
import io.mortise.kernel.record.HeaderCursor;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads and decodes one partition for a sink. Records that do not fit into a batch are buffered for
 * the next. Methods block and are meant for virtual threads. Used by one thread at a time, but any
 * thread may query the position and lag.
 */
public final class SinkReader {
    private static final Logger LOG = LoggerFactory.getLogger(SinkReader.class);
    public static final int FETCH_BYTES = 1 << 20;
    private static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

    /** A read ends at this size, because its compressed batches can be far larger in memory. */
    private static final int MAX_DECODED_BYTES = 8 << 20;

    private final Partition partition;
    private final BlockingMessages log;
    private final RecordCursor records = new RecordCursor();
    private final HeaderCursor headers = new HeaderCursor();
    private final Decompressor decompressor =
            new Decompressor(ByteBufAllocator.DEFAULT, MAX_DECOMPRESSED_BYTES);
    private final @Nullable DeadLetterWriter letters;
    private final SinkPartition name;
    private final @Nullable SinkSelection selection;
    private final ReadGuard guard;

    /** The decoded records. Those from index {@link #taken} on are not in a batch yet. */
    private final List<OrderedRecord> waiting = new ArrayList<>();

    private int taken;
    private long waitingBytes;
    private boolean keepsReservedHeaders;

    /** True if the guard has passed the batches of the current read. */
    private boolean readChecked;

    private long lastStamp = OrderStamp.NONE;

    /**
     * The commit marker offset of each transactional record that was read but is not yet durable in
     * the external system, by record offset.
     */
    private final Map<Long, Long> markers = new LinkedHashMap<>();

    /** The offset of the last record passed to the task, or -1 if all such records are durable. */
    private long lastHanded = -1;

    private volatile LogPosition safe;

    /** The first needed offset at creation. No retention hold covered earlier records. */
    private final long began;

    /** The ranges that the current read has skipped. The log may add them on another thread. */
    private final Queue<Gap> skipped = new ConcurrentLinkedQueue<>();

    private Consumer<Gap> gapCheck = _ -> {};

    /** The position before the gap at which this reader has stopped for good, or null. */
    private @Nullable LogPosition stoppedAt;

    /** The refusal of the last read, if the topic is no valid input of the processor. */
    private @Nullable RefusedException unsuitable;

    /** Needed offsets from {@code from} (inclusive) to {@code to} (exclusive) that are lost. */
    record Gap(long from, long to, boolean damaged) {}

    /**
     * Creates a reader without a topic filter.
     *
     * @param byOffset see {@link io.mortise.spi.connector.SinkConnector#needsOffsetOrder}
     * @param letters the connector's dead letters if the partition holds them, otherwise null
     */
    public SinkReader(
            Partition partition,
            boolean byOffset,
            Scheduler scheduler,
            LogPosition position,
            @Nullable DeadLetterWriter letters) {
        this(partition, byOffset, scheduler, position, letters, null, ReadGuard.NONE, FETCH_BYTES);
    }

    public SinkReader(
            Partition partition,
            boolean byOffset,
            Scheduler scheduler,
            LogPosition position,
            @Nullable DeadLetterWriter letters,
            @Nullable SinkSelection selection,
            ReadGuard guard,
            int fetchBytes) {
        this.selection = selection;
        this.guard = guard;
        this.partition = partition;
        this.log =
                new BlockingMessages(
                        partition, byOffset, scheduler, position, fetchBytes, this::lost);
        this.letters = letters;
        this.name = new SinkPartition(partition.topic().name(), partition.index());
        this.safe = log.position();
        this.began = neededFrom();
    }

    /** Returns the broker's reserved headers too, as a Kafka consumer gets them. */
    public void keepReservedHeaders() {
        keepsReservedHeaders = true;
    }

    /**
     * Passes each gap to a check. If that throws an {@link InputGapException}, so does the read,
     * and the position stays before the gap.
     */
    void checkGaps(Consumer<Gap> check) {
        gapCheck = check;
    }

    SinkPartition name() {
        return name;
    }

    Partition partition() {
        return partition;
    }

    /** Returns the position before which all records are durable in the target or were skipped. */
    LogPosition position() {
        return safe;
    }

    /** Returns the first offset that may still be needed. */
    long neededFrom() {
        return Math.min(safe.recordOffset(), log.neededFrom());
    }

    /** Returns the leader epoch of the records before the position. */
    int leaderEpoch() {
        return log.leaderEpoch();
    }

    /** Returns the readable end of the log. */
    long end() {
        return log.end();
    }

    /** Returns the highest stamp that was read, or {@link OrderStamp#NONE}. */
    long lastStamp() {
        return lastStamp;
    }

    /** Returns the number of records between the position and the readable end of the log. */
    long lag() {
        return Math.max(0, log.end() - Math.max(safe.recordOffset(), partition.logStartOffset()));
    }

    /**
     * Adds records until the batch is full or the result of one read, up to about 1 MiB, is used
     * up. Adds nothing at the end of the log.
     *
     * @return true if there may be more records
     * @throws ReadRefusedException if the partition cannot be read at present
     */
    boolean take(SinkBatch batch) throws ReadRefusedException, IOException {
        if (needsRead()) {
            read();
        } else if (!hasNext()) {
            return false;
        }
        while (hasNext() && !batch.full()) {
            batch.add(next().record());
        }
        return true;
    }

    /**
     * Adds records as {@link #take} does, unless the partition has stamped records, which only a
     * merge may take. Returns true if it added any.
     */
    boolean takeUnstamped(SinkBatch batch) throws ReadRefusedException, IOException {
        if (lastStamp == OrderStamp.NONE && needsRead()) {
            read();
        }
        return lastStamp == OrderStamp.NONE && hasNext() && take(batch);
    }

    /** Returns true if a decoded record is waiting. */
    public boolean hasNext() {
        return taken < waiting.size();
    }

    /** Returns true if no decoded record is waiting, but the log has more. */
    public boolean needsRead() {
        return stoppedAt == null && !hasNext() && log.position().offset() < log.end();
    }

    /** Returns the record that {@link #next} will return. */
    OrderedRecord peek() {
        return waiting.get(taken);
    }

    /** Returns the memory held by decoded records. */
    long waitingBytes() {
        return waitingBytes;
    }

    /** Hands over the next waiting record. */
    public OrderedRecord next() {
        OrderedRecord next = waiting.get(taken++);
        lastHanded = next.record().offset();
        if (!hasNext()) {
            waiting.clear();
            taken = 0;
            waitingBytes = 0;
        }
        return next;
    }

    /** Reads from the log once, and decodes the records. */
    public void read() throws ReadRefusedException, IOException {
        LogPosition start = afterHanded();
        readChecked = false;
        try {
            log.read(this::decode, () -> waitingBytes >= MAX_DECODED_BYTES);
        } catch (RefusedException e) {
            if (e.refusal().reason() == Reason.NOT_AUTHORIZED || e.equals(unsuitable)) {
                throw e; // A retry cannot pass these checks.
            }
            throw new ReadRefusedException(e);
        }
        try {
            for (Gap gap; (gap = skipped.poll()) != null; ) {
                gapCheck.accept(gap);
            }
        } catch (InputGapException e) {
            // A gap precedes all records of its read.
            stoppedAt = start;
            waiting.clear();
            taken = 0;
            waitingBytes = 0;
            throw e;
        }
    }

    /** Records that the external system has durably stored all records passed to the task. */
    void allSafe() {
        lastHanded = -1;
        safeBefore(afterHanded());
    }

    /** Returns the position after all records that were passed to the task. */
    public LogPosition afterHanded() {
        if (stoppedAt != null) {
            return stoppedAt;
        }
        return hasNext() ? before(peek().record().offset()) : log.position();
    }

    /** Returns the position that {@link #safeUpTo} would set, for a reader in offset order. */
    LogPosition afterHanded(long next) {
        return next > lastHanded ? afterHanded() : LogPosition.at(next);
    }

    /** Returns true if records wait behind an open transaction. */
    boolean hasOpenTransaction() {
        return partition.highWatermark() > partition.lastStableOffset();
    }

    /**
     * Records that the external system has durably stored the records passed to the task up to and
     * including offset {@code next - 1}.
     */
    void safeUpTo(long next) {
        Long marker = markers.get(next - 1);
        LogPosition behind = marker == null ? LogPosition.at(next) : new LogPosition(marker, next);
        if (settled() || behind.compareTo(before(lastHanded)) > 0) {
            allSafe();
        } else if (behind.compareTo(safe) > 0) {
            safeBefore(behind);
        }
    }

    /** Returns true if the position has passed a record that was handed over. */
    boolean isSafe(long offset) {
        return settled() || before(offset).compareTo(safe) < 0;
    }

    private void safeBefore(LogPosition position) {
        safe = position;
        Iterator<Long> offsets = markers.keySet().iterator();
        while (offsets.hasNext() && before(offsets.next()).compareTo(position) < 0) {
            offsets.remove();
        }
    }

    private LogPosition before(long offset) {
        return LogPosition.before(offset, markers.getOrDefault(offset, offset));
    }

    /**
     * Returns true if all records passed to the task are durable, so that the position may advance
     * past skipped records.
     */
    boolean settled() {
        return lastHanded < 0;
    }

    private void lost(long from, long to) {
        boolean damaged = to > partition.logStartOffset();
        if (to > began) {
            skipped.add(new Gap(Math.max(from, began), to, damaged));
        }
        if (damaged) {
            LOG.warn(
                    "{}: a connector cannot read the damaged records {} to {}",
                    partition.logId(),
                    from,
                    to - 1);
        } else if (from < began) { // The retention hold reports other losses.
            LOG.warn(
                    "{}: retention deleted records of a transaction between offsets {} and {}"
                            + " before the sink exported them",
                    partition.logId(),
                    from,
                    to - 1);
        }
    }

    private void decode(ByteBuf bytes, int index, long from, long marker) throws IOException {
        if (!readChecked) {
            guard.check(partition.topic());
            readChecked = true;
        }
        if (selection != null && letters == null) {
            unsuitable = selection.unsuitability(partition.topic());
            if (unsuitable != null) {
                throw unsuitable;
            }
        }
        boolean brokerBuilt = BatchFormat.brokerBuilt(bytes, index);
        ByteBuf plain =
                BatchFormat.compression(bytes, index) == 0
                        ? onHeap(bytes, index)
                        : decompressor.decompress(bytes, index);
        if (plain == null) {
            throw new IOException(unreadable(bytes, index, decompressor.fault().toString()));
        }
        try {
            records.reset(bytes, index, plain, plain.readerIndex(), plain.writerIndex());
            add(brokerBuilt, from, marker);
            if (records.malformed()) {
                throw new IOException(unreadable(bytes, index, "malformed records"));
            }
            records.clear();
        } finally {
            plain.release();
        }
    }

    /** Copies a batch's records to the heap, from which arrays are extracted faster. */
    private static ByteBuf onHeap(ByteBuf bytes, int index) {
        int length = BatchFormat.sizeBytes(bytes, index) - BatchFormat.HEADER_BYTES;
        return ByteBufAllocator.DEFAULT
                .heapBuffer(length)
                .writeBytes(bytes, index + BatchFormat.HEADER_BYTES, length);
    }

    /** See {@link SinkSelection#publisherWarning}. */
    String publisherWarning() {
        return selection == null || letters != null
                ? ""
                : selection.publisherWarning(partition.topic());
    }

    private void add(boolean brokerBuilt, long from, long marker) {
        Supplier<List<Header>> reserved = () -> brokerBuilt ? headers(false) : List.of();
        while (records.next()) {
            if (records.offset() >= from) {
                long stamp = records.orderStamp();
                lastStamp = Math.max(lastStamp, stamp);
                List<Header> found = headers(brokerBuilt && !keepsReservedHeaders);
                String origin = letters == null ? partition.topic().name() : letters.origin(found);
                SinkRecord record = origin == null ? null : record(origin, found);
                if (record != null && selection != null) {
                    record = selection.select(record, reserved);
                }
                if (record != null) {
                    if (marker >= 0) {
                        markers.put(record.offset(), marker);
                    }
                    enqueue(new OrderedRecord(record, stamp));
                }
            }
        }
    }

    private void enqueue(OrderedRecord next) {
        // A timestamp from the future must not hold back the stamped records behind it.
        if (next.isStamped()) {
            for (int i = waiting.size() - 1; i >= taken && !waiting.get(i).isStamped(); i--) {
                OrderedRecord earlier = waiting.get(i);
                long key = Math.min(earlier.mergeKey(), next.stamp());
                waiting.set(i, new OrderedRecord(earlier.record(), OrderStamp.NONE, key));
            }
        }
        waiting.add(next);
        waitingBytes += SinkBatch.sizeOf(next.record());
    }

    private SinkRecord record(String origin, List<Header> found) {
        return new SinkRecord(
                origin,
                partition.topic().name(),
                partition.index(),
                records.offset(),
                letters == null
                        ? records.timestampMillis()
                        : letters.replayedTimestamp(found, records.timestampMillis()),
                bytes(records.keyIndex(), records.keyLength()),
                bytes(records.valueIndex(), records.valueLength()),
                found);
    }

    private byte @Nullable [] bytes(int index, int length) {
        if (length < 0) {
            return null;
        }
        ByteBuf buffer = records.buffer();
        int from = buffer.arrayOffset() + index;
        return Arrays.copyOfRange(buffer.array(), from, from + length);
    }

    private List<Header> headers(boolean brokerBuilt) {
        if (records.headerCount() == 0) {
            return List.of();
        }
        List<Header> found = new ArrayList<>(records.headerCount());
        records.headers(headers);
        while (headers.next()) {
            ByteBuf buffer = headers.buffer();
            String name =
                    buffer.toString(
                            headers.nameIndex(), headers.nameLength(), StandardCharsets.UTF_8);
            if (!brokerBuilt || !name.startsWith(HeaderNames.RESERVED_PREFIX)) {
                int length = headers.valueLength();
                byte[] value =
                        length < 0
                                ? null
                                : ByteBufUtil.getBytes(buffer, headers.valueIndex(), length, true);
                found.add(NullHeaders.of(name, value));
            }
        }
        return found;
    }

    private String unreadable(ByteBuf bytes, int index, String why) {
        return partition.logId()
                + ": the batch at offset "
                + BatchFormat.baseOffset(bytes, index)
                + " cannot be decoded: "
                + why;
    }

    /** Thrown if the partition cannot be read at present. */
    static final class ReadRefusedException extends RetriableException {
        private static final long serialVersionUID = 1L;

        ReadRefusedException(RefusedException refused) {
            super(refused.refusal().toString(), refused);
        }
    }
}
