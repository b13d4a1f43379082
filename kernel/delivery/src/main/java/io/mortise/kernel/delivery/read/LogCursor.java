// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.read;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.ReadCallback;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one partition for one reader, from memory or else asynchronously from the storage engine.
 * Skips offsets that retention deleted or that are damaged, and retries other failures. The reader
 * tracks its own position; the cursor retains no batches between reads, apart from a lease on the
 * read-ahead cache. Confined to one event loop.
 */
public final class LogCursor implements ReadCallback {
    private static final Logger LOG = LoggerFactory.getLogger(LogCursor.class);

    /**
     * The number of retries (about 5 s) after which merging readers stop waiting for the partition.
     */
    private static final int PAUSES_UNTIL_UNAVAILABLE = 50;

    /** The callbacks of the cursor's owner. They are invoked on its event loop. */
    public interface Reader {
        /**
         * Called with the batches that {@link LogCursor#read} did not find in memory.
         *
         * @param batches the loaded batches, which the reader must close
         */
        void loaded(FetchedBatches batches);

        /**
         * Called when the offsets from {@code from} to {@code to} (exclusive) can no longer be
         * read.
         */
        void lost(long from, long to);

        /** Called when the reader should retry the read from its current position. */
        void resume();

        /**
         * Called when a read fails.
         *
         * @return true to give up, or false to have {@link #resume} called after the retry delay
         */
        default boolean onReadFailure(Refusal refusal) {
            return false;
        }
    }

    private final LogReader log;
    private final Partition partition;
    private final Visibility sees;
    private final Reader reader;
    private long asked;
    private boolean reading;
    private boolean failing;
    private boolean closed;
    private boolean pausing;
    private int pauses;

    /** True if the batches last passed to the reader had to be loaded from the storage engine. */
    private boolean cold;

    private final @Nullable ReadAheadCache cache;
    private ReadAheadCache.@Nullable Lease readAhead;

    /** Creates a cursor that reads on the event loop of {@code turn}. */
    public LogCursor(
            LoopTurn turn,
            Scheduler scheduler,
            Partition partition,
            Visibility sees,
            Reader reader) {
        this(new LogReader(turn, scheduler, false), null, partition, sees, reader);
    }

    /** Creates a cursor that shares the batches that it loads through {@code cache}, if any. */
    public LogCursor(
            LogReader log,
            @Nullable ReadAheadCache cache,
            Partition partition,
            Visibility sees,
            Reader reader) {
        this.cache = cache;
        this.log = log;
        this.partition = partition;
        this.sees = sees;
        this.reader = reader;
    }

    /** Returns the end (exclusive) of the offsets that are visible to the reader. */
    public long end() {
        return switch (sees) {
            case STABLE -> partition.lastStableOffset();
            case COMMITTED -> partition.highWatermark();
            case SEQUENCED -> partition.logEndOffset();
        };
    }

    /** Returns true while a read is in progress. */
    public boolean reading() {
        return reading;
    }

    /** Closes the cursor. The result of a read in progress is discarded. */
    public void close() {
        closed = true;
        discardReadAhead();
    }

    /**
     * Returns true while a read that may need the object store is in progress or has to be
     * repeated.
     */
    public boolean awaitsStore() {
        return (reading || pausing) && partition.mayReadRemotely(asked);
    }

    /** See {@link LogReader#keepingStubs}. The cursor must not share its reader. */
    public void keepStubs() {
        log.keepingStubs();
    }

    /** Returns true if reads have been failing for several seconds. */
    public boolean isUnavailable() {
        return pauses >= PAUSES_UNTIL_UNAVAILABLE;
    }

    /**
     * Caches the unused part of the last loaded batches when the reader stops at {@code offset}.
     */
    public void keepRest(FetchedBatches batches, long offset) {
        if (cache != null && cold && !closed) {
            cold = false;
            readAhead = cache.put(partition, batches, offset);
        }
    }

    private void discardReadAhead() {
        if (readAhead != null) {
            readAhead.release();
            readAhead = null;
        }
    }

    /** Notifies the reader if retention has deleted offsets at or after {@code position}. */
    public void skipDeleted(long position) {
        long start = partition.logStartOffset();
        if (position < start) {
            reader.lost(position, start);
        }
    }

    /**
     * Reads whole batches, starting with the one that contains {@code offset}. The result is empty
     * at the end of the visible records.
     *
     * @return the batches, or null if they are not in memory; the reader then receives a callback
     */
    public @Nullable FetchedBatches read(long offset, int maxBytes) {
        cold = false;
        FetchedBatches cached = readAhead == null ? null : readAhead.read(partition, offset);
        if (cached == null) {
            discardReadAhead();
            cached = log.poll(partition, offset, maxBytes, sees);
        }
        if (cached == null && cache != null) {
            readAhead = cache.find(partition, offset);
            cached = readAhead == null ? null : readAhead.read(partition, offset);
        }
        if (cached == null) {
            reading = true;
            asked = offset;
            log.read(partition, offset, maxBytes, sees, this);
        } else {
            pauses = 0;
        }
        return cached;
    }

    @Override
    public void completed(@Nullable FetchedBatches batches, @Nullable Refusal refusal) {
        reading = false;
        if (batches != null && closed) {
            batches.close();
        } else if (batches != null) {
            failing = false;
            pauses = 0;
            cold = true;
            reader.loaded(batches);
        } else if (refusal != null && !closed) {
            refused(refusal);
        }
    }

    private void refused(Refusal refusal) {
        long behind =
                switch (refusal.reason()) {
                    case OFFSET_OUT_OF_RANGE -> partition.logStartOffset();
                    case CORRUPT -> partition.readableAfter(asked);
                    default -> -1;
                };
        if (behind > asked) {
            reader.lost(asked, behind);
            reader.resume();
        } else if (!reader.onReadFailure(refusal)) {
            fail(refusal);
            // Merging readers wait for an object store however long it is away, and so keep their
            // order.
            if (refusal.reason() == Reason.REMOTE_UNAVAILABLE) {
                pauses = 0;
            }
            retryAfterPause();
        }
    }

    private void retryAfterPause() {
        if (!pausing) {
            pausing = true;
            log.later(
                    () -> {
                        pausing = false;
                        pauses++;
                        reader.resume();
                    });
        }
    }

    /** Logs a read failure once for each series of retries. */
    private void fail(Refusal refusal) {
        if (!failing && refusal.reason() != Reason.OFFSET_OUT_OF_RANGE) {
            failing = true;
            LOG.warn("{}: cannot be read at offset {}; retrying: {}", partition, asked, refusal);
        }
    }
}
