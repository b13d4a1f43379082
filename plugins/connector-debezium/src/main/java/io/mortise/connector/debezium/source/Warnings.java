// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.debezium.mapping.OffsetText;
import io.mortise.connector.debezium.mapping.SourceSettings;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.Journal;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The reasons why a connector's topics may differ from its tables. They are numbered and kept in a
 * journal until the operator clears them with {@link SourceSettings#CLEARED}. Only {@link #isKnown}
 * is thread-safe.
 */
final class Warnings {
    /** Begins the keys of losses. */
    private static final String LOSS = "loss ";

    private final Journal journal;

    /** The number of each text that has not been cleared, oldest first. */
    private final Map<String, Long> active = new LinkedHashMap<>();

    /** The keys of all warnings, including those that were cleared. */
    private final Set<String> keys = ConcurrentHashMap.newKeySet();

    /** The texts in {@link #active} that describe losses. */
    private final Set<String> losses = new LinkedHashSet<>();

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

    /**
     * Changes that are known to be missing or wrong. Unlike a warning, a loss stops the connector.
     *
     * @param places where it occurred in the database's log. The connector reads these places again
     *     after the loss is cleared, and then passes them
     */
    record Loss(String text, Set<String> places) {
        /** Describes a lasting cause, which stops the connector only once. */
        static Loss lasting(String text) {
            return new Loss(text, Set.of(""));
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

    /** Stores a loss durably, unless all its places have been reported before. */
    void add(Loss loss) {
        loss.places.forEach(place -> add(new Warning(lossKey(loss.text, place), loss.text)));
    }

    /** Returns true if a loss has been stored for this place. */
    boolean isKnown(String text, String place) {
        return keys.contains(lossKey(text, place));
    }

    private static String lossKey(String text, String place) {
        return LOSS + place + " " + text;
    }

    /** Returns the losses that have not been cleared. */
    List<InputGap> gaps() {
        return losses.stream()
                .map(
                        text ->
                                new InputGap(
                                        text,
                                        1,
                                        "Correct the copies, or copy the tables again with snapshot.mode=always, and set %s=%d to continue"
                                                .formatted(
                                                        SourceSettings.CLEARED, active.get(text))))
                .toList();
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
            losses.retainAll(active.keySet());
            lastCleared = cleared;
            // A setting that is too high must not cover later warnings.
            lastNumber = Math.max(lastNumber, cleared);
        } else if (entry.get("text") instanceof String text) {
            String key = String.valueOf(entry.get("key"));
            keys.add(key);
            if (key.startsWith(LOSS)) {
                losses.add(text);
            }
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
