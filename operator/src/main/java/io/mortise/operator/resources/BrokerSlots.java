// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the passes that use one broker at the same time. Each sends up to eight requests at once,
 * and a broker refuses more than 64. Thread-safe.
 */
final class BrokerSlots {
    static final int MAX_PASSES = 4;

    private final Map<String, Integer> running = new HashMap<>();

    /** Takes a slot, or returns false if the broker has none free. */
    synchronized boolean tryAcquire(String broker) {
        if (running.getOrDefault(broker, 0) == MAX_PASSES) {
            return false;
        }
        running.merge(broker, 1, Integer::sum);
        return true;
    }

    synchronized void release(String broker) {
        running.computeIfPresent(broker, (_, count) -> count == 1 ? null : count - 1);
    }
}
