// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.MessageBatches;
import io.mortise.kernel.delivery.read.LogCursor;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.Decompressor;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * Scans a partition for recovery, from an offset to the end that it has when the scan is created.
 * Visits either the batches that the broker built or those of clients. Damaged ranges are skipped
 * and reported. Runs sequentially on the scheduler's threads.
 */
public final class LogScan implements LogCursor.Reader {
    private static final int STEP_BYTES = 256 * 1024;
    private static final int MAX_DECOMPRESSED = 64 << 20;

    private final Scheduler scheduler;
    private final Visitor visitor;
    private final Lost lost;
    private final Consumer<@Nullable Refusal> done;
    private final LogCursor cursor;
    private final MessageBatches messages;
    private final RecordCursor records = new RecordCursor();

    /** True to visit the batches of clients, false to visit those that the broker built. */
    private final boolean ofClients;

    private final long end;
    private long next;

    /** Receives the records in offset order. */
    public interface Visitor {
        /**
         * Receives one record.
         *
         * @param key the key, or null
         * @param value the borrowed value, or null
         * @param record the borrowed cursor, for access to the headers
         */
        void record(
                @Nullable String key, @Nullable ByteBuf value, RecordCursor record, long offset);

        /**
         * Called after the records of one read. Values of the broker's batches are valid until
         * then.
         */
        default void endOfRead() {}

        /** Returns the reason to end the scan early, or null to continue. */
        default @Nullable Refusal failure() {
            return null;
        }
    }

    /** A callback for damaged offsets, called in log order between the surrounding records. */
    @FunctionalInterface
    public interface Lost {
        /**
         * Reports a damaged range.
         *
         * @param to the end offset (exclusive)
         */
        void range(long from, long to);
    }

    /**
     * Creates a scan of the broker-built batches up to the log end offset.
     *
     * @param done called once at the end, with the failure or null
     */
    public LogScan(
            Partition partition,
            Scheduler scheduler,
            long from,
            Visitor visitor,
            Lost lost,
            Consumer<@Nullable Refusal> done) {
        this(partition, scheduler, from, visitor, lost, done, Visibility.SEQUENCED);
    }

    /** Creates a scan of the records that are visible in the given way. */
    LogScan(
            Partition partition,
            Scheduler scheduler,
            long from,
            Visitor visitor,
            Lost lost,
            Consumer<@Nullable Refusal> done,
            Visibility sees) {
        LoopTurn turn = new LoopTurn(scheduler::execute, UnpooledByteBufAllocator.DEFAULT);
        this.cursor = new LogCursor(turn, scheduler, partition, sees, this);
        this.messages = new MessageBatches(partition);
        this.scheduler = scheduler;
        this.visitor = visitor;
        this.lost = lost;
        this.done = done;
        this.ofClients = sees == Visibility.STABLE;
        this.next = Math.max(from, partition.logStartOffset());
        this.end = cursor.end();
        if (!ofClients) {
            cursor.keepStubs(); // No state and no message of QoS 2 is in a pack.
        }
    }

    /** Creates a scan of the visible batches of clients. Damaged ranges are skipped silently. */
    public static LogScan ofClients(
            Partition partition,
            Scheduler scheduler,
            long from,
            Visitor visitor,
            Consumer<@Nullable Refusal> done) {
        return new LogScan(
                partition, scheduler, from, visitor, (first, to) -> {}, done, Visibility.STABLE);
    }

    /** Starts the scan on the scheduler. */
    public void start() {
        scheduler.execute(this::step);
    }

    private void step() {
        Refusal failure = visitor.failure();
        if (failure != null || next >= end) {
            done.accept(failure);
            return;
        }
        FetchedBatches cached = cursor.read(next, STEP_BYTES);
        if (cached != null) {
            loaded(cached);
        }
    }

    @Override
    public void loaded(FetchedBatches batches) {
        long from = next;
        try (batches) {
            next = batches.nextOffset();
            messages.begin(batches);
            for (FetchedBatches.Part part : batches.parts()) {
                show(((FetchedBatches.Memory) part).bytes(), from);
            }
            visitor.endOfRead();
        }
        if (next <= from) {
            done.accept(visitor.failure());
        } else {
            scheduler.execute(this::step);
        }
    }

    @Override
    public void lost(long from, long to) {
        lost.range(from, to);
        next = to;
    }

    @Override
    public void resume() {
        scheduler.execute(this::step);
    }

    @Override
    public boolean onReadFailure(Refusal refusal) {
        done.accept(refusal);
        return true;
    }

    private void show(ByteBuf bytes, long from) {
        int index = bytes.readerIndex();
        while (index < bytes.writerIndex()) {
            boolean wanted =
                    BatchFormat.brokerBuilt(bytes, index) != ofClients
                            && messages.holds(bytes, index)
                            && !BatchStub.isStub(bytes, index);
            if (wanted && BatchFormat.compression(bytes, index) == 0) {
                records.reset(bytes, index);
                show(from);
            } else if (wanted && ofClients) {
                showCompressed(bytes, index, from);
            }
            index += BatchFormat.sizeBytes(bytes, index);
        }
    }

    private void showCompressed(ByteBuf bytes, int index, long from) {
        ByteBuf plain =
                new Decompressor(UnpooledByteBufAllocator.DEFAULT, MAX_DECOMPRESSED)
                        .decompress(bytes, index);
        if (plain == null) {
            return; // skip a batch that cannot be decompressed
        }
        try {
            records.reset(bytes, index, plain, plain.readerIndex(), plain.writerIndex());
            show(from);
        } finally {
            plain.release();
        }
    }

    private void show(long from) {
        while (records.next()) {
            if (records.offset() >= from) {
                show(records.buffer());
            }
        }
        records.clear();
    }

    private void show(ByteBuf bytes) {
        String key =
                records.keyLength() < 0
                        ? null
                        : bytes.toString(records.keyIndex(), records.keyLength(), UTF_8);
        ByteBuf value =
                records.valueLength() < 0
                        ? null
                        : bytes.slice(records.valueIndex(), records.valueLength());
        visitor.record(key, value, records, records.offset());
    }
}
