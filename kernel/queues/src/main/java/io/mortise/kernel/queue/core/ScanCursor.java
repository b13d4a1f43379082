// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.feed.BacklogMerge;
import io.mortise.kernel.delivery.lookup.PickingReader;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.offset.StragglerOrder;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.broker.Partition;

import org.jspecify.annotations.Nullable;

/**
 * The position of a {@link Scan} in one ready queue. The scan has examined every ready message
 * below that position, except for those that became ready afterwards. The cursor passes messages
 * that are not selected, and stops at a selected one until that is the scan's next. Confined to the
 * queue's executor ({@link QueueExecutor}).
 */
final class ScanCursor extends BacklogMerge.Input
        implements PickingReader.Picker, ReadyQueue.Cursor {
    private final Scan.Receiver receiver;
    private final BacklogMerge merge;
    private final ReadyQueue line;
    private final MessageSource source;

    /** The ready messages below {@link #position} that have yet to be examined. */
    private final Offsets behind = new Offsets();

    private long position;
    private @Nullable PickingReader reader;

    /**
     * Null unless the messages are stragglers. Those are not in offset order, so all of them are in
     * {@link #behind}.
     */
    private @Nullable StragglerOrder stragglers;

    ScanCursor(Scan.Receiver receiver, BacklogMerge merge, ReadyQueue line) {
        this.receiver = receiver;
        this.merge = merge;
        this.line = line;
        this.source = line.source();
        line.addCursor(this);
    }

    /** Has the cursor examine a message that is ready, whether or not it has done so before. */
    @Override
    public void added(long offset) {
        if (offset < position && behind.add(offset) && stragglers != null) {
            stragglers.added(offset);
        }
        if (stragglers != null || wanted(0) == offset) {
            nextIsUnknown();
            merge.reset();
        }
    }

    @Override
    public void removed(long offset) {
        behind.remove(offset);
    }

    @Override
    public void removed(long from, long to) {
        behind.remove(from, to);
    }

    /** Closes the cursor. A read in progress then finds nothing that is wanted. */
    void close() {
        line.removeCursor(this);
        leaveMerge();
        position = Long.MAX_VALUE;
        behind.clear();
    }

    @Override
    public long wanted(long from) {
        if (stragglers != null) {
            return stragglers.next(from);
        }
        long next = behind.next(from);
        return next >= 0 ? next : line.waiting().next(Math.max(from, position));
    }

    @Override
    public boolean take(RecordView record) {
        if (record.offset() != wanted(0)) {
            proceed(); // An earlier message came back during the read.
            return false;
        }
        if (!receiver.selects(source, record)) {
            advance(record);
            return true;
        }
        if (stragglers != null && stragglers.sort(record)) {
            return true;
        }
        source.queue().executor().delivery().touched(source.queue().owner());
        boolean taken =
                receiver.hasCapacity() && merge.admits(this, record) && receiver.take(line, record);
        if (taken) {
            advance(record);
        }
        return taken;
    }

    private void advance(RecordView record) {
        behind.remove(record.offset());
        position = Math.max(position, record.offset() + 1);
        if (stragglers == null) {
            passed(record);
        }
    }

    @Override
    public boolean step() {
        if (reader == null) {
            QueueExecutor executor = source.queue().executor();
            Partition partition = executor.partition(source.key());
            if (partition == null) {
                source.dispatcher().retryLater();
                return false;
            }
            if (partition.topic().name().equals(TopicNames.STRAGGLERS)) {
                position = Long.MAX_VALUE;
                behind.addAll(line.waiting());
                stragglers = new StragglerOrder(behind);
            }
            reader = new PickingReader(executor.delivery(), partition, this);
        }
        return reader.step();
    }

    @Override
    protected boolean hasRecords() {
        return wanted(0) >= 0;
    }

    @Override
    protected boolean reading() {
        return reader != null && reader.reading();
    }

    @Override
    protected boolean isUnavailable() {
        return source.queue().executor().partition(source.key()) == null
                || (reader != null && reader.isUnavailable());
    }

    @Override
    protected boolean winsTies() {
        return stragglers != null;
    }

    @Override
    public void gone(long from, long to) {
        if (!source.queue().ended()) {
            line.gone(from, to);
            proceed();
        }
    }

    @Override
    public void proceed() {
        line.proceed();
    }

    @Override
    public boolean wantsAborted() {
        return line.wantsAborted();
    }

    @Override
    public String toString() {
        return line.toString();
    }
}
