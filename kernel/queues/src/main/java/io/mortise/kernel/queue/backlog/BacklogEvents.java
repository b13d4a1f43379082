// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import static io.mortise.kernel.queue.store.QueueEvents.CHANGES;
import static io.mortise.kernel.queue.store.QueueEvents.FILTER_ADDED;
import static io.mortise.kernel.queue.store.QueueEvents.FILTER_REMOVED;
import static io.mortise.kernel.queue.store.QueueEvents.GONE;
import static io.mortise.kernel.queue.store.QueueEvents.IDLE;
import static io.mortise.kernel.queue.store.QueueEvents.WHOLE;
import static io.mortise.kernel.queue.store.QueueEvents.WHOLE_WITHIN;
import static io.mortise.kernel.queue.store.QueueEvents.WITH_LEASES;
import static io.mortise.kernel.queue.store.QueueEvents.WITH_NOTES;
import static io.mortise.kernel.queue.store.QueueEvents.writePartition;
import static io.mortise.kernel.queue.store.QueueEvents.writeText;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.offset.OffsetsByLevel;
import io.mortise.kernel.queue.offset.PartitionChanges;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.Collection;
import java.util.Map;

/** Encodes the backlogs of a running queue in the format that {@code QueueEvents} reads. */
public final class BacklogEvents {
    private static final OffsetsByLevel NONE_DEAD = new OffsetsByLevel();

    private BacklogEvents() {}

    /** Encodes an added filter and the queue's state in the partitions in which it may match. */
    public static ByteBuf filterAdded(String filter, Collection<Backlog> backlogs) {
        return filter(FILTER_ADDED, filter, backlogs);
    }

    public static ByteBuf filterRemoved(String filter, Collection<Backlog> backlogs) {
        return filter(FILTER_REMOVED, filter, backlogs);
    }

    private static ByteBuf filter(byte kind, String filter, Collection<Backlog> backlogs) {
        ByteBuf out = Unpooled.buffer().writeByte(kind);
        writeText(out, filter);
        out.writeInt(backlogs.size());
        backlogs.forEach(each -> writeAll(out, each));
        return out;
    }

    /** Writes the number of a queue's partitions and a snapshot of each. */
    public static void writePartitions(ByteBuf out, Backlogs backlogs) {
        out.writeInt(backlogs.size());
        backlogs.busy().forEach(each -> writeAll(out, each));
        backlogs.noteResting((partition, looked) -> writeIdle(out, partition, looked));
    }

    /** Writes the changes of a partition as a snapshot, a delta or its removal. */
    static void writeUpdate(ByteBuf out, Backlog backlog) {
        if (backlog.lost()) {
            writePartition(out, backlog.key()).writeByte(GONE);
        } else if (backlog.isSnapshotDue()) {
            writeAll(out, backlog);
        } else {
            writeChanges(out, backlog);
        }
    }

    private static void writeAll(ByteBuf out, Backlog backlog) {
        if (backlog.idle()) {
            long looked = backlog.progress().looked();
            writeIdle(out, backlog.key(), looked);
            backlog.changes().notedIdle(looked);
            backlog.active().dropLeases();
            backlog.cutNotes(0);
        } else {
            writeWhole(out, backlog);
        }
    }

    private static void writeIdle(ByteBuf out, PartitionKey partition, long looked) {
        writePartition(out, partition).writeByte(IDLE).writeLong(looked);
    }

    private static void writeWhole(ByteBuf out, Backlog backlog) {
        LogPosition position = backlog.progress().position();
        if (position.inTransaction()) {
            writeHead(out, backlog, WHOLE_WITHIN).writeLong(position.within());
        } else {
            writeHead(out, backlog, WHOLE);
        }
        int before = out.writerIndex();
        long looked = position.offset();
        out.writeLong(looked).writeLong(backlog.active().inFlight().handed());
        writeLeft(out, backlog);
        backlog.progress().doneBefore().write(out);
        DeadLetters dead = backlog.deadLetters();
        (dead == null ? NONE_DEAD : dead.reasons()).write(out);
        writeReturns(out, backlog.active().inFlight().returns());
        MessageAttributes messageAttributes = backlog.active().messageAttributes();
        int length = out.writerIndex();
        out.writeInt(0);
        if (messageAttributes != null) {
            messageAttributes.write(out);
            out.setInt(length, out.writerIndex() - length - Integer.BYTES);
        }
        writeLeasesAndNotes(out, backlog, true);
        backlog.changes().noted(out.writerIndex() - before, looked);
    }

    /** Writes the remaining messages as disjoint sets: their count (2 bytes), then each set. */
    private static void writeLeft(ByteBuf out, Backlog backlog) {
        int count = out.writerIndex();
        out.writeShort(0);
        int[] sets = {1};
        backlog.active().inFlight().inFlight().write(out);
        backlog.active()
                .lines()
                .each(
                        line -> {
                            line.write(out);
                            sets[0]++;
                        });
        MessageAttributes messageAttributes = backlog.active().messageAttributes();
        if (messageAttributes != null) {
            Offsets delayed = new Offsets();
            messageAttributes.dues.each(delayed::add);
            delayed.write(out);
            sets[0]++;
        }
        out.setShort(count, sets[0]);
    }

    private static void writeChanges(ByteBuf out, Backlog backlog) {
        writeHead(out, backlog, CHANGES);
        int before = out.writerIndex();
        PartitionChanges changes = backlog.changes();
        out.writeLong(backlog.active().inFlight().handed());
        changes.died().write(out);
        changes.settled().write(out);
        writeReturns(out, changes.returned());
        writeLeasesAndNotes(out, backlog, false);
        changes.changesNoted(out.writerIndex() - before);
    }

    private static ByteBuf writeHead(ByteBuf out, Backlog backlog, byte how) {
        int flags =
                (backlog.active().leases() == null ? 0 : WITH_LEASES)
                        | (backlog.notes() == null ? 0 : WITH_NOTES);
        return writePartition(out, backlog.key()).writeByte(how | flags);
    }

    private static void writeLeasesAndNotes(ByteBuf out, Backlog backlog, boolean all) {
        Leases leases = backlog.active().leases();
        if (leases != null) {
            leases.write(out, all);
        }
        MessageNotes notes = backlog.notes();
        if (notes != null) {
            notes.write(out, all);
        }
    }

    private static void writeReturns(ByteBuf out, Map<Long, Integer> returns) {
        out.writeInt(returns.size());
        returns.forEach((offset, count) -> out.writeLong(offset).writeInt(count));
    }
}
