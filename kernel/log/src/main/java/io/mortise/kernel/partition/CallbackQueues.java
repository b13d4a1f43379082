// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.CallbackQueue.CallbackBatch;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition.AppendCallback;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The pending append callbacks of one partition, with one queue per executor. Guarded by the
 * partition's lock.
 */
final class CallbackQueues {
    private static final int FEW = 8;

    private final LogStatus log;
    private final CallbackDispatchers dispatchers;
    private CallbackQueue[] lanes = {};

    CallbackQueues(LogStatus log, CallbackDispatchers dispatchers) {
        this.log = log;
        this.dispatchers = dispatchers;
    }

    /**
     * Adds a callback. Returns the dispatcher that the caller must fire, or null if no callback of
     * that executor is ready yet.
     */
    @Nullable CallbackDispatcher await(
            Executor executor, long endOffset, AckLevel level, AppendCallback callback) {
        CallbackQueue lane = of(executor);
        lane.add(executor, endOffset, level, callback);
        if (!isReady(lane)) {
            return null;
        }
        lane.dispatcher.add(lane);
        return lane.dispatcher;
    }

    private boolean isReady(CallbackQueue lane) {
        return lane.ready(log.writtenOffset, log.highWatermark);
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
        var lane = new CallbackQueue(this, dispatchers.of(executor));
        lanes = Arrays.copyOf(lanes, lanes.length + 1);
        lanes[lanes.length - 1] = lane;
        return lane;
    }

    /**
     * Registers each queue that has callbacks ready with its dispatcher, and adds those dispatchers
     * to {@code touched}.
     */
    void touchReady(List<CallbackDispatcher> touched) {
        for (CallbackQueue lane : lanes) {
            if (isReady(lane)) {
                lane.dispatcher.add(lane);
                if (!touched.contains(lane.dispatcher)) {
                    touched.add(lane.dispatcher);
                }
            }
        }
    }

    /**
     * Fails the appends that have not reached their acknowledgement level, which makes all
     * callbacks ready.
     */
    void fail(Refusal why) {
        for (CallbackQueue lane : lanes) {
            lane.fail(why, log.writtenOffset, log.highWatermark);
        }
    }

    /** Removes all queues. Call {@link #touchReady} first, so that their callbacks still run. */
    void clear() {
        lanes = new CallbackQueue[0];
    }

    // The following methods are called on the executor and take the lock themselves.

    /** Moves the callbacks of {@code lane} that are ready into {@code batch}. */
    void drain(CallbackQueue lane, CallbackBatch batch) {
        log.lock.lock();
        try {
            lane.drain(batch, log.writtenOffset, log.highWatermark);
        } finally {
            log.lock.unlock();
        }
    }

    /** Registers {@code lane} with its dispatcher again if it has more callbacks ready. */
    void touch(CallbackQueue lane) {
        log.lock.lock();
        try {
            if (isReady(lane)) {
                lane.dispatcher.add(lane);
            }
        } finally {
            log.lock.unlock();
        }
    }
}
