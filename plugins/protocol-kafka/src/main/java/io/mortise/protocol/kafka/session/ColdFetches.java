// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The reads of one connection that wait for an object store. They run together and outlive their
 * fetch, which is answered in time without them; the next fetch takes their results. Confined to
 * the connection's event loop.
 */
public final class ColdFetches {
    /** Uploaded and packed records count separately, because a journal group needs no store. */
    private static final int MAX_READS = 16;

    private static final int BLOCK_BYTES = 1 << 20;
    private static final int MAX_READ_BYTES = 8 << 20;

    /**
     * A connection may have one result up to this size even if slow consumers have exhausted the
     * memory.
     */
    private static final int ASSURED_BYTES = 2 * BLOCK_BYTES;

    /** A result is dropped after this time, because the client has paused or left its partition. */
    private static final long KEEP_SECONDS = 5;

    private record Position(Partition log, long offset, Visibility sees) {}

    private static final class Read {
        final boolean uploaded;
        Registration memory;
        Runnable onDone;
        @Nullable FetchedBatches batches;
        @Nullable Refusal refusal;

        /** Null until the read has completed. */
        @Nullable Future<?> expiry;

        Read(boolean uploaded, Registration memory, Runnable onDone) {
            this.uploaded = uploaded;
            this.memory = memory;
            this.onDone = onDone;
        }

        void release() {
            memory.close();
            if (expiry != null) {
                expiry.cancel(false);
            }
        }

        void discard() {
            release();
            if (batches != null) {
                batches.close();
            }
        }
    }

    private final Map<Position, Read> reads = new HashMap<>();
    private boolean worthWaiting;

    /**
     * The memory that a read is charged at least. It grows with a large batch, and then shrinks
     * slowly.
     */
    private int expectedBytes = BLOCK_BYTES;

    /**
     * Returns true if a result has expired: a client that rarely fetches gets one only by waiting
     * for it.
     */
    public boolean isWorthWaiting() {
        return worthWaiting;
    }

    /**
     * Called when a fetch has waited in vain, so that a slow store does not delay the next ones.
     */
    public void waitedInVain() {
        worthWaiting = false;
    }

    /** Returns the size of the result that {@link #take} would pass on, or 0. */
    public int readyBytes(Partition log, long offset, Visibility sees) {
        Read read = reads.get(new Position(log, offset, sees));
        return read == null || read.batches == null ? 0 : read.batches.sizeInBytes();
    }

    /** Passes the result of a completed read to a callback. Returns false if there is none. */
    public boolean take(
            Partition log, long offset, Visibility sees, Partition.ReadCallback result) {
        var position = new Position(log, offset, sees);
        Read read = reads.get(position);
        if (read == null || read.expiry == null) {
            return false;
        }
        reads.remove(position);
        read.release();
        result.completed(read.batches, read.refusal);
        return true;
    }

    /** Drops the reads and the results from one offset up to another (exclusive). */
    public void cancel(Partition log, long from, long to, Visibility sees) {
        if (reads.isEmpty()) {
            return;
        }
        for (Position it : List.copyOf(reads.keySet())) {
            if (it.log.equals(log) && it.sees == sees && it.offset >= from && it.offset < to) {
                requireNonNull(reads.remove(it)).discard();
            }
        }
    }

    /**
     * Starts a read, unless it is in progress or there are too many, or the memory for responses is
     * exhausted.
     *
     * @param onDone runs on the event loop when {@link #take} has the result
     * @return true if the read is now in progress
     */
    public boolean start(
            Partition log,
            long offset,
            int maxBytes,
            Visibility sees,
            EventLoop loop,
            MemoryBudget memory,
            Runnable onDone) {
        var position = new Position(log, offset, sees);
        Read running = reads.get(position);
        if (running != null) {
            running.onDone = onDone;
            return running.expiry == null;
        }
        long room = memory.responseRoom();
        int readBytes =
                Math.min(maxBytes, Math.clamp(room / (2 * MAX_READS), BLOCK_BYTES, MAX_READ_BYTES));
        int charged = Math.max(readBytes, expectedBytes);
        boolean uploaded = offset < log.localStartOffset();
        long others = reads.values().stream().filter(it -> it.uploaded == uploaded).count();
        boolean admitted =
                others == 0
                        ? room > 0 || charged <= ASSURED_BYTES
                        : others < MAX_READS
                                && room >= (long) MAX_READS * BLOCK_BYTES + 2L * charged;
        if (!admitted) {
            return false;
        }
        var read = new Read(uploaded, memory.chargeResponse(charged), onDone);
        reads.put(position, read);
        log.read(
                offset,
                readBytes,
                sees,
                loop,
                (batches, refusal) -> {
                    if (!read.equals(reads.get(position))) {
                        if (batches != null) {
                            batches.close();
                        }
                        return;
                    }
                    read.batches = batches;
                    read.refusal = refusal;
                    if (batches == null
                            || recharge(read, readBytes, charged, batches.sizeInBytes(), memory)) {
                        read.expiry =
                                loop.schedule(
                                        () -> {
                                            reads.remove(position);
                                            read.discard();
                                            worthWaiting |= batches != null;
                                        },
                                        KEEP_SECONDS,
                                        TimeUnit.SECONDS);
                    } else {
                        reads.remove(position);
                        read.discard();
                    }
                    loop.execute(() -> read.onDone.run());
                });
        return true;
    }

    /**
     * Charges the real size of a result. Returns false if it is unexpectedly large and does not
     * fit. The next attempt then waits for that much memory before it reads.
     */
    private boolean recharge(
            Read read, int requested, int charged, int bytes, MemoryBudget memory) {
        int decayed = Math.max(BLOCK_BYTES, expectedBytes - expectedBytes / MAX_READS);
        expectedBytes = bytes > requested ? Math.max(bytes, decayed) : decayed;
        read.memory.close();
        boolean fits = bytes <= Math.max(charged, ASSURED_BYTES) || memory.responseRoom() > 0;
        read.memory = memory.chargeResponse(bytes);
        return fits;
    }

    void close() {
        reads.values().forEach(Read::discard);
        reads.clear();
    }
}
