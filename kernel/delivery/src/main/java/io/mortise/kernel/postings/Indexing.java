// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import io.mortise.kernel.record.UnwatchedReads;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * Builds or extends the {@link Block} of a cell from the log, up to the high watermark. Indexing
 * stops at an unreadable batch; the error is reported when a reader reads those records itself.
 * Runs sequentially on the scheduler's threads.
 */
final class Indexing {
    private static final Logger LOG = LoggerFactory.getLogger(Indexing.class);
    private static final int STEP_BYTES = 256 * 1024;

    /**
     * The maximum bytes read in one run, so that waiting readers get a partial block if records are
     * large.
     */
    private static final int RUN_BYTES = 32 << 20;

    private final Partition partition;
    private final Scheduler scheduler;
    private final Consumer<Indexing> done;
    private final AddressScan scan;
    private final int epoch;
    private final BlockBuilder builder;
    private final int begun;
    private final long end;
    private long next;
    private long readBytes;

    /**
     * Creates an indexing run.
     *
     * @param epoch the partition's leader epoch, read before {@code known} was validated
     * @param known the block to extend, or null
     * @param done called once when the run ends
     */
    Indexing(
            Partition partition,
            int epoch,
            Cell cell,
            @Nullable Block known,
            Scheduler scheduler,
            Consumer<Indexing> done) {
        this.partition = partition;
        this.scheduler = scheduler;
        this.done = done;
        this.scan = new AddressScan(partition.topic());
        this.epoch = epoch;
        this.next = known == null ? Math.max(cell.from(), partition.logStartOffset()) : known.end();
        this.builder = known == null ? new BlockBuilder(next) : new BlockBuilder(known);
        this.begun = builder.count();
        this.end = Math.min(cell.end(), partition.highWatermark());
    }

    void step() {
        if (next >= end || readBytes >= RUN_BYTES) {
            done.accept(this);
        } else {
            UnwatchedReads.read(
                    partition,
                    next,
                    STEP_BYTES,
                    Visibility.COMMITTED,
                    scheduler::execute,
                    this::completed);
        }
    }

    private void completed(@Nullable FetchedBatches batches, @Nullable Refusal refusal) {
        long before = next;
        if (batches != null) {
            try (batches) {
                scan.show(batches, next, end, builder);
                readBytes += batches.sizeInBytes();
                next = Math.clamp(batches.nextOffset(), next, end);
            } catch (IOException | RuntimeException e) {
                LOG.debug(
                        "Cannot index log {} from offset {}; readers scan it instead",
                        partition.logId(),
                        next,
                        e);
            }
        }
        if (next > before) {
            step();
        } else {
            done.accept(this);
        }
    }

    /** Returns the block built so far. */
    Block block() {
        return builder.block(epoch, next);
    }

    /** Returns the number of records that this run indexed. */
    int looked() {
        return builder.count() - begun;
    }
}
