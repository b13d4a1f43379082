// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects what the next sweep must look at, so that most sweeps need no listing. Thread-safe. */
final class Garbage {
    private static final int MAX_ENTRIES = 20_000;

    private final Set<String> keys = new LinkedHashSet<>();
    private final Set<String> prefixes = new LinkedHashSet<>();

    /** Adds keys that a committed root has dropped. */
    synchronized void addKeys(List<String> dropped) {
        if (keys.size() + dropped.size() > MAX_ENTRIES) {
            addPrefix(StoreKeys.LOGS);
        }
        if (!prefixes.contains(StoreKeys.LOGS)) {
            keys.addAll(dropped);
        }
    }

    /** Adds a folder that may have orphans. */
    synchronized void addPrefix(String prefix) {
        prefixes.add(prefix);
        if (prefixes.contains(StoreKeys.LOGS) || prefixes.size() > MAX_ENTRIES) {
            keys.clear();
            prefixes.clear();
            prefixes.add(StoreKeys.LOGS);
        }
    }

    synchronized boolean isEmpty() {
        return keys.isEmpty() && prefixes.isEmpty();
    }

    /** Empties this collection into a sweep. Call it before the claim under which that runs. */
    synchronized Sweep take(RemoteAccess access) {
        var sweep = new Sweep(access, List.copyOf(keys), List.copyOf(prefixes));
        keys.clear();
        prefixes.clear();
        return sweep;
    }
}
