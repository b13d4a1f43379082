// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.lookup;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Records;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/**
 * Reads the offset ranges of one partition that its caller requests. Confined to one event loop.
 */
final class RangeReader implements Records.Reader {
    private final Partition partition;
    private final Executor loop;
    private final Clock clock;
    private final LogReader log;
    private final BatchWalk walk;
    private final BatchWalk.Bookmark bookmark = new BatchWalk.Bookmark();
    private final BatchWalk.Source source;

    /** Batches that were loaded from disk and not completely consumed, or null. */
    private @Nullable FetchedBatches kept;

    private Registration tracking = PluginResources.UNTRACKED;
    private boolean closed;

    RangeReader(DeliveryServices services, Partition partition, Executor loop) {
        this.partition = partition;
        this.loop = loop;
        this.walk = new BatchWalk(services.decompressed());
        this.clock = services.clock();
        this.log =
                new LogReader(new LoopTurn(loop, services.buffers()), services.scheduler(), true);
        this.source = new BatchWalk.Source(partition);
    }

    @Override
    public void read(long offset, int maxBytes, Records.Visitor visitor) {
        FetchedBatches earlier = kept;
        if (earlier != null && offset >= earlier.baseOffset() && offset < earlier.nextOffset()) {
            tracking.close();
            kept = null;
            show(earlier, offset, visitor, true);
            return;
        }
        forget();
        FetchedBatches cached = log.poll(partition, offset, maxBytes, Visibility.STABLE);
        if (cached != null) {
            show(cached, offset, visitor, false);
            return;
        }
        log.read(
                partition,
                offset,
                maxBytes,
                Visibility.STABLE,
                (loaded, refusal) -> {
                    if (loaded == null) {
                        visitor.ended(offset, refusal);
                    } else {
                        show(loaded, offset, visitor, true);
                    }
                });
    }

    private void show(
            FetchedBatches batches, long offset, Records.Visitor visitor, boolean keepRest) {
        long next = Long.MAX_VALUE;
        try {
            next =
                    walk.walk(
                            batches,
                            source,
                            offset,
                            clock.wallMillis(),
                            bookmark,
                            null,
                            visitor::visit);
        } finally {
            if (keepRest && !closed && next < batches.nextOffset()) {
                forget();
                kept = batches;
                tracking = PluginResources.of(visitor).track(loop, this::close);
            } else {
                batches.close();
            }
        }
        visitor.ended(next, null);
    }

    private void forget() {
        if (kept != null) {
            tracking.close();
            kept.close();
            kept = null;
        }
    }

    @Override
    public void close() {
        closed = true;
        forget();
    }
}
