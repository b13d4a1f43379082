// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.lookup;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.MessageReader;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;

/**
 * Delivers all messages of one partition to one listener in offset order, starting at a given
 * offset. The reader waits at an open transaction. Confined to one event loop.
 */
public final class OffsetOrderReader implements MessageReader, PickingReader.Picker {
    private final DeliveryLoop owner;
    private final Messages.Listener listener;
    private final PickingReader reader;
    private final Registration moves;
    private final Runnable ended;
    private long next;
    private boolean waiting;
    private boolean scheduled;
    private Registration tracking = PluginResources.UNTRACKED;
    private boolean closed;

    /**
     * Creates a reader and schedules its first read.
     *
     * @param offset the start offset; the log start offset is used if it is higher
     * @param ended called when the reader is closed
     */
    public OffsetOrderReader(
            DeliveryLoop owner,
            Partition partition,
            long offset,
            Messages.Listener listener,
            Runnable ended) {
        this.owner = owner;
        this.next = offset;
        this.listener = listener;
        this.ended = ended;
        this.reader = new PickingReader(owner, partition, Visibility.STABLE, this);
        this.moves = partition.onAdvance(Visibility.COMMITTED, owner.turn().loop(), _ -> proceed());
        this.tracking = PluginResources.of(listener).track(owner.turn().loop(), this::close);
        proceed();
    }

    @Override
    public void resume() {
        waiting = false;
        proceed();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            tracking.close();
            moves.close();
            ended.run();
        }
    }

    /**
     * Schedules the next step as a separate task, so that the listener is never called reentrantly.
     */
    @Override
    public void proceed() {
        if (!scheduled && !waiting && !closed) {
            scheduled = true;
            owner.turn().execute(this::step);
        }
    }

    private void step() {
        scheduled = false;
        if (waiting || closed) {
            return;
        }
        owner.beginRun();
        boolean more = reader.step();
        owner.endRun();
        if (more) {
            proceed();
        }
    }

    @Override
    public long wanted(long from) {
        long wanted = Math.max(next, from);
        return !closed && wanted < reader.end() ? wanted : -1;
    }

    @Override
    public boolean take(RecordView record) {
        if (!listener.deliver(record)) {
            waiting = true;
            return false;
        }
        next = record.offset() + 1;
        return true;
    }

    @Override
    public void gone(long from, long to) {
        next = Math.max(next, to);
    }
}
