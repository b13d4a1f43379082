// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.count.QueueLimits;
import io.mortise.kernel.queue.offset.MessageTimes;
import io.mortise.kernel.queue.offset.OffsetTable;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.offset.OffsetsByLevel;
import io.mortise.kernel.queue.offset.Timed;
import io.mortise.kernel.timer.TimerService;
import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.List;

/**
 * The per-message attributes of a queue's remaining messages in one partition: priority, due time,
 * expiry time, start of the time to live and, for a queue with a length limit, size and arrival
 * order. Most queues need none of them. Confined to the queue's executor ({@code QueueExecutor}).
 */
final class MessageAttributes {
    private final OffsetsByLevel priorities = new OffsetsByLevel();

    /** The payload sizes in bytes, recorded if the queue has a length limit. */
    private final OffsetTable sizes = new OffsetTable();

    /** The arrival numbers, recorded if the queue has a length limit. */
    private final OffsetTable arrivals = new OffsetTable();

    /** The starts of the {@link TimeToLive}, for messages whose own time is not the start. */
    private final OffsetTable starts = new OffsetTable();

    /**
     * The offset from which the queue has held records back for a stalled partition, so that their
     * time to live has not started. {@link Long#MAX_VALUE} if there are none.
     */
    long heldFrom = Long.MAX_VALUE;

    /** The due times of delayed messages. */
    final MessageTimes dues;

    /** The expiry times of messages that have their own. */
    final MessageTimes expiries;

    MessageAttributes(
            TimerService<Timed> times, MessageTimes.Reached due, MessageTimes.Reached expired) {
        dues = new MessageTimes(times, due);
        expiries = new MessageTimes(times, expired);
    }

    /** Returns true if a message has attributes that must be recorded. */
    static boolean has(QueueLimits limits, RecordView record) {
        return limits.limited()
                || limits.priorityOf(record) > 0
                || record.dueMillis() > 0
                || record.expiresAtMillis() != Long.MAX_VALUE;
    }

    /** Records the attributes of a new message. */
    void remember(QueueLimits limits, RecordView record) {
        long offset = record.offset();
        if (limits.limited()) { // Record both, because the other kind of limit may be set later.
            arrivals.put(offset, limits.arrival(record.orderStamp()));
            sizes.put(offset, record.payloadBytes());
        }
        int priority = limits.priorityOf(record);
        if (priority > 0) {
            priorities.add(priority, offset);
        }
        if (record.expiresAtMillis() != Long.MAX_VALUE) {
            expiries.add(offset, record.expiresAtMillis());
        }
    }

    /** Returns the start of a message's time to live, or {@link OffsetTable#NONE}. */
    long startMillis(long offset) {
        return starts.get(offset);
    }

    void setStartMillis(long offset, long millis) {
        starts.put(offset, millis);
    }

    /** Moves the start of a message's time to live, and its own expiry time with it. */
    void postpone(long offset, long fromMillis, long toMillis) {
        starts.put(offset, toMillis);
        if (expiries.contains(offset)) {
            long expiresAtMillis = expiries.atMillis(offset) + toMillis - fromMillis;
            expiries.remove(offset);
            expiries.add(offset, expiresAtMillis < 0 ? Long.MAX_VALUE : expiresAtMillis);
        }
    }

    /** Removes the attributes of a message. */
    void forget(long offset) {
        priorities.remove(offset);
        sizes.remove(offset);
        arrivals.remove(offset);
        starts.remove(offset);
        expiries.remove(offset);
        dues.remove(offset);
    }

    /** Moves the attributes of a message that was copied to offset {@code there} of {@code to}. */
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
        if (starts.get(offset) != OffsetTable.NONE) {
            to.starts.put(there, starts.get(offset));
        }
        dues.move(offset, to.dues, there);
        expiries.move(offset, to.expiries, there);
        forget(offset);
    }

    int priority(long offset) {
        return priorities.of(offset);
    }

    /** Returns a message's payload size, or 0 if unknown because it arrived without a limit. */
    long sizeBytes(long offset) {
        return Math.max(0, sizes.get(offset));
    }

    boolean weighed(long offset) {
        return sizes.get(offset) != OffsetTable.NONE;
    }

    /** Records the size of a message that arrived before the queue had a limit. */
    void weigh(RecordView record) {
        sizes.put(record.offset(), record.payloadBytes());
    }

    /**
     * Returns a message's arrival number, which is higher for later messages, or {@link
     * OffsetTable#NONE}.
     */
    long arrival(long offset) {
        return arrivals.get(offset);
    }

    /** Visits the messages that have a priority. */
    void eachPriority(OffsetsByLevel.Visitor visitor) {
        priorities.each(visitor);
    }

    /** Removes the delayed messages at or after {@code end} and returns their number. */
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

    /** Cancels the timers when the queue ends. */
    void end() {
        dues.clear();
        expiries.clear();
    }

    /** Returns the estimated heap usage in bytes. */
    long memoryBytes() {
        return priorities.sizeBytes()
                + sizes.sizeBytes()
                + arrivals.sizeBytes()
                + starts.sizeBytes()
                + dues.sizeBytes()
                + expiries.sizeBytes();
    }

    void write(ByteBuf out) {
        priorities.write(out);
        sizes.write(out, size -> size);
        arrivals.write(out, arrival -> arrival);
        dues.write(out);
        expiries.write(out);
        starts.write(out, start -> start);
        out.writeLong(heldFrom);
    }

    /** Reads the output of {@link #write}, keeping only the messages in {@code left}. */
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
        if (in.isReadable()) { // Releases up to 0.5.0 did not write these fields.
            read(in, left, starts::put);
            heldFrom = in.readLong();
        }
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
