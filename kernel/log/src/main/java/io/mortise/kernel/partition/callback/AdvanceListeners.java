// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.callback;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AdvanceListener;
import io.mortise.spi.broker.Partition.Visibility;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The listeners that are notified when a partition's offsets or leadership change. At most one
 * notification per listener is pending at a time. Thread-safe.
 */
public final class AdvanceListeners {
    private static final Logger LOG = LoggerFactory.getLogger(AdvanceListeners.class);
    private static final Entry[] NONE = {};

    private final Partition partition;
    private volatile Entry[] entries = NONE;

    public AdvanceListeners(Partition partition) {
        this.partition = partition;
    }

    public synchronized Registration add(
            Visibility visibility, Executor executor, AdvanceListener listener) {
        var entry = new Entry(visibility == Visibility.SEQUENCED, executor, listener);
        Entry[] more = Arrays.copyOf(entries, entries.length + 1);
        more[entries.length] = entry;
        entries = more;
        return entry;
    }

    private synchronized void remove(Entry entry) {
        int at = Arrays.asList(entries).indexOf(entry);
        if (at >= 0) {
            Entry[] fewer = Arrays.copyOf(entries, entries.length - 1);
            System.arraycopy(entries, at + 1, fewer, at, fewer.length - at);
            entries = fewer;
        }
    }

    /** Notifies all listeners. Must be called without holding a lock. */
    public void signal() {
        for (Entry entry : entries) {
            entry.signal();
        }
    }

    /**
     * Notifies only the listeners that follow the log end offset. Must be called without holding a
     * lock.
     */
    public void signalAppended() {
        for (Entry entry : entries) {
            if (entry.sequenced) {
                entry.signal();
            }
        }
    }

    private final class Entry implements Runnable, Registration {
        private final boolean sequenced;
        private final Executor executor;
        private final AdvanceListener listener;
        private final AtomicBoolean waiting = new AtomicBoolean();
        private volatile boolean closed;

        Entry(boolean sequenced, Executor executor, AdvanceListener listener) {
            this.sequenced = sequenced;
            this.executor = executor;
            this.listener = listener;
        }

        void signal() {
            if (waiting.get() || !waiting.compareAndSet(false, true)) {
                return;
            }
            if (!ForeignExecutors.on(executor, this)) {
                close();
            }
        }

        @Override
        public void run() {
            // Reset before the callback, so that any later change causes another notification.
            waiting.set(false);
            if (closed) {
                return;
            }
            try {
                listener.advanced(partition);
            } catch (RuntimeException e) {
                LOG.error("An advance listener of {} threw an exception", partition, e);
            }
        }

        @Override
        public void close() {
            closed = true;
            remove(this);
        }
    }
}
