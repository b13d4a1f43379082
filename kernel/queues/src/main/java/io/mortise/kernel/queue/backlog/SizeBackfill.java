// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.lookup.PickingReader;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.spi.broker.Partition;

/**
 * Reads the sizes of a partition's messages that arrived before the queue had a byte limit.
 * Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class SizeBackfill implements PickingReader.Picker, Runnable {
    private final ActiveMessages active;
    private final PickingReader reader;
    private long next;

    SizeBackfill(ActiveMessages active, Partition partition) {
        this.active = active;
        this.reader = new PickingReader(active.queue().executor().delivery(), partition, this);
    }

    /** Starts reading the missing sizes of a backlog's messages. */
    public static void begin(Backlog backlog) {
        Partition partition = backlog.queue().executor().partition(backlog.key());
        if (partition != null) {
            new SizeBackfill(backlog.active(), partition).proceed();
        }
    }

    /** Performs one step and schedules the next if work remains. */
    @Override
    public void run() {
        QueueState queue = active.queue();
        if (queue.ended() || queue.options().maxBytes() < 0) {
            return;
        }
        queue.executor().delivery().beginRun();
        boolean more = reader.step();
        queue.executor().delivery().endRun();
        queue.trim();
        if (more) {
            proceed();
        }
    }

    @Override
    public void proceed() {
        active.queue().executor().execute(this);
    }

    @Override
    public long wanted(long from) {
        long first = Math.max(from, next);
        long waits = active.lines().next(first, this::unweighed);
        long given = active.inFlight().inFlight().next(first, this::unweighed);
        return waits < 0 || given >= 0 && given < waits ? given : waits;
    }

    @Override
    public boolean take(RecordView record) {
        next = record.offset() + 1;
        active.getOrCreateAttributes().weigh(record);
        if (!active.inFlight().has(record.offset())) {
            active.waiting(0, record.payloadBytes());
        }
        return true;
    }

    private boolean unweighed(long offset) {
        return !active.getOrCreateAttributes().weighed(offset);
    }

    @Override
    public void gone(long from, long to) {
        next = Math.max(next, to); // The dispatcher detects the missing records too.
    }
}
