// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The changes that make the configs of a linked topic those of its source.
 *
 * @param applied the changes to make
 * @param withheld the changes that could delete records, and that the user has not allowed
 */
record LinkConfigs(Map<String, String> applied, Map<String, String> withheld) {
    /** The configs by which retention deletes records, unless they are -1. */
    static final Set<String> LIMITS_OF_RETENTION =
            Set.of("retention.ms", "retention.bytes", "retention.records");

    private static final String POLICY = "cleanup.policy";

    /** The limits below which a topic keeps fewer records. As an unsigned number, -1 is highest. */
    private static final Set<String> LIMITS =
            Set.of(
                    "retention.ms",
                    "retention.bytes",
                    "retention.records",
                    "delete.retention.ms",
                    "min.compaction.lag.ms");

    /**
     * Compares a topic's configs with those of its source.
     *
     * @param local returns the effective value of a config
     * @param remote normalized values
     */
    static LinkConfigs between(
            Function<String, String> local, Map<String, String> remote, boolean mayDelete) {
        var changes = new LinkConfigs(new TreeMap<>(), new TreeMap<>());
        remote.forEach(
                (key, value) -> {
                    String present = local.apply(key);
                    if (!present.equals(value)) {
                        boolean allowed = mayDelete || !keepsLess(key, present, value);
                        (allowed ? changes.applied : changes.withheld).put(key, value);
                    }
                });
        return changes;
    }

    private static boolean keepsLess(String key, String before, String after) {
        if (key.equals(POLICY)) {
            return Stream.of("delete", "compact")
                    .anyMatch(it -> after.contains(it) && !before.contains(it));
        }
        return LIMITS.contains(key)
                && Long.compareUnsigned(Long.parseLong(after), Long.parseLong(before)) < 0;
    }
}
