// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The engines and directories that the partitions of a node have referred to since its start. While
 * all of them are present, a health check need not visit each partition. Thread-safe.
 */
public final class StorageReferences {
    private final Set<String> engines = ConcurrentHashMap.newKeySet();
    private final Set<String> directoryIds = ConcurrentHashMap.newKeySet();

    public void addEngine(String name) {
        engines.add(name);
    }

    public void addDirectory(String id) {
        directoryIds.add(id);
    }

    public boolean hasEngine(Predicate<String> condition) {
        return engines.stream().anyMatch(condition);
    }

    public boolean hasDirectory(Predicate<String> condition) {
        return directoryIds.stream().anyMatch(condition);
    }
}
