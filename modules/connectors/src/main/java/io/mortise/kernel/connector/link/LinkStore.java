// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.TaskGroup;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** The stored positions of a link, as their writer sees them. Not thread-safe. */
final class LinkStore {
    private final TaskGroup group;
    private final long epoch;
    private final Map<String, String> stored;

    /** Reads the positions. After a failed write, create a new store to learn its outcome. */
    LinkStore(TaskGroup group, long epoch) throws InterruptedException {
        this.group = group;
        this.epoch = epoch;
        this.stored = new HashMap<>(group.backend().readSettled(epoch));
    }

    /** Returns a view of the positions, which includes this store's changes. */
    Map<String, String> all() {
        return Collections.unmodifiableMap(stored);
    }

    /** Stores changes atomically and durably. A null value removes its key. */
    void write(Map<String, ? extends @Nullable String> changes) throws InterruptedException {
        if (!changes.isEmpty()) {
            TaskGroup.await(group.backend().write(group.definition().name(), epoch, changes));
            changes.forEach((key, value) -> stored.compute(key, (_, _) -> value));
        }
    }
}
