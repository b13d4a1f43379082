// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.timer.TimerWheel;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** The times at which stored sessions must be checked for a due will or expiry. Thread-safe. */
final class Deadlines {
    private final ReentrantLock lock = new ReentrantLock();
    private final TimerWheel<String> wheel;

    /**
     * Creates an empty set of deadlines.
     *
     * @param nowMillis the current wall-clock time
     */
    Deadlines(long nowMillis) {
        wheel = new TimerWheel<>(nowMillis);
    }

    void add(long atMillis, String key) {
        lock.lock();
        try {
            wheel.add(atMillis, key, 0);
        } finally {
            lock.unlock();
        }
    }

    /** Removes and returns the keys whose deadline has passed. */
    List<String> due(long nowMillis) {
        List<String> keys = new ArrayList<>();
        lock.lock();
        try {
            wheel.advance(nowMillis, (key, number) -> keys.add(key));
        } finally {
            lock.unlock();
        }
        return keys;
    }
}
