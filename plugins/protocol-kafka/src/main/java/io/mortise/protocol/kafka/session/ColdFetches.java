// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The reads of one connection that wait for an object store. They run together and outlive their
 * fetch, which is answered in time without them; the next fetch takes their results. Confined to
 * the connection's event loop.
 */
public final class ColdFetches {
    private static final int MAX_READS = 16;
    private static final int BLOCK_BYTES = 1 << 20;

    /** A result is dropped after this time, because the client has paused or left its partition. */
    private static final long KEEP_SECONDS = 5;

    private record Position(Partition log, long offset, Visibility sees) {}

    private static final class Read {
        final Registration memory;
        Runnable onDone;
        @Nullable FetchedBatches batches;
        @Nullable Refusal refusal;

        /** Null until the read has completed. */
        @Nullable Future<?> expiry;

        Read(Registration memory, Runnable onDone) {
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

    /**
     * Starts a read, unless it is in progress or there are too many.
     *
     * @param onDone runs on the event loop when {@link #take} has the result
     */
    public void start(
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
            return;
        }
        if (reads.size()
                >= (memory.responseRoom() < (long) MAX_READS * BLOCK_BYTES ? 1 : MAX_READS)) {
            return;
        }
        var read = new Read(memory.chargeResponse(BLOCK_BYTES), onDone);
        reads.put(position, read);
        log.read(
                offset,
                maxBytes,
                sees,
                loop,
                (batches, refusal) -> {
                    if (read.equals(reads.get(position))) {
                        read.batches = batches;
                        read.refusal = refusal;
                        read.expiry =
                                loop.schedule(
                                        () -> {
                                            reads.remove(position);
                                            read.discard();
                                            worthWaiting |= batches != null;
                                        },
                                        KEEP_SECONDS,
                                        TimeUnit.SECONDS);
                        loop.execute(() -> read.onDone.run());
                    } else if (batches != null) {
                        batches.close();
                    }
                });
    }

    void close() {
        reads.values().forEach(Read::discard);
        reads.clear();
    }
}
