// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.reader;

import io.mortise.kernel.delivery.lookup.PickingReader;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.Stragglers;
import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.kernel.queue.executor.QueueStateWriter;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Copies stragglers, the few messages that queues still need from the oldest part of a partition,
 * to the end of an internal topic so that retention can proceed. Each message is copied once for
 * all queues of a {@link QueueExecutor}. Confined to the executor of those queues.
 */
final class StragglerCopy implements PickingReader.Picker, Runnable {
    /** Retention has to wait if more than one in this many records is still needed. */
    private static final long SPARSE = 8;

    /** Up to this many messages are copied regardless of how little space that frees. */
    private static final long FEW = 64;

    private static final int MAX_WRITING = 256;
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final QueueRetentionHolds holds;
    private final QueueExecutor executor;
    private final Partition partition;
    private final PartitionKey key;
    private final long from;
    private final long to;
    private final Runnable then;
    private final PickingReader reader;

    /** The offsets that can no longer be read and are skipped. */
    private final Offsets gone = new Offsets();

    /** The number of copies that are not durable yet. */
    private int writing;

    private long next;
    private @Nullable Topic target;
    private int targetPartition;

    /**
     * Creates a copy task for a range of a partition.
     *
     * @param to the offset up to which retention wants to delete
     * @param then called when no record below {@code to} is needed any more and that state is
     *     durable
     */
    StragglerCopy(
            QueueRetentionHolds holds, Partition partition, long from, long to, Runnable then) {
        this.holds = holds;
        this.executor = holds.executor();
        this.partition = partition;
        this.key = PartitionKey.of(partition);
        this.from = from;
        this.to = to;
        this.then = then;
        this.reader = new PickingReader(executor.delivery(), partition, this);
    }

    /** Starts or restarts the copy. */
    @Override
    public void run() {
        next = 0;
        if (partition.logStartOffset() >= to) {
            then.run(); // The range was deleted explicitly.
            return;
        }
        Topic into = executor.stragglers();
        target = into;
        boolean arriving = partition.topic().equals(into) && holds.arriving();
        if (into == null || arriving || !sparse()) {
            executor.later(this, PAUSE_NANOS);
        } else {
            targetPartition = key.index() % into.partitionCount();
            step();
        }
    }

    /** Returns a queue's backlog in the partition if retention must wait for it, otherwise null. */
    private @Nullable Backlog retainedBacklog(QueueReader queue) {
        return queue.state().retains() ? queue.backlogs().busy(key) : null;
    }

    private List<Backlog> backlogs() {
        List<Backlog> found = new ArrayList<>();
        for (QueueReader each : holds.queues()) {
            Backlog backlog = retainedBacklog(each);
            if (backlog != null) {
                found.add(backlog);
            }
        }
        return found;
    }

    /**
     * Returns true if all queues have read the range and few enough messages remain to copy them.
     */
    private boolean sparse() {
        long most = Math.max(FEW, (to - from) / SPARSE);
        long left = 0;
        boolean[] behind = new boolean[1];
        for (QueueReader each : holds.queues()) {
            each.backlogs().eachResting((of, at) -> behind[0] |= of.equals(key) && at < to);
        }
        if (behind[0]) {
            return false;
        }
        for (Backlog each : backlogs()) {
            Stragglers stragglers = new Stragglers(each);
            if (QueueRetentionHolds.unseen(each) < to || stragglers.keepPlaces(to)) {
                return false;
            }
            left += stragglers.count(to, most + 1);
        }
        return left <= most;
    }

    private void step() {
        executor.delivery().beginRun();
        boolean more = reader.step();
        executor.delivery().endRun();
        if (more) {
            proceed();
        } else {
            endIfDone();
        }
    }

    @Override
    public void proceed() {
        executor.execute(this::step);
    }

    @Override
    public long wanted(long at) {
        long first = left(Math.max(at, next));
        while (first >= 0 && gone.contains(first)) {
            first = left(first + 1);
        }
        return first < to ? first : -1;
    }

    /** Returns the first offset at or after {@code at} that a queue needs, or -1. */
    private long left(long at) {
        long first = -1;
        for (Backlog each : backlogs()) {
            long left = new Stragglers(each).next(at);
            first = first < 0 || left >= 0 && left < first ? left : first;
        }
        return first;
    }

    @Override
    public void gone(long start, long end) {
        for (long at = left(start); at >= 0 && at < end; at = left(at + 1)) {
            gone.add(at); // The dispatcher detects the missing record too.
        }
    }

    @Override
    public boolean take(RecordView record) {
        Topic into = target;
        if (into == null || writing >= MAX_WRITING) {
            return false;
        }
        Copy copy = new Copy(into, record.offset());
        ByteBuf batch = record.toSingleRecordBatch();
        boolean answered =
                into.append(
                        targetPartition,
                        batch,
                        Partition.Origin.BROKER,
                        AckLevel.DURABLE,
                        executor.turn().loop(),
                        copy,
                        copy.placement,
                        copy);
        batch.release();
        if (answered && copy.placement.refusal() != null) {
            return false;
        }
        writing++;
        holds.arriving(1);
        next = copy.offset + 1;
        return true;
    }

    /** The pending append of one message to the stragglers topic. */
    private final class Copy implements Partition.AppendCallback, Runnable {
        private final Placement placement = new Placement();
        private final Topic into;
        private final long offset;

        Copy(Topic into, long offset) {
            this.into = into;
            this.offset = offset;
        }

        /** Handles a deferred append result. No further callback follows a refusal. */
        @Override
        public void run() {
            if (placement.refusal() != null) {
                completed(placement.refusal());
            }
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            writing--;
            holds.arriving(-1);
            if (refusal == null) {
                PartitionKey there = new PartitionKey(into.id(), targetPartition);
                for (QueueReader queue : holds.queues()) {
                    Backlog backlog = retainedBacklog(queue);
                    if (backlog != null) {
                        new Stragglers(backlog)
                                .move(offset, queue.stragglers(there), placement.baseOffset());
                    }
                }
            }
            if (writing == 0) {
                step();
            }
        }
    }

    private void endIfDone() {
        if (writing > 0) {
            return;
        }
        next = 0;
        if (wanted(0) >= 0) {
            executor.later(this, PAUSE_NANOS); // Some copies failed, so retry.
            return;
        }
        List<Backlog> changed = backlogs();
        int[] missing = {changed.size() + 1};
        QueueStateWriter.Confirmation noted =
                refusal -> {
                    missing[0]--;
                    if (missing[0] == 0) {
                        then.run();
                    }
                };
        changed.forEach(each -> each.queue().writer().whenDurable(noted));
        noted.completed(null);
    }
}
