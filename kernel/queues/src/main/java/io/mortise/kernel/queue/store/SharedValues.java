// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.store;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Interns values that many queues have in common. A passive node decodes the values of all queues
 * that ever exist, so the table starts anew when it is full. Thread-safe.
 */
final class SharedValues<T> {
    private final Map<T, T> known = new ConcurrentHashMap<>();
    private final int capacity;

    SharedValues(int capacity) {
        this.capacity = capacity;
    }

    T of(T value) {
        if (known.size() > capacity) {
            known.clear();
        }
        T first = known.putIfAbsent(value, value);
        return first == null ? value : first;
    }
}
