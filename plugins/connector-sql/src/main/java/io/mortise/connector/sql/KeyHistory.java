// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Evaluates {@code lag}, {@code latest} and {@code changed}. Each call has its own entry for each
 * key, so an edit of the query keeps the history of the calls that it does not change. The entries
 * of other calls stay until a row has been accepted, so that a faulty edit can be undone.
 */
final class KeyHistory {
    /** {@code changed} keeps only the hash of a longer value. */
    private static final int MAX_COMPARED_CHARACTERS = 32;

    private final List<HistoryCall> calls;
    private final KeyedEntries entries;

    /** The entries from which this attempt has discarded a value. Its later rows use them again. */
    private final Set<String> discarded = new HashSet<>();

    private long timeMillis;
    private Mode mode = Mode.STORED;
    private boolean usedLag;
    private boolean hasRow;
    private boolean removedUnused;

    /** The result of {@code lag} if it has an earlier value. */
    enum Mode {
        STORED,
        /** The row's own value. If the row fails even so, the earlier value is not to blame. */
        PROBE,
        /** Its default, as if there were no earlier value. */
        DISCARD
    }

    KeyHistory(List<HistoryCall> calls, KeyedEntries entries) {
        this.calls = calls;
        this.entries = entries;
    }

    /** Begins an attempt to process a record. */
    void begin(long recordMillis, Mode attempt) {
        timeMillis = recordMillis;
        mode = attempt;
        usedLag = false;
        hasRow = false;
        if (attempt == Mode.DISCARD) {
            discarded.clear();
        }
    }

    /** Ends the attempt that has processed a record. */
    void accept() {
        if (hasRow && !removedUnused) {
            entries.all().stream().filter(it -> !isUsed(it.stateKey())).forEach(entries::remove);
            removedUnused = true;
        }
    }

    private boolean isUsed(String stateKey) {
        return calls.stream()
                .anyMatch(it -> stateKey.startsWith(it.id(), StateKeys.HISTORY_PREFIX.length()));
    }

    boolean isProbing() {
        return mode == Mode.PROBE;
    }

    /** Returns true if {@code lag} has found an earlier value during this attempt. */
    boolean usedLag() {
        return usedLag;
    }

    /** Stores the result of every call in a row, and adds the row to the history. */
    void apply(InputRow row) {
        hasRow = true;
        for (HistoryCall call : calls) {
            String key = StateKeys.group(call.keys(), row);
            StateKeys.checkedSize(key, "the key or PARTITION BY");
            String stateKey = StateKeys.HISTORY_PREFIX + call.id() + key;
            KeyedEntries.Keyed entry = entries.get(stateKey);
            List<@Nullable Object> values =
                    entry == null || entries.isExpired(entry, timeMillis)
                            ? new ArrayList<>()
                            : new ArrayList<>(entry.values());
            row.setComputed(call.slot(), advance(call, row, stateKey, values));
            StateKeys.checkedSize(JsonWriter.text(values.getLast()), "lag or latest");
            entries.put(stateKey, timeMillis, values);
        }
    }

    void expire(long recordMillis) {
        entries.expire(recordMillis, _ -> {});
    }

    /** Adds the row's value to the earlier ones, and returns the result of the call. */
    private @Nullable Object advance(
            HistoryCall call, InputRow row, String stateKey, List<@Nullable Object> values) {
        Object current = call.argument().evaluate(row);
        boolean hasEarlier = values.size() == call.depth();
        Object earlier = hasEarlier ? values.removeFirst() : null;
        return switch (call.function()) {
            case LAG -> {
                values.add(current);
                usedLag |= hasEarlier;
                if ((mode == Mode.DISCARD && discarded.add(stateKey)) || !hasEarlier) {
                    yield call.fallback().evaluate(row);
                }
                yield isProbing() ? current : earlier;
            }
            case LATEST -> {
                values.add(current == null ? earlier : current);
                yield values.getLast();
            }
            case CHANGED -> {
                String text = JsonWriter.text(comparable(current));
                row.charge(text.length());
                String identity =
                        text.length() > MAX_COMPARED_CHARACTERS ? Bytes.digest(text) : text;
                values.add(identity);
                yield !identity.equals(earlier);
            }
        };
    }

    /**
     * Returns a value whose text depends neither on the notation of numbers nor on the order of
     * fields.
     */
    private static @Nullable Object comparable(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case List<?> array -> {
                List<@Nullable Object> elements = new ArrayList<>(array);
                elements.replaceAll(KeyHistory::comparable);
                yield elements;
            }
            case Map<?, ?> object -> {
                Map<String, @Nullable Object> sorted = new TreeMap<>();
                object.forEach((name, field) -> sorted.put((String) name, comparable(field)));
                yield sorted;
            }
            default -> Values.normalized(value);
        };
    }
}
