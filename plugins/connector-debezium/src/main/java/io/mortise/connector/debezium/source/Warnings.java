// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.debezium.mapping.OffsetText;
import io.mortise.connector.debezium.mapping.SourceSettings;
import io.mortise.spi.connector.Journal;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The reasons why a connector's topics may differ from its tables. They are numbered and kept in a
 * journal until the operator clears them with {@link SourceSettings#CLEARED}. Not thread-safe.
 */
final class Warnings {
    private final Journal journal;

    /** The number of each text that has not been cleared, oldest first. */
    private final Map<String, Long> active = new LinkedHashMap<>();

    /** The keys of all warnings, including those that were cleared. */
    private final Set<String> keys = new HashSet<>();

    private long lastNumber;
    private long lastCleared;
    private List<String> messages = List.of();

    /**
     * A reason with its remedy.
     *
     * @param key identifies the cause, so that a cleared warning does not return when the log or
     *     the catalog is read again; empty if the caller finds each cause only once
     */
    record Warning(String key, String text) {
        /** Describes a statement that has changed the rows of a table without logging them. */
        static Warning ofDdl(String key, Object table, String change) {
            return new Warning(
                    key,
                    "copies of %s may differ from it, because %s and the log has no rows for that; make the same change in the copies, or empty them and start the connector once with snapshot.mode=always"
                            .formatted(table, change));
        }
    }

    /** Reads the journal, and clears the warnings up to the number {@code cleared}. */
    Warnings(Journal journal, long cleared) {
        this.journal = journal;
        journal.read(entry -> apply(OffsetText.parse(new String(entry, UTF_8))));
        if (cleared > 0 && cleared != lastCleared) {
            store(Map.of("cleared", cleared));
        }
        describe();
    }

    /** Stores a warning durably. Returns false if its cause has been reported before. */
    boolean add(Warning warning) {
        if (!warning.key.isEmpty() && keys.contains(warning.key)) {
            return false;
        }
        store(Map.of("key", warning.key, "text", warning.text));
        describe();
        return true;
    }

    List<String> messages() {
        return messages;
    }

    private void store(Map<String, Object> entry) {
        journal.append(OffsetText.of(entry).getBytes(UTF_8));
        apply(entry);
    }

    private void apply(Map<String, Object> entry) {
        if (entry.get("cleared") instanceof Long cleared) {
            active.values().removeIf(number -> number <= cleared);
            lastCleared = cleared;
            // A setting that is too high must not cover later warnings.
            lastNumber = Math.max(lastNumber, cleared);
        } else if (entry.get("text") instanceof String text) {
            keys.add(String.valueOf(entry.get("key")));
            active.remove(text);
            active.put(text, ++lastNumber);
        }
    }

    private void describe() {
        messages =
                active.entrySet().stream()
                        .map(
                                it ->
                                        "%s. Then set %s=%d"
                                                .formatted(
                                                        it.getKey(),
                                                        SourceSettings.CLEARED,
                                                        it.getValue()))
                        .toList();
    }
}
