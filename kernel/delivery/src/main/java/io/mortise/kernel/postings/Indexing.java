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
 * Makes the {@link Block} of a cell from the log, or goes on with one, up to what is visible. What
 * cannot be read ends it there: who reads the records themselves is told why. Runs on the
 * scheduler's threads, one step after the other.
 */
final class Indexing {
    private static final Logger LOG = LoggerFactory.getLogger(Indexing.class);
    private static final int STEP_BYTES = 256 * 1024;

    /** Readers wait for it: with large records they get a part first. */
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
     * @param epoch of the partition, before it was asked whether {@code known} still holds
     * @param known what there is already, or null
     * @param done told once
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
                LOG.debug("{}: no postings from offset {} on", partition.logId(), next, e);
            }
        }
        if (next > before) {
            step();
        } else {
            done.accept(this);
        }
    }

    /** What there is now. */
    Block block() {
        return builder.block(epoch, next);
    }

    /** Records that it looked at. */
    int looked() {
        return builder.count() - begun;
    }
}
