// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.callback;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition.AppendCallback;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The pending append callbacks of one partition, with one queue per executor. Guarded by the
 * partition's lock.
 */
public final class CallbackQueues {
    private static final int PRUNE_THRESHOLD = 8;

    private final CallbackQueue.Owner owner;
    private final CallbackDispatchers dispatchers;
    private CallbackQueue[] queues = {};

    public CallbackQueues(CallbackQueue.Owner owner, CallbackDispatchers dispatchers) {
        this.owner = owner;
        this.dispatchers = dispatchers;
    }

    /** Adds a callback and returns its queue. */
    public CallbackQueue add(
            Executor executor, long endOffset, AckLevel level, AppendCallback callback) {
        CallbackQueue queue = of(executor);
        queue.add(executor, endOffset, level, callback);
        return queue;
    }

    private CallbackQueue of(Executor executor) {
        for (CallbackQueue queue : queues) {
            if (queue.dispatcher.usesExecutor(executor)) {
                return queue;
            }
        }
        if (queues.length >= PRUNE_THRESHOLD) {
            queues =
                    Arrays.stream(queues).filter(it -> !it.isEmpty()).toArray(CallbackQueue[]::new);
        }
        var queue = new CallbackQueue(owner, dispatchers.of(executor));
        queues = Arrays.copyOf(queues, queues.length + 1);
        queues[queues.length - 1] = queue;
        return queue;
    }

    /**
     * Registers each queue that has callbacks ready with its dispatcher, and adds those dispatchers
     * to {@code touched}.
     */
    public void scheduleReady(
            long writtenOffset, long durableOffset, List<CallbackDispatcher> touched) {
        for (CallbackQueue queue : queues) {
            CallbackDispatcher dispatcher = queue.scheduleIfReady(writtenOffset, durableOffset);
            if (dispatcher != null && !touched.contains(dispatcher)) {
                touched.add(dispatcher);
            }
        }
    }

    /**
     * Fails the appends that have not reached their acknowledgement level, which makes all
     * callbacks ready.
     */
    public void fail(Refusal why, long writtenOffset, long durableOffset) {
        for (CallbackQueue queue : queues) {
            queue.fail(why, writtenOffset, durableOffset);
        }
    }

    /** Removes all queues. Call {@link #scheduleReady} first, so that their callbacks still run. */
    public void clear() {
        queues = new CallbackQueue[0];
    }
}
