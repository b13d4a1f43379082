// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.core.QueueState;

/**
 * Decides when a message's time to live starts: when its queue can first deliver it, so that a slow
 * flush, an open transaction or a producer's clock does not shorten it.
 *
 * <p>A start that differs from the record's own time takes memory, so a delay of up to a hundredth
 * of the time to live is ignored. Starts never decrease within a queue, so messages with the same
 * time to live expire in order.
 */
final class TimeToLive {
    /** The time to live of a message that never expires. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final int IGNORED_FRACTION = 100;

    /**
     * The bounds of the time for which a message stays if a consumer wants it. After a slow flush,
     * all messages arrive at once, and the consumer's connection needs a while for them.
     */
    private static final long MIN_DISPATCH_MILLIS = 100;

    private static final long MAX_DISPATCH_MILLIS = 10_000;

    /** Between these bounds, the time is this multiple of the message's delay. */
    private static final int DELAY_FACTOR = 5;

    private TimeToLive() {}

    /** Returns the shorter of the queue's time to live and a message's own. */
    static long shorter(QueueState queue, long ownMillis) {
        long ttl = queue.options().messageTtlMillis();
        return ttl < 0 ? ownMillis : Math.min(ttl, ownMillis);
    }

    /**
     * Returns true if the queue sees a record for the first time and counts its age from now. A
     * record from before the broker's start may have been waiting already. MQTT's shared
     * subscriptions count from the publish, as [MQTT-3.3.2-5] requires.
     */
    static boolean startsOnArrival(QueueState queue, RecordView record, boolean live) {
        return queue.retains()
                ? live || record.timestampMillis() >= queue.executor().startMillis()
                : live && queue.overTopic();
    }

    /** Returns the start that leaves a message enough time to reach a consumer that wants it. */
    static long dispatchStart(long recordMillis, long ttlMillis, long now) {
        long delay = Math.clamp(now - recordMillis, 0, MAX_DISPATCH_MILLIS);
        long dispatch = Math.clamp(DELAY_FACTOR * delay, MIN_DISPATCH_MILLIS, MAX_DISPATCH_MILLIS);
        return now + Math.max(0, dispatch - ttlMillis);
    }

    /**
     * Returns the start of the time to live of a message that has become deliverable now.
     *
     * @param recordMillis the later of the message's timestamp and its due time
     * @param awaitsDispatch true if a consumer wants the message but cannot get it at once
     */
    static long start(
            QueueState queue, long recordMillis, long ttlMillis, long now, boolean awaitsDispatch) {
        // The bound keeps a wall clock that was set back from prolonging every later message.
        long previous = Math.min(queue.limits().latestStartMillis(), now + MAX_DISPATCH_MILLIS);
        long start = Math.max(recordMillis, previous);
        long earliest = awaitsDispatch ? dispatchStart(recordMillis, ttlMillis, now) : now;
        if (earliest - start > ttlMillis / IGNORED_FRACTION) {
            start = earliest;
            queue.limits().setLatestStartMillis(start);
        }
        return start;
    }
}
