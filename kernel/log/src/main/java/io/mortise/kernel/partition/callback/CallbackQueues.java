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
    private static final int FEW = 8;

    private final CallbackQueue.Owner owner;
    private final CallbackDispatchers dispatchers;
    private CallbackQueue[] lanes = {};

    public CallbackQueues(CallbackQueue.Owner owner, CallbackDispatchers dispatchers) {
        this.owner = owner;
        this.dispatchers = dispatchers;
    }

    /** Adds a callback and returns its queue. */
    public CallbackQueue add(Executor executor, long endOffset, AckLevel level, AppendCallback callback) {
        CallbackQueue lane = of(executor);
        lane.add(executor, endOffset, level, callback);
        return lane;
    }

    private CallbackQueue of(Executor executor) {
        for (CallbackQueue lane : lanes) {
            if (lane.dispatcher.tellsOn(executor)) {
                return lane;
            }
        }
        if (lanes.length >= FEW) {
            lanes = Arrays.stream(lanes).filter(it -> !it.isEmpty()).toArray(CallbackQueue[]::new);
        }
        var lane = new CallbackQueue(owner, dispatchers.of(executor));
        lanes = Arrays.copyOf(lanes, lanes.length + 1);
        lanes[lanes.length - 1] = lane;
        return lane;
    }

    /**
     * Registers each queue that has callbacks ready with its dispatcher, and adds those dispatchers
     * to {@code touched}.
     */
    public void scheduleReady(long writtenOffset, long durableOffset, List<CallbackDispatcher> touched) {
        for (CallbackQueue lane : lanes) {
            CallbackDispatcher dispatcher = lane.scheduleIfReady(writtenOffset, durableOffset);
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
        for (CallbackQueue lane : lanes) {
            lane.fail(why, writtenOffset, durableOffset);
        }
    }

    /** Removes all queues. Call {@link #scheduleReady} first, so that their callbacks still run. */
    public void clear() {
        lanes = new CallbackQueue[0];
    }
}
