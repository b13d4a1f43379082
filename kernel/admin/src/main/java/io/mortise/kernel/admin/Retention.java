// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.partition.LogDiscards;
import io.mortise.spi.broker.Partition;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The configs that decide how long a topic keeps its messages. */
final class Retention {
    private static final String POLICY = "cleanup.policy";
    private static final String MODE = "retention.mode";
    private static final String TIERED = "remote.storage.enable";
    private static final String AGE = "retention.ms";
    private static final String BYTES = "retention.bytes";
    private static final String RECORDS = "retention.records";
    private static final List<String> LIMITS = List.of(AGE, BYTES, RECORDS);
    private static final List<String> COMPACTION_DELAYS =
            List.of("min.compaction.lag.ms", "delete.retention.ms");

    /** From the mode that keeps the most to the one that keeps the least. */
    private static final List<String> MODES = List.of("limits", "auto", "acknowledged");

    private final Map<String, String> own;
    private final Map<String, String> defaults;

    /**
     * Creates the retention of a topic.
     *
     * @param own the topic's own configs, normalized
     */
    Retention(Map<String, String> own, Map<String, String> defaults) {
        this.own = own;
        this.defaults = defaults;
    }

    /** Returns the offset below which this retention can delete records now. Blocks. */
    long firstKept(Partition partition) {
        return cleans("delete")
                ? LogDiscards.firstWithin(partition, limit(AGE), limit(BYTES), limit(RECORDS))
                : partition.logStartOffset();
    }

    /** Describes each config by which this retention keeps less than an earlier one. */
    List<String> reductionsSince(Retention earlier) {
        List<String> keys = new ArrayList<>();
        if (Stream.of("delete", "compact").anyMatch(it -> cleans(it) && !earlier.cleans(it))) {
            keys.add(POLICY);
        }
        if (cleans("delete")) {
            // In the mode 'auto', any limit of the topic's own keeps acknowledged messages.
            boolean losesAllLimits =
                    value(MODE).equals("auto") && LIMITS.stream().noneMatch(own::containsKey);
            LIMITS.stream()
                    .filter(
                            it ->
                                    limit(it) < earlier.limit(it)
                                            || (losesAllLimits && earlier.own.containsKey(it)))
                    .forEach(keys::add);
        }
        if (cleans("compact")) {
            COMPACTION_DELAYS.stream()
                    .filter(it -> limit(it) < earlier.limit(it))
                    .forEach(keys::add);
        }
        if (MODES.indexOf(value(MODE)) > MODES.indexOf(earlier.value(MODE))) {
            keys.add(MODE);
        }
        if (earlier.value(TIERED).equals("true") && !value(TIERED).equals("true")) {
            keys.add(TIERED);
        }
        return keys.stream().map(it -> it + ": " + earlier.value(it) + " -> " + value(it)).toList();
    }

    private String value(String key) {
        return own.getOrDefault(key, defaults.getOrDefault(key, ""));
    }

    private boolean cleans(String policy) {
        return value(POLICY).contains(policy);
    }

    /** A negative value means that there is no limit. */
    private long limit(String key) {
        String text = value(key);
        return text.isEmpty() || text.startsWith("-") ? Long.MAX_VALUE : Long.parseLong(text);
    }
}
