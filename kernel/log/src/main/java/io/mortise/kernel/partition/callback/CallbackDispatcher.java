// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.callback;

import io.mortise.kernel.partition.callback.CallbackQueue.CallbackBatch;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs the append callbacks of all partitions on one executor, with one task at a time. While no
 * callback is ready, the executor is only weakly referenced, so that the event loops of a removed
 * plugin can be garbage collected.
 */
public final class CallbackDispatcher implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackDispatcher.class);
    private static final int LANES_PER_TURN = 256;

    private final WeakReference<Executor> executor;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<CallbackQueue> ready = new ArrayDeque<>();
    private final CallbackBatch batch = new CallbackBatch();
    private @Nullable Executor running;
    private boolean scheduled;

    CallbackDispatcher(Executor executor) {
        this.executor = new WeakReference<>(executor);
    }

    boolean tellsOn(Executor other) {
        return executor.refersTo(other);
    }

    boolean forgotten() {
        return executor.refersTo(null);
    }

    /**
     * Registers a queue that has callbacks ready. The caller holds the lock of the queue's
     * partition, and must call {@link #fire} after releasing it.
     */
    void add(CallbackQueue lane) {
        lock.lock();
        try {
            if (!lane.queued) {
                lane.queued = true;
                ready.add(lane);
                running = lane.executor();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Schedules a task for the registered queues, unless one is already scheduled. Must be called
     * without holding a lock.
     */
    public void fire() {
        Executor target = claim();
        if (target == null) {
            return;
        }
        if (!ForeignExecutors.on(target, this)) {
            abandon();
        }
    }

    private @Nullable Executor claim() {
        lock.lock();
        try {
            if (scheduled || ready.isEmpty()) {
                return null;
            }
            scheduled = running != null;
            return running;
        } finally {
            lock.unlock();
        }
    }

    private void abandon() {
        lock.lock();
        try {
            for (CallbackQueue lane : ready) {
                lane.queued = false;
            }
            ready.clear();
            scheduled = false;
            running = null;
        } finally {
            lock.unlock();
        }
    }

    /** Runs the callbacks that are ready. Called on the executor. */
    @Override
    public void run() {
        for (int i = 0; i < LANES_PER_TURN; i++) {
            CallbackQueue lane = next();
            if (lane == null) {
                return;
            }
            tellSome(lane);
        }
        goOnLater();
    }

    private void tellSome(CallbackQueue lane) {
        lane.owner.drain(lane, batch);
        boolean more = batch.full();
        tell();
        batch.clear();
        if (more) {
            lane.owner.reschedule(lane);
        }
    }

    /**
     * Continues in a new task. Callbacks may append and cause further callbacks, which would
     * otherwise starve the executor's other tasks.
     */
    private void goOnLater() {
        Executor target = running();
        if (target == null || !ForeignExecutors.on(target, this)) {
            abandon();
        }
    }

    private @Nullable Executor running() {
        lock.lock();
        try {
            return running;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable CallbackQueue next() {
        lock.lock();
        try {
            CallbackQueue lane = ready.poll();
            if (lane != null) {
                lane.queued = false;
                return lane;
            }
            scheduled = false;
            running = null;
            return null;
        } finally {
            lock.unlock();
        }
    }

    private void tell() {
        for (int i = 0; i < batch.size(); i++) {
            try {
                batch.callback(i).completed(batch.refusal(i));
            } catch (RuntimeException e) {
                LOG.error("An append callback threw an exception", e);
            }
        }
    }
}
