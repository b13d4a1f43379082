// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.append;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tracks the stamped batches of one partition that are not visible yet. It makes the writers of all
 * event loops append in stamp order, and gives readers the earliest pending stamp. Thread-safe.
 */
public final class PartitionOrder {
    /** Returned in place of a stamp if no batch is pending. */
    public static final long NOTHING_PENDING = Long.MAX_VALUE;

    /** A live reader of the partition. Both methods are called on the writers' threads. */
    public interface Reader {
        /** Called when a batch is stamped. The reader must take part in its loop's next run. */
        void activate();

        /** Called when a batch that a reader waits for was appended or has failed. */
        void requestRun();
    }

    private final Topic topic;
    private final PartitionKey key;
    private final List<Reader> readers = new CopyOnWriteArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    // Guarded by the lock.
    private final ArrayDeque<Ticket> queued = new ArrayDeque<>(0);
    private final ArrayDeque<Ticket> appended = new ArrayDeque<>(0);
    private int parkedTickets;
    private boolean readersAwaitAppend;

    private volatile long stampedEnd;

    /** On a broker node, the lowest stamp that its mirror does not show yet. */
    private volatile long pendingAtLeader = NOTHING_PENDING;

    PartitionOrder(Topic topic, PartitionKey key) {
        this.topic = topic;
        this.key = key;
    }

    public Topic topic() {
        return topic;
    }

    public PartitionKey key() {
        return key;
    }

    public void addReader(Reader reader) {
        readers.add(reader);
    }

    public void removeReader(Reader reader) {
        readers.remove(reader);
    }

    /** Returns true if the partition is open and has never had a record. */
    boolean isUnused() {
        Partition log = stampedEnd > 0 ? null : topic.partition(key.index());
        return log != null && log.logEndOffset() == 0;
    }

    /** Returns the end offset of the last stamped batch. */
    public long stampedEnd() {
        return stampedEnd;
    }

    /** Returns the lowest stamp that a reader cannot see yet. Readers are woken if it changes. */
    public long firstPending(Visibility visibility) {
        lock.lock();
        try {
            Ticket first = visibility == Visibility.SEQUENCED ? null : removeVisible();
            if (first == null) {
                first = queued.peek();
                readersAwaitAppend |= first != null;
            }
            return first == null ? pendingAtLeader : first.stamp;
        } finally {
            lock.unlock();
        }
    }

    /** Tells readers that a mirror is about to show batches with this stamp or higher ones. */
    public void expect(long lowestStamp, long end) {
        pendingAtLeader = Math.min(pendingAtLeader, lowestStamp);
        stampedEnd = Math.max(stampedEnd, end);
        readers.forEach(Reader::activate);
    }

    /** Adopts the leader's first pending stamp, after the mirror has shown the earlier batches. */
    public void follow(long firstPending) {
        pendingAtLeader = firstPending;
        readers.forEach(Reader::requestRun);
    }

    /** Removes the batches that are visible or were truncated, and returns the first other one. */
    private @Nullable Ticket removeVisible() {
        Partition log = topic.partition(key.index());
        while (!appended.isEmpty() && (log == null || !appended.element().awaitsCommit(log))) {
            appended.remove();
        }
        return appended.peek();
    }

    /** The queue entry of one batch. Used by the batch's writer. */
    final class Ticket {
        private long stamp;
        private long endOffset;
        private int leaderEpoch;

        /** Non-null while the ticket is parked. */
        private @Nullable Runnable onTurn;

        Ticket(int firstRank) {
            stamp = firstRank;
        }

        PartitionOrder partition() {
            return PartitionOrder.this;
        }

        void enqueue(long roundStamp) {
            lock.lock();
            try {
                stamp += roundStamp;
                queued.add(this);
            } finally {
                lock.unlock();
            }
            readers.forEach(Reader::activate);
        }

        /**
         * Returns true when the batch may be appended. Blocks only while other threads copy an
         * earlier batch into the log's memory. If a ticket in the queue is parked, parks this
         * ticket too and returns false.
         */
        boolean awaitTurn(Runnable retry) {
            lock.lock();
            try {
                while (!equals(queued.peek())) {
                    if (parkedTickets > 0) {
                        park(retry);
                        return false;
                    }
                    changed.awaitUninterruptibly();
                }
                return true;
            } finally {
                lock.unlock();
            }
        }

        /**
         * Keeps the ticket's queue position until the writer retries in a later task.
         *
         * @param retry called on any thread when the ticket reaches the head of the queue
         */
        void park(Runnable retry) {
            lock.lock();
            try {
                parkedTickets += onTurn == null ? 1 : 0;
                onTurn = retry;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }

        /** Leaves the queue after the batch was appended. */
        void appended(long end) {
            Partition log = topic.partition(key.index());
            endOffset = end;
            leaderEpoch = log == null ? -1 : log.leaderEpoch();
            stampedEnd = end;
            leave();
        }

        /** Leaves the queue, whether the batch was appended or not. */
        void leave() {
            Runnable next;
            boolean wakesReaders;
            lock.lock();
            try {
                queued.remove(this);
                parkedTickets -= onTurn == null ? 0 : 1;
                onTurn = null;
                if (endOffset > 0) {
                    appended.add(this);
                    removeVisible();
                }
                next = queued.isEmpty() ? null : queued.element().onTurn;
                wakesReaders = readersAwaitAppend;
                readersAwaitAppend = false;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
            if (wakesReaders) {
                readers.forEach(Reader::requestRun);
            }
            if (next != null) {
                next.run();
            }
        }

        private boolean awaitsCommit(Partition log) {
            return log.highWatermark() < endOffset
                    && endOffset <= log.logEndOffset()
                    && log.leaderEpoch() == leaderEpoch;
        }
    }
}
