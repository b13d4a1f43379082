// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A client whose messages stay invisible for as long as it is connected, as those of a push
 * consumer of gRPC. Used on the loop of its connection, from which all its polls come.
 */
public final class Holder {
    private final Set<Lease> leases = new HashSet<>();

    /** What the last answer of each queue had, in case it was lost. */
    private final Map<PopQueue, Attempt> attempts = new HashMap<>();

    private record Attempt(String id, List<Lease> leases) {}

    /** How many messages it has. */
    public int size() {
        return leases.size();
    }

    /** The client is gone: what it has is visible again. */
    public void releaseAll() {
        attempts.clear();
        release(List.copyOf(leases));
    }

    /** A client that did not get an answer asks again with the same id. */
    void asks(PopQueue queue, String attemptId) {
        Attempt last = attempts.remove(queue);
        if (last != null && last.id.equals(attemptId)) {
            release(last.leases);
        }
    }

    void answered(PopQueue queue, String attemptId, List<Lease> given) {
        for (Lease lease : given) {
            lease.holder = this;
            leases.add(lease);
        }
        if (!attemptId.isEmpty()) {
            attempts.put(queue, new Attempt(attemptId, given));
        }
    }

    void drop(Lease lease) {
        leases.remove(lease);
        lease.holder = null;
    }

    private void release(List<Lease> some) {
        for (Lease lease : some) {
            if (leases.contains(lease)) {
                lease.taker.changeInvisibleTime(lease, 0);
            }
        }
    }
}
