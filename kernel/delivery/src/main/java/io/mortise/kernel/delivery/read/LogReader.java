// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.read;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.record.UnwatchedReads;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.ReadCallback;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

/** Reads batches into memory without blocking the calling event loop. */
public final class LogReader {
    private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);

    /** The number of bytes that a reader requests in one step. */
    public static final int STEP_BYTES = 64 * 1024;

    /** A read size that returns exactly one batch. */
    private static final int ONE_BATCH = 1;

    /** The maximum offset distance between two wanted records that are fetched in one read. */
    private static final int FAR = 256;

    /** The delay before a failed operation is retried. */
    private static final long PAUSE_NANOS = 100_000_000L;

    /**
     * Reads above this size are loaded one at a time, so that many readers of large messages cannot
     * exhaust direct memory.
     */
    private static final int LARGE_BYTES = 2 << 20;

    /**
     * The maximum number of concurrent reads from one {@link ReadSource}. Each read holds a buffer,
     * and thousands of queues or sessions can start reading at the same time.
     */
    private static final int MAX_ACTIVE_READS = 32;

    private final LoopTurn turn;
    private final Scheduler scheduler;
    private final Predicate<Partition> forClients;

    /** Large reads, of which only the first is being loaded. Guarded by itself. */
    private final ArrayDeque<Load> largeLoads = new ArrayDeque<>(0);

    private final Slots diskReads = new Slots();
    private final Slots storeReads = new Slots();
    private final Slots groupReads = new Slots();

    private boolean keepsStubs;

    /** Limits the number of concurrent reads. Confined to the event loop. */
    private final class Slots {
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
        private int active;

        void run(Runnable read) {
            if (active < MAX_ACTIVE_READS) {
                active++;
                read.run();
            } else {
                waiting.add(read);
            }
        }

        void release() {
            Runnable next = waiting.poll();
            if (next == null) {
                active--;
            } else {
                turn.execute(next);
            }
        }
    }

    private record Load(Partition partition, FetchedBatches batches, ReadCallback callback) {}

    /**
     * Creates a reader.
     *
     * @param forClients true if a {@link #poll} counts as evidence that a client needs the topic's
     *     retention
     */
    public LogReader(LoopTurn turn, Scheduler scheduler, boolean forClients) {
        this(turn, scheduler, forClients ? _ -> true : _ -> false);
    }

    /** Creates a reader whose polls count as such evidence only for the selected partitions. */
    public LogReader(LoopTurn turn, Scheduler scheduler, Predicate<Partition> forClients) {
        this.forClients = forClients;
        this.turn = turn;
        this.scheduler = scheduler;
    }

    /** Makes this reader return stubs as they are, so that it needs no pack. */
    public LogReader keepingStubs() {
        keepsStubs = true;
        return this;
    }

    /**
     * Returns the read size for the record at {@code wanted}: one batch if the next wanted offset
     * {@code then} is far away or -1 (none), otherwise {@code most}.
     */
    public static int stepBytes(long wanted, long then, int most) {
        return then < 0 || then - wanted > FAR ? ONE_BATCH : most;
    }

    /**
     * Returns the batches from {@code offset} if they are in memory, or null. The caller must close
     * them.
     */
    public @Nullable FetchedBatches poll(
            Partition partition, long offset, int maxBytes, Visibility seen) {
        FetchedBatches batches =
                forClients.test(partition)
                        ? partition.readCached(offset, maxBytes, seen)
                        : UnwatchedReads.readCached(partition, offset, maxBytes, seen);
        if (batches == null || inMemory(batches)) {
            return batches;
        }
        batches.close();
        return null;
    }

    /**
     * Reads from memory or disk. The callback runs on the event loop and receives only in-memory
     * parts.
     */
    public void read(
            Partition partition,
            long offset,
            int maxBytes,
            Visibility seen,
            ReadCallback callback) {
        Slots slots =
                switch (ReadSource.of(partition, offset)) {
                    case DISK -> diskReads;
                    case STORE -> storeReads;
                    case GROUPS -> groupReads;
                };
        ReadCallback thenNext =
                (batches, refusal) -> {
                    slots.release();
                    callback.completed(batches, refusal);
                };
        slots.run(() -> startRead(partition, offset, maxBytes, seen, thenNext));
    }

    private void startRead(
            Partition partition,
            long offset,
            int maxBytes,
            Visibility seen,
            ReadCallback callback) {
        ReadCallback loading =
                (batches, refusal) -> {
                    if (batches == null || inMemory(batches)) {
                        callback.completed(batches, refusal);
                    } else if (batches.sizeInBytes() > LARGE_BYTES) {
                        addLarge(new Load(partition, batches, callback));
                    } else {
                        scheduler.execute(() -> load(partition, batches, callback));
                    }
                };
        if (keepsStubs && partition instanceof UnwatchedReads log) {
            log.peekStored(offset, maxBytes, seen, turn.loop(), loading);
        } else {
            UnwatchedReads.read(partition, offset, maxBytes, seen, turn.loop(), loading);
        }
    }

    /** Runs {@code task} on the event loop after the retry delay. */
    public void later(Runnable task) {
        scheduler.schedule(() -> turn.execute(task), PAUSE_NANOS);
    }

    public static boolean inMemory(FetchedBatches batches) {
        for (FetchedBatches.Part part : batches.parts()) {
            if (part instanceof FetchedBatches.Region) {
                return false;
            }
        }
        return true;
    }

    private void addLarge(Load load) {
        boolean first;
        synchronized (largeLoads) {
            first = largeLoads.isEmpty();
            largeLoads.add(load);
        }
        if (first) {
            scheduler.execute(() -> loadLarge(load));
        }
    }

    private void loadLarge(Load load) {
        ReadCallback thenNext =
                (batches, refusal) -> {
                    try {
                        load.callback.completed(batches, refusal);
                    } finally {
                        nextLarge();
                    }
                };
        boolean told = false;
        try {
            told = load(load.partition, load.batches, thenNext);
        } finally {
            if (!told) {
                nextLarge();
            }
        }
    }

    private void nextLarge() {
        Load next;
        synchronized (largeLoads) {
            largeLoads.remove();
            next = largeLoads.peek();
        }
        if (next != null) {
            scheduler.execute(() -> loadLarge(next));
        }
    }

    /**
     * Loads file regions into memory. Returns false if the event loop has terminated, in which case
     * {@code callback} is not called.
     */
    private boolean load(Partition partition, FetchedBatches batches, ReadCallback callback) {
        ByteBuf bytes = Unpooled.EMPTY_BUFFER;
        try (batches) {
            bytes = PooledByteBufAllocator.DEFAULT.directBuffer(batches.sizeInBytes());
            for (FetchedBatches.Part part : batches.parts()) {
                load(part, bytes);
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            // Also covers exhausted direct memory: a read that never completes would keep its slot.
            bytes.release();
            String name = "topic '" + partition.topic().name() + "' partition " + partition.index();
            LOG.warn("Cannot load batches of {} from storage; the read fails", name, e);
            Refusal refusal =
                    new Refusal(
                            Reason.STORAGE_FAILED,
                            name
                                    + " cannot be read: its storage failed. Try again; the broker's"
                                    + " log has the cause");
            return turn.execute(() -> callback.completed(null, refusal));
        }
        FetchedBatches loaded =
                new LoadedBatches(batches.baseOffset(), batches.nextOffset(), bytes);
        boolean told = turn.execute(() -> callback.completed(loaded, null));
        if (!told) {
            loaded.close();
        }
        return told;
    }

    private static void load(FetchedBatches.Part part, ByteBuf out) throws IOException {
        switch (part) {
            case FetchedBatches.Memory memory ->
                    out.writeBytes(
                            memory.bytes(),
                            memory.bytes().readerIndex(),
                            memory.bytes().readableBytes());
            case FetchedBatches.Region region -> {
                ByteBuffer target = out.nioBuffer(out.writerIndex(), region.length());
                long position = region.position();
                while (target.hasRemaining()) {
                    int read = region.file().read(target, position);
                    if (read < 0) {
                        throw new IOException(
                                region.file().path()
                                        + " ended before all requested bytes were read");
                    }
                    position += read;
                }
                out.writerIndex(out.writerIndex() + region.length());
            }
        }
    }

    record LoadedBatches(long baseOffset, long nextOffset, ByteBuf bytes)
            implements FetchedBatches {
        @Override
        public @Nullable List<Partition.AbortedTransaction> abortedTransactions() {
            return null;
        }

        @Override
        public int sizeInBytes() {
            return bytes.readableBytes();
        }

        @Override
        public List<Part> parts() {
            return List.of(new Memory(bytes));
        }

        @Override
        public void close() {
            bytes.release();
        }
    }
}
