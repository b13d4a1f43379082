// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.PickingReader;
import io.mortise.kernel.delivery.RecordView;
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
 * Brings what the queues of a lane still need of a partition's oldest part to the end of a log of
 * the broker's own, so that retention may go on: once for all queues, and only if little is left
 * there. Used on the lane.
 */
final class StragglerCopy implements PickingReader.Picker, Runnable {
    /** Where more than one message in so many is left, retention has to wait. */
    private static final long SPARSE = 8;

    /** So many are copied however little they keep. */
    private static final long FEW = 64;

    private static final int MAX_WRITING = 256;
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final QueueLane lane;
    private final Partition partition;
    private final PartitionKey key;
    private final long from;
    private final long to;
    private final Runnable then;
    private final PickingReader reader;

    /** What cannot be read any more: nothing waits for it. */
    private final Offsets gone = new Offsets();

    /** Copies that are not durable yet. */
    private int writing;

    private long next;
    private @Nullable Topic target;
    private int targetPartition;

    /**
     * @param to retention wants to go there
     * @param then told when nothing below is needed any more, and that is durable
     */
    StragglerCopy(QueueLane lane, Partition partition, long from, long to, Runnable then) {
        this.lane = lane;
        this.partition = partition;
        this.key = PartitionKey.of(partition);
        this.from = from;
        this.to = to;
        this.then = then;
        this.reader = new PickingReader(lane.delivery(), partition, this);
    }

    /** Begins, or begins again. */
    @Override
    public void run() {
        next = 0;
        if (partition.logStartOffset() >= to) {
            then.run(); // somebody deleted it on purpose
            return;
        }
        Topic into = lane.stragglers();
        target = into;
        boolean arriving = partition.topic().equals(into) && lane.holds().arriving();
        if (into == null || arriving || !sparse()) {
            lane.later(this, PAUSE_NANOS);
        } else {
            targetPartition = key.index() % into.partitionCount();
            step();
        }
    }

    private List<Backlog> backlogs() {
        List<Backlog> found = new ArrayList<>();
        for (QueueReader each : lane.holds().queues()) {
            Backlog backlog = each.backlogs().busy(key);
            if (backlog != null && each.retains()) {
                found.add(backlog);
            }
        }
        return found;
    }

    /** Whether all was looked at, and little is left. */
    private boolean sparse() {
        long most = Math.max(FEW, (to - from) / SPARSE);
        long left = 0;
        boolean[] behind = new boolean[1];
        for (QueueReader each : lane.holds().queues()) {
            each.backlogs().eachResting((of, at) -> behind[0] |= of.equals(key) && at < to);
        }
        if (behind[0]) {
            return false;
        }
        for (Backlog each : backlogs()) {
            Stragglers stragglers = new Stragglers(each);
            if (LaneRetention.unseen(each) < to || stragglers.keepPlaces(to)) {
                return false;
            }
            left += stragglers.count(to, most + 1);
        }
        return left <= most;
    }

    private void step() {
        lane.delivery().beginRun();
        boolean more = reader.step();
        lane.delivery().endRun();
        if (more) {
            goOn();
        } else {
            endIfDone();
        }
    }

    @Override
    public void goOn() {
        lane.execute(this::step);
    }

    @Override
    public long wanted(long at) {
        long first = left(Math.max(at, next));
        while (first >= 0 && gone.contains(first)) {
            first = left(first + 1);
        }
        return first < to ? first : -1;
    }

    /** The first message at or past {@code at} that a queue needs, or -1. */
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
            gone.add(at); // whoever hands it out finds that, too
        }
    }

    @Override
    public boolean take(RecordView record) {
        Topic into = target;
        if (into == null || writing >= MAX_WRITING) {
            return false;
        }
        Copy copy = new Copy(into, record.offset());
        ByteBuf batch = record.alone();
        boolean answered =
                into.append(
                        targetPartition,
                        batch,
                        Partition.Origin.BROKER,
                        AckLevel.DURABLE,
                        lane.turn().loop(),
                        copy,
                        copy.placement,
                        copy);
        batch.release();
        if (answered && copy.placement.refusal() != null) {
            return false;
        }
        writing++;
        lane.holds().arriving(1);
        next = copy.offset + 1;
        return true;
    }

    /** One message on its way to the end of the other log. */
    private final class Copy implements Partition.AppendCallback, Runnable {
        private final Placement placement = new Placement();
        private final Topic into;
        private final long offset;

        Copy(Topic into, long offset) {
            this.into = into;
            this.offset = offset;
        }

        /** The answer took its time. After a refusal nothing more is heard. */
        @Override
        public void run() {
            if (placement.refusal() != null) {
                completed(placement.refusal());
            }
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            writing--;
            lane.holds().arriving(-1);
            if (refusal == null) {
                PartitionKey there = new PartitionKey(into.id(), targetPartition);
                for (Backlog each : backlogs()) {
                    Backlog other = each.queue().stragglers(there);
                    new Stragglers(each).move(offset, other, placement.baseOffset());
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
            lane.later(this, PAUSE_NANOS); // some could not be written
            return;
        }
        List<Backlog> changed = backlogs();
        int[] missing = {changed.size() + 1};
        QueueNotes.Confirmation noted =
                refusal -> {
                    missing[0]--;
                    if (missing[0] == 0) {
                        then.run();
                    }
                };
        changed.forEach(each -> each.queue().notes().whenDurable(noted));
        noted.completed(null);
    }
}
