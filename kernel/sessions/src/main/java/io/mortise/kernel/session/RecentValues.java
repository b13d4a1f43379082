// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Replaces an immutable value by an equal one that was seen recently, so that many sessions share
 * one object. It has a fixed size, and a collision only costs that sharing. Thread-safe.
 */
final class RecentValues<T> {
    /** A value with a longer text should not be shared, because it outlives its sessions here. */
    static final int MAX_TEXT_CHARS = 256;

    private static final int SLOTS = 1024;

    private final AtomicReferenceArray<@Nullable T> slots = new AtomicReferenceArray<>(SLOTS);

    T share(T value) {
        int slot = Math.floorMod(value.hashCode(), SLOTS);
        T known = slots.getAcquire(slot);
        if (known != null && known.equals(value)) {
            return known;
        }
        slots.setRelease(slot, value);
        return value;
    }
}
