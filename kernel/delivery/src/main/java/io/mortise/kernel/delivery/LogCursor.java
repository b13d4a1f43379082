// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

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
 * Reads one partition for one reader: from memory, or else from the engine without blocking. Passes
 * over what retention took and what is damaged, and tries again what fails for another reason. The
 * reader keeps its own position; nothing is held between reads. Used on one loop.
 */
public final class LogCursor implements ReadCallback {
    private static final Logger LOG = LoggerFactory.getLogger(LogCursor.class);

    /**
     * After this many pauses, about five seconds, merging readers stop waiting for the partition.
     */
    private static final int PAUSES_UNTIL_UNAVAILABLE = 50;

    /** Whose cursor it is; told on its loop. */
    public interface Reader {
        /**
         * What {@link LogCursor#read} did not find in memory.
         *
         * @param batches the reader's to close
         */
        void loaded(FetchedBatches batches);

        /** Nobody can read what lies from {@code from} to below {@code to} any more. */
        void lost(long from, long to);

        /** A read is worth another try, from where the reader is. */
        void goOn();

        /**
         * Hears why nothing can be read now.
         *
         * @return whether the reader gives up; otherwise it is told to go on after a pause
         */
        default boolean givesUp(Refusal refusal) {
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

    /** Whether the batches that the reader got last had to be loaded. */
    private boolean cold;

    private @Nullable ReadAheadCache cache;
    private ReadAheadCache.@Nullable Lease readAhead;

    /** Reads on the loop of {@code turn}. */
    public LogCursor(
            LoopTurn turn,
            Scheduler scheduler,
            Partition partition,
            Visibility sees,
            Reader reader) {
        this(new LogReader(turn, scheduler, false), partition, sees, reader);
    }

    /** Creates a cursor that uses the {@link ReadAheadCache} if it reads committed records. */
    LogCursor(DeliveryLoop loop, Partition partition, Visibility sees, Reader reader) {
        this(loop.reader(), partition, sees, reader);
        this.cache = sees == Visibility.COMMITTED ? loop.services().readAhead() : null;
    }

    LogCursor(LogReader log, Partition partition, Visibility sees, Reader reader) {
        this.log = log;
        this.partition = partition;
        this.sees = sees;
        this.reader = reader;
    }

    /** One past the last offset that its reader sees. */
    public long end() {
        return switch (sees) {
            case STABLE -> partition.lastStableOffset();
            case COMMITTED -> partition.highWatermark();
            case SEQUENCED -> partition.logEndOffset();
        };
    }

    /** Whether a read is under way. */
    public boolean reading() {
        return reading;
    }

    /** Has what is being read dropped. */
    public void close() {
        closed = true;
        discardReadAhead();
    }

    /** Returns true if reads have been failing for several seconds. */
    boolean isUnavailable() {
        return pauses >= PAUSES_UNTIL_UNAVAILABLE;
    }

    /** Called by a reader that stops at {@code offset} in the batches it got last. */
    void keepRest(FetchedBatches batches, long offset) {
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

    /** Tells the reader what retention took from {@code position} on, if it took anything. */
    public void passOverGone(long position) {
        long start = partition.logStartOffset();
        if (position < start) {
            reader.lost(position, start);
        }
    }

    /**
     * Reads whole batches, the first being the one that holds {@code offset}. They are empty at the
     * end of what is visible.
     *
     * @return null if they are not in memory: then the reader is told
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
            reader.goOn();
        } else if (!reader.givesUp(refusal)) {
            fail(refusal);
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
                        reader.goOn();
                    });
        }
    }

    /** Says so once, however often it is tried. */
    private void fail(Refusal refusal) {
        if (!failing && refusal.reason() != Reason.OFFSET_OUT_OF_RANGE) {
            failing = true;
            LOG.warn(
                    "{}: cannot be read at offset {}; trying again: {}", partition, asked, refusal);
        }
    }
}
