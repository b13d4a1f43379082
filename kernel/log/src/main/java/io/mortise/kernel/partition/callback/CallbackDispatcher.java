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
    private static final int QUEUES_PER_TASK = 256;

    private final WeakReference<Executor> executor;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<CallbackQueue> ready = new ArrayDeque<>();
    private final CallbackBatch batch = new CallbackBatch();
    private @Nullable Executor running;
    private boolean scheduled;

    CallbackDispatcher(Executor executor) {
        this.executor = new WeakReference<>(executor);
    }

    boolean usesExecutor(Executor other) {
        return executor.refersTo(other);
    }

    boolean isExecutorCollected() {
        return executor.refersTo(null);
    }

    /**
     * Registers a queue that has callbacks ready. The caller holds the lock of the queue's
     * partition, and must call {@link #fire} after releasing it.
     */
    void add(CallbackQueue queue) {
        lock.lock();
        try {
            if (!queue.queued) {
                queue.queued = true;
                ready.add(queue);
                running = queue.executor();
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
            for (CallbackQueue queue : ready) {
                queue.queued = false;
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
        for (int i = 0; i < QUEUES_PER_TASK; i++) {
            CallbackQueue queue = next();
            if (queue == null) {
                return;
            }
            runReadyCallbacks(queue);
        }
        reschedule();
    }

    private void runReadyCallbacks(CallbackQueue queue) {
        queue.owner.drain(queue, batch);
        boolean more = batch.full();
        runCallbacks();
        batch.clear();
        if (more) {
            queue.owner.reschedule(queue);
        }
    }

    /**
     * Continues in a new task. Callbacks may append and cause further callbacks, which would
     * otherwise starve the executor's other tasks.
     */
    private void reschedule() {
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
            CallbackQueue queue = ready.poll();
            if (queue != null) {
                queue.queued = false;
                return queue;
            }
            scheduled = false;
            running = null;
            return null;
        } finally {
            lock.unlock();
        }
    }

    private void runCallbacks() {
        for (int i = 0; i < batch.size(); i++) {
            try {
                batch.callback(i).completed(batch.refusal(i));
            } catch (RuntimeException e) {
                LOG.error("An append callback threw an exception", e);
            }
        }
    }
}
