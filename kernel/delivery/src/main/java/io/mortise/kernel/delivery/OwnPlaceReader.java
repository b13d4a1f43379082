// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.MessageReader;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;

/**
 * Shows all messages of one partition to one listener, from an offset on and in the order of their
 * offsets: it waits at a transaction that is open. Used on the loop.
 */
final class OwnPlaceReader implements MessageReader, PickingReader.Picker {
    private final DeliveryLoop owner;
    private final Messages.Listener listener;
    private final PickingReader reader;
    private final Registration moves;
    private final Runnable ended;
    private long next;
    private boolean waiting;
    private boolean scheduled;
    private boolean closed;

    /**
     * @param offset where it begins, or where the log begins if that is later
     * @param ended runs once it is closed
     */
    OwnPlaceReader(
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
        this.moves = partition.onAdvance(Visibility.COMMITTED, owner.turn().loop(), _ -> goOn());
        goOn();
    }

    @Override
    public void resume() {
        waiting = false;
        goOn();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            moves.close();
            ended.run();
        }
    }

    /** Behind what is under way: a listener is never told within its own call. */
    @Override
    public void goOn() {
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
            goOn();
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
