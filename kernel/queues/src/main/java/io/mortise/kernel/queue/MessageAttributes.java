// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.RecordView;
import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.List;

/**
 * What is particular to messages of one partition that are left: priorities, times of their own,
 * and what a queue with limits has to know of each. Most queues have none of it. Used on the lane.
 */
final class MessageAttributes {
    private final OffsetsByLevel priorities = new OffsetsByLevel();

    /** Payloads' bytes, where there is a limit for them. */
    private final OffsetTable sizes = new OffsetTable();

    /** Which came first, where there is a limit. */
    private final OffsetTable arrivals = new OffsetTable();

    /** Those that are not delivered yet. */
    final MessageTimes dues;

    /** Those that do not live for ever. */
    final MessageTimes expiries;

    MessageAttributes(QueueLane lane, MessageTimes.Reached due, MessageTimes.Reached expired) {
        dues = new MessageTimes(lane.times(), due);
        expiries = new MessageTimes(lane.times(), expired);
    }

    /** Whether there is something to remember of a message. */
    static boolean has(QueueLimits limits, RecordView record) {
        return limits.limited()
                || Math.min(record.priority(), limits.maxPriority()) > 0
                || record.dueMillis() > 0
                || record.expiresAtMillis() != Long.MAX_VALUE;
    }

    /** Remembers a message that has just come. */
    void remember(QueueLimits limits, RecordView record) {
        long offset = record.offset();
        if (limits.limited()) { // both, so that neither is missed when the other is asked for
            arrivals.put(offset, limits.arrival(record.orderStamp()));
            sizes.put(offset, record.payloadBytes());
        }
        int priority = Math.min(record.priority(), limits.maxPriority());
        if (priority > 0) {
            priorities.add(priority, offset);
        }
        if (record.expiresAtMillis() != Long.MAX_VALUE) {
            expiries.add(offset, record.expiresAtMillis());
        }
    }

    /** It is left no more. */
    void forget(long offset) {
        priorities.remove(offset);
        sizes.remove(offset);
        arrivals.remove(offset);
        expiries.remove(offset);
        dues.remove(offset);
    }

    /** A message lies elsewhere now. */
    void move(long offset, MessageAttributes to, long there) {
        int priority = priorities.of(offset);
        if (priority > 0) {
            to.priorities.add(priority, there);
        }
        if (arrivals.get(offset) != OffsetTable.NONE) {
            to.arrivals.put(there, arrivals.get(offset));
        }
        if (weighed(offset)) {
            to.sizes.put(there, sizes.get(offset));
        }
        dues.move(offset, to.dues, there);
        expiries.move(offset, to.expiries, there);
        forget(offset);
    }

    int priority(long offset) {
        return priorities.of(offset);
    }

    /** 0 if nobody knows: there was no limit when it came. */
    long sizeBytes(long offset) {
        return Math.max(0, sizes.get(offset));
    }

    boolean weighed(long offset) {
        return sizes.get(offset) != OffsetTable.NONE;
    }

    /** It came before its size was asked for. */
    void weigh(RecordView record) {
        sizes.put(record.offset(), record.payloadBytes());
    }

    /** Below that of all messages that came later. */
    long arrival(long offset) {
        return arrivals.get(offset);
    }

    /** Shows the messages that have a priority. */
    void eachPriority(OffsetsByLevel.Visitor visitor) {
        priorities.each(visitor);
    }

    /** The log was cut there; how many of those that are gone were not due. */
    int cut(long end) {
        List<Long> gone = new ArrayList<>();
        dues.each(
                offset -> {
                    if (offset >= end) {
                        gone.add(offset);
                    }
                });
        gone.forEach(this::forget);
        return gone.size();
    }

    /** The queue ends. */
    void end() {
        dues.clear();
        expiries.clear();
    }

    /** What it takes in memory, about. */
    long memoryBytes() {
        return priorities.sizeBytes()
                + sizes.sizeBytes()
                + arrivals.sizeBytes()
                + dues.sizeBytes()
                + expiries.sizeBytes();
    }

    void write(ByteBuf out) {
        priorities.write(out);
        sizes.write(out, size -> size);
        arrivals.write(out, arrival -> arrival);
        dues.write(out);
        expiries.write(out);
    }

    /** Reads what {@link #write} wrote, as far as it is about messages that are left. */
    void read(ByteBuf in, QueueLimits limits, Offsets left) {
        OffsetsByLevel.read(in)
                .each(
                        (priority, offset) -> {
                            if (left.contains(offset)) {
                                priorities.add(priority, offset);
                            }
                        });
        read(in, left, sizes::put);
        read(
                in,
                left,
                (offset, arrival) -> {
                    arrivals.put(offset, arrival);
                    limits.arrived(arrival);
                });
        read(in, left, dues::add);
        read(in, left, expiries::add);
    }

    private static void read(ByteBuf in, Offsets left, OffsetTable.Visitor visitor) {
        OffsetTable.read(
                in,
                (offset, number) -> {
                    if (left.contains(offset)) {
                        visitor.row(offset, number);
                    }
                });
    }
}
