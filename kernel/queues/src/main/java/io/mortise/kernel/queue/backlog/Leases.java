// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.queue.core.ReturnReason;
import io.mortise.kernel.queue.offset.MessageTimes;
import io.mortise.kernel.queue.offset.OffsetTable;
import io.mortise.kernel.queue.offset.Offsets;
import io.mortise.kernel.queue.store.StoredLease;
import io.mortise.spi.queue.QueueLease;
import io.netty.buffer.ByteBuf;

/**
 * The messages of one partition that are in flight until a wall-clock time, independently of any
 * consumer. Confined to the queue's executor ({@code QueueExecutor}).
 */
public final class Leases {
    private final Backlog backlog;
    private final OffsetTable tokens = new OffsetTable();
    private final MessageTimes deadlines;

    /**
     * Leases whose expiry does not count as a return, because their clients could not settle them.
     */
    private final Offsets interrupted = new Offsets();

    /** Leases that began, were renewed or ended since the last {@link #write}. */
    private final Offsets changed = new Offsets();

    Leases(Backlog backlog) {
        this.backlog = backlog;
        this.deadlines = new MessageTimes(backlog.queue().executor().times(), this::expire);
    }

    /** Restores a lease during recovery. */
    void restore(long offset, StoredLease lease) {
        tokens.put(offset, lease.token());
        deadlines.add(offset, lease.untilMillis());
        interrupted.add(offset);
    }

    /** Leases a message that is in flight. */
    void add(long offset, long token, long millis) {
        tokens.put(offset, token);
        renew(offset, millis);
    }

    public boolean contains(QueueLease lease) {
        long token = tokens.get(lease.offset());
        return token != OffsetTable.NONE && token <= lease.token();
    }

    public void renew(long offset, long millis) {
        interrupted.remove(offset);
        expireIn(offset, millis);
    }

    public void end(long offset, QueueLease.Outcome outcome) {
        switch (outcome) {
            case ACKNOWLEDGED -> {
                remove(offset);
                backlog.active().done(offset);
            }
            case REJECTED -> {
                remove(offset);
                backlog.active().reject(offset);
            }
            case UNDELIVERED -> {
                interrupted.add(offset);
                expireIn(offset, 0);
            }
        }
    }

    private void expireIn(long offset, long millis) {
        if (millis > 0 || !expire(offset)) {
            long now = backlog.queue().executor().times().nowMillis();
            deadlines.remove(offset);
            deadlines.add(offset, now + Math.min(millis, Long.MAX_VALUE - now));
            markChanged(offset);
        }
    }

    private boolean expire(long offset) {
        if (backlog.progress().doneBefore().contains(offset)
                && offset >= backlog.progress().looked()) {
            return false; // It would overtake messages that recovery has not read yet.
        }
        ReturnReason reason =
                interrupted.contains(offset) ? ReturnReason.UNSEEN : ReturnReason.RELEASED;
        remove(offset);
        backlog.active().requeue(offset, reason);
        backlog.active().dispatcher().scheduleDispatchIfWaiting();
        return true;
    }

    private void remove(long offset) {
        tokens.remove(offset);
        deadlines.remove(offset);
        interrupted.remove(offset);
        markChanged(offset);
    }

    private void markChanged(long offset) {
        if (backlog.queue().writer().durable()) {
            changed.add(offset);
            backlog.changed();
        }
    }

    /** See {@link io.mortise.spi.queue.TopicQueue#interruptLeases}. */
    public void interrupt() {
        deadlines.each(interrupted::add);
    }

    /** Drops the leased messages at or past {@code from}, whose offsets may be read again. */
    void cut(long from) {
        for (long offset = tokens.next(from); offset >= 0; offset = tokens.next(offset + 1)) {
            end(offset, QueueLease.Outcome.ACKNOWLEDGED);
            backlog.active().requireSnapshot(); // so that it is not stored as acknowledged
        }
    }

    /** Cancels the timers when the queue ends. */
    void close() {
        deadlines.clear();
    }

    /** Writes all leases, or only the changes since the last call. */
    void write(ByteBuf out, boolean all) {
        if (all) {
            changed.clear();
        }
        OffsetTable rows = all ? tokens : new OffsetTable();
        changed.each(
                offset -> {
                    if (deadlines.contains(offset)) {
                        rows.put(offset, tokens.get(offset));
                    }
                });
        var times = new OffsetTable();
        rows.each((offset, _) -> times.put(offset, deadlines.atMillis(offset)));
        changed.write(out);
        rows.write(out, token -> token);
        times.write(out, millis -> millis);
        changed.clear();
    }
}
