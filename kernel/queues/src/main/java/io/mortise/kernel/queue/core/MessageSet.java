// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.queue.offset.Offsets;

import java.util.HashMap;
import java.util.Map;

/** A set of a queue's messages, as a bitmap of offsets for each source. Not thread-safe. */
final class MessageSet {
    private final Map<MessageSource, Offsets> bySource = new HashMap<>();

    void add(MessageSource source, long offset) {
        bySource.computeIfAbsent(source, _ -> new Offsets()).add(offset);
    }

    boolean contains(MessageSource source, long offset) {
        Offsets offsets = bySource.get(source);
        return offsets != null && offsets.contains(offset);
    }

    /** Removes a message, and returns true if it was in the set. */
    boolean remove(MessageSource source, long offset) {
        Offsets offsets = bySource.get(source);
        if (offsets == null || !offsets.remove(offset)) {
            return false;
        }
        if (offsets.isEmpty()) {
            bySource.remove(source);
        }
        return true;
    }

    /** Removes the messages of a source, and returns their number. */
    long removeAll(MessageSource source) {
        Offsets offsets = bySource.remove(source);
        return offsets == null ? 0 : offsets.size();
    }

    /**
     * Follows a message that was copied to another offset, and returns true if it is in the set.
     */
    boolean move(MessageSource from, long offset, MessageSource to, long there) {
        boolean present = remove(from, offset);
        if (present) {
            add(to, there);
        }
        return present;
    }

    void clear() {
        bySource.clear();
    }
}
