// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.store;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Interns values that many queues have in common. Thread-safe. */
final class SharedValues<T> {
    private final Map<T, T> known = new ConcurrentHashMap<>();

    T of(T value) {
        T first = known.putIfAbsent(value, value);
        return first == null ? value : first;
    }
}
