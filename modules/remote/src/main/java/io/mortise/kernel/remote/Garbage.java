// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects what the next sweep must look at, so that most sweeps need no listing. Thread-safe. */
final class Garbage {
    private static final int MAX_ENTRIES = 20_000;

    /** Keys that roots have dropped, and folders to list. */
    record Candidates(List<String> keys, List<String> prefixes) {}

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

    /** Empties this collection for a sweep. Call it before the claim under which that runs. */
    synchronized Candidates take() {
        var candidates = new Candidates(List.copyOf(keys), List.copyOf(prefixes));
        keys.clear();
        prefixes.clear();
        return candidates;
    }
}
