// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Grants exclusive ownership of each session to one connection or job at a time. Other claims wait
 * in order. Thread-safe.
 */
final class SessionOwnership {
    /** A request for exclusive ownership of a session. The owner ends it with {@link #release}. */
    interface Claim {
        /** Called when the claim has become the owner. */
        void granted();

        /**
         * Called when another claim is waiting. A connection must release the session; a job may
         * ignore the call.
         */
        void wanted();
    }

    private static final class Slot {
        /** Null unless a claim waits. */
        @Nullable ArrayDeque<Claim> waiting;

        @Nullable Claim holder;
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Map<String, Slot> slots = new HashMap<>();
    private int waiters;

    /** Grants {@code claim} immediately, or after all earlier claims have been released. */
    void claim(String key, Claim claim) {
        Claim holder;
        lock.lock();
        try {
            Slot slot = slots.computeIfAbsent(key, k -> new Slot());
            holder = slot.holder;
            if (holder == null) {
                slot.holder = claim;
            } else {
                slot.waiting = slot.waiting == null ? new ArrayDeque<>(1) : slot.waiting;
                slot.waiting.add(claim);
                waiters++;
            }
        } finally {
            lock.unlock();
        }
        if (holder == null) {
            claim.granted();
        } else {
            holder.wanted();
        }
    }

    /**
     * Claims a session only if it has no owner.
     *
     * @return true if the claim is now the owner; {@link Claim#granted} is not called
     */
    boolean claimIdle(String key, Claim claim) {
        lock.lock();
        try {
            Slot slot = slots.computeIfAbsent(key, k -> new Slot());
            if (slot.holder != null) {
                return false;
            }
            slot.holder = claim;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Transfers ownership from {@code holder} to {@code next}, ahead of all waiting claims.
     *
     * @return true if {@code next} is now the owner; {@link Claim#granted} is not called
     */
    boolean pass(String key, Claim holder, Claim next) {
        lock.lock();
        try {
            Slot slot = slots.get(key);
            boolean held = slot != null && holder.equals(slot.holder);
            if (held) {
                slot.holder = next;
            }
            return held;
        } finally {
            lock.unlock();
        }
    }

    /** Releases a session and grants it to the next waiting claim. */
    void release(String key, Claim claim) {
        Claim next;
        boolean more;
        lock.lock();
        try {
            Slot slot = slots.get(key);
            if (slot == null || !claim.equals(slot.holder)) {
                return;
            }
            next = slot.waiting == null ? null : slot.waiting.poll();
            waiters -= next == null ? 0 : 1;
            slot.holder = next;
            more = slot.waiting != null && !slot.waiting.isEmpty();
            slot.waiting = more ? slot.waiting : null;
            if (next == null) {
                slots.remove(key);
            }
        } finally {
            lock.unlock();
        }
        if (next != null) {
            next.granted();
            if (more) {
                next.wanted();
            }
        }
    }

    /**
     * Notifies owners with waiting claims again, because their event loops may have terminated
     * since the last notification.
     */
    void remind() {
        List<Claim> wanted = new ArrayList<>();
        lock.lock();
        try {
            if (waiters > 0) {
                for (Slot slot : slots.values()) {
                    if (slot.holder != null && slot.waiting != null) {
                        wanted.add(slot.holder);
                    }
                }
            }
        } finally {
            lock.unlock();
        }
        wanted.forEach(Claim::wanted);
    }

    /** Returns the current owner of a session, or null. */
    @Nullable Claim holder(String key) {
        lock.lock();
        try {
            Slot slot = slots.get(key);
            return slot == null ? null : slot.holder;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the current owners of all sessions. */
    List<Claim> holders() {
        lock.lock();
        try {
            List<Claim> holders = new ArrayList<>();
            for (Slot slot : slots.values()) {
                if (slot.holder != null) {
                    holders.add(slot.holder);
                }
            }
            return holders;
        } finally {
            lock.unlock();
        }
    }
}
