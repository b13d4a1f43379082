// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Limits the requests that a broker node has in flight, and divides that room among their
 * destinations. A destination may send while it has less in flight than the window has free. One
 * that does not answer therefore takes about half of what is free, and the others keep the rest.
 * Thread-safe.
 */
final class SharedWindow {
    private record Waiter(int cost, Runnable granted) {}

    private static final class Destination {
        final ArrayDeque<Waiter> waiting = new ArrayDeque<>(0);
        long used;

        /** Orders the waiting destinations that have the same use. */
        long turn;
    }

    private final int capacity;

    // Guarded by this.
    private final Map<Object, Destination> destinations = new HashMap<>();
    private final TreeSet<Destination> waiting =
            new TreeSet<>(
                    Comparator.<Destination>comparingLong(it -> it.used)
                            .thenComparingLong(it -> it.turn));
    private long used;
    private long turns;
    private boolean granting;

    SharedWindow(int capacity) {
        this.capacity = capacity;
    }

    /** Runs a task at once, or on the thread that makes room for one request. */
    void whenReserved(Object destination, Runnable granted) {
        if (reserve(destination, 1, granted)) {
            granted.run();
        }
    }

    /** Reserves room for a request. If it returns false, {@code granted} runs once that is done. */
    synchronized boolean reserve(Object destination, int size, Runnable granted) {
        Destination to = destinations.computeIfAbsent(destination, _ -> new Destination());
        if (to.waiting.isEmpty() && hasRoom(to)) {
            to.used += cost(size);
            used += cost(size);
            return true;
        }
        to.waiting.add(new Waiter(cost(size), granted));
        if (to.waiting.size() == 1) {
            enqueue(to);
        }
        return false;
    }

    void release(Object destination, int size) {
        if (subtract(destination, cost(size))) {
            for (Waiter next = grantNext(); next != null; next = grantNext()) {
                next.granted.run();
            }
        }
    }

    /** A single large request must not fill the window. */
    private int cost(int size) {
        return Math.min(size, capacity / 4);
    }

    private boolean hasRoom(Destination to) {
        return to.used < capacity - used;
    }

    private void enqueue(Destination to) {
        to.turn = ++turns;
        waiting.add(to);
    }

    /** Returns true if the caller must grant the waiters, which one thread does at a time. */
    private synchronized boolean subtract(Object destination, int cost) {
        Destination to = requireNonNull(destinations.get(destination));
        boolean waits = !to.waiting.isEmpty() && waiting.remove(to);
        to.used -= cost;
        used -= cost;
        if (waits) {
            waiting.add(to);
        } else if (to.used == 0) {
            destinations.remove(destination);
        }
        if (granting || waiting.isEmpty()) {
            return false;
        }
        granting = true;
        return true;
    }

    private synchronized @Nullable Waiter grantNext() {
        granting = !waiting.isEmpty() && hasRoom(waiting.getFirst());
        if (!granting) {
            return null;
        }
        Destination to = waiting.removeFirst();
        Waiter next = to.waiting.remove();
        to.used += next.cost;
        used += next.cost;
        if (!to.waiting.isEmpty()) {
            enqueue(to);
        }
        return next;
    }
}
