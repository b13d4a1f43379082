// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Assigns the aggregates of a query to the slots of its stored groups, so that an edit can add,
 * remove or reorder aggregates while windows are open. An added one takes a new slot, and counts
 * from the next window on. The slot of a removed one stays empty until no window is open.
 */
final class AggregateLayout {
    private static final String UNUSED = "";

    private final QueryState state;
    private final List<Slot> slots = new ArrayList<>();

    /** The slot of each aggregate of the query. */
    private final int[] indexes;

    private final QueryState.TextEntry entry;
    private boolean stored;

    /** The hash of an aggregate, and the start of the first window that it has seen whole. */
    private record Slot(String id, long fromMillis) {}

    AggregateLayout(GroupQuery query, QueryState state, Map<String, String> entries) {
        this.state = state;
        List<String> ids = ids(query);
        String text = entries.get(StateKeys.LAYOUT);
        boolean continues = text != null && hasGroups(entries);
        if (text != null && continues) {
            slots(text).forEach(it -> slots.add(ids.contains(it.id()) ? it : new Slot(UNUSED, 0)));
        }
        this.indexes = new int[ids.size()];
        for (int i = 0; i < indexes.length; i++) {
            indexes[i] = slots.stream().map(Slot::id).toList().indexOf(ids.get(i));
            if (indexes[i] < 0) {
                indexes[i] = slots.size();
                slots.add(
                        new Slot(
                                ids.get(i),
                                continues ? lastStartMillis(entries) + 1 : Long.MIN_VALUE));
            }
        }
        List<Object> layout = new ArrayList<>(List.of(Bytes.digest(query.grouping())));
        slots.forEach(it -> layout.addAll(List.of(it.id(), it.fromMillis())));
        this.entry = new QueryState.TextEntry(StateKeys.LAYOUT, JsonWriter.text(layout));
        if (text != null || hasGroups(entries)) {
            store();
        }
    }

    static boolean hasGroups(Map<String, String> entries) {
        return entries.keySet().stream().anyMatch(StateKeys::isGroup);
    }

    /**
     * Returns true if an edited query can continue the stored groups. Replacing an aggregate may be
     * a typing error that would cost its values, and running totals never begin again, so both need
     * a reset.
     */
    static boolean canContinue(GroupQuery query, boolean windowed, Map<String, String> entries) {
        String text = entries.get(StateKeys.LAYOUT);
        if (text == null
                || !Bytes.digest(query.grouping()).equals(JsonReader.parseArray(text).getFirst())) {
            return false;
        }
        List<String> before =
                slots(text).stream().map(Slot::id).filter(it -> !it.equals(UNUSED)).toList();
        boolean adds = !before.containsAll(ids(query));
        boolean removes = !ids(query).containsAll(before);
        return windowed ? !(adds && removes) : !(adds || removes);
    }

    int slotCount() {
        return slots.size();
    }

    int slot(int aggregate) {
        return indexes[aggregate];
    }

    /** Returns true if an aggregate has received all rows of the window with a start. */
    boolean covers(int aggregate, long startMillis) {
        return startMillis >= slots.get(indexes[aggregate]).fromMillis();
    }

    /** Adds the layout to the state, as soon as all nodes can read it. */
    void store() {
        if (!stored && state.allowsExtendedFormat()) {
            state.replace(null, entry);
            stored = true;
        }
    }

    private static List<String> ids(GroupQuery query) {
        return query.aggregateTexts().stream().map(Bytes::digest).toList();
    }

    private static List<Slot> slots(String text) {
        List<?> layout = JsonReader.parseArray(text);
        List<Slot> parsed = new ArrayList<>();
        for (int i = 1; i < layout.size(); i += 2) {
            parsed.add(new Slot((String) layout.get(i), (Long) layout.get(i + 1)));
        }
        return parsed;
    }

    private static long lastStartMillis(Map<String, String> entries) {
        return entries.keySet().stream()
                .filter(StateKeys::isGroup)
                .mapToLong(StateKeys::startMillis)
                .max()
                .orElseThrow();
    }
}
