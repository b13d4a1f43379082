// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Renews the leases of a gRPC push consumer for as long as it is connected. Used on the loop of its
 * connection, except for {@link #drop}.
 */
public final class LeaseRenewer {
    /**
     * The duration of each lease renewal, which is also the time that a client has to settle a
     * message after a broker restart.
     */
    static final long LEASE_MILLIS = TimeUnit.SECONDS.toMillis(60);

    /** Renewals stop after this time, as with RocketMQ's {@code renewMaxTimeMillis}. */
    static final long MAX_HELD_MILLIS = TimeUnit.HOURS.toMillis(3);

    /** A message whose lease a holder renews. */
    record Held(LeaseRenewer holder, PopQueue queue, Receipt receipt) {}

    private record Attempt(String id, List<Held> messages) {}

    private final Set<Held> messages = ConcurrentHashMap.newKeySet();

    /** The last response from each queue, kept in case the client did not receive it. */
    private final Map<PopQueue, Attempt> attempts = new HashMap<>();

    private boolean released;

    /** Returns the number of messages that the client has not settled. */
    public int size() {
        return messages.size();
    }

    /** Renews the leases. Must be called several times within {@link #LEASE_MILLIS}. */
    public void renewAll() {
        messages.forEach(held -> held.queue.renew(held));
    }

    /** Makes the messages visible again after the client has left. */
    public void releaseAll() {
        released = true;
        attempts.clear();
        messages.forEach(held -> held.queue.release(held, true));
    }

    boolean released() {
        return released;
    }

    /**
     * Releases the messages of the last response if the client repeats its attempt id, which means
     * that the response was lost. As in RocketMQ, this does not count as a delivery attempt in a
     * FIFO group.
     */
    void asks(PopQueue queue, String attemptId) {
        Attempt last = attempts.remove(queue);
        if (last != null && last.id.equals(attemptId)) {
            last.messages.forEach(held -> queue.release(held, !queue.ordered()));
        }
    }

    void answered(PopQueue queue, String attemptId, List<Popped> answer) {
        List<Held> given = answer.stream().map(it -> new Held(this, queue, it.receipt())).toList();
        messages.addAll(given);
        given.forEach(queue::hold);
        if (!attemptId.isEmpty()) {
            attempts.put(queue, new Attempt(attemptId, given));
        }
    }

    /** Stops renewing a lease. Thread-safe. */
    void drop(Held held) {
        messages.remove(held);
    }
}
