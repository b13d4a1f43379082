// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Assigns the aggregates of a query to the slots of its stored groups, so that an edit can add,
 * remove or reorder aggregates while windows are open. An added one takes a new slot, which the
 * groups that exist by then lack. The slot of a removed one stays empty until the query starts
 * without groups.
 */
final class AggregateLayout {
    private static final String UNUSED = "";

    private final QueryState state;

    /** The hash of the aggregate in each slot. */
    private final List<String> slots = new ArrayList<>();

    /** The slot of each aggregate of the query. */
    private final int[] indexes;

    private final QueryState.TextEntry entry;
    private boolean stored;

    AggregateLayout(GroupQuery query, QueryState state, Map<String, String> entries) {
        this.state = state;
        List<String> ids = ids(query);
        String text = entries.get(StateKeys.LAYOUT);
        if (text != null && hasGroups(entries)) {
            slots(text).forEach(it -> slots.add(ids.contains(it) ? it : UNUSED));
        }
        this.indexes = new int[ids.size()];
        for (int i = 0; i < indexes.length; i++) {
            indexes[i] = slots.indexOf(ids.get(i));
            if (indexes[i] < 0) {
                indexes[i] = slots.size();
                slots.add(ids.get(i));
            }
        }
        List<Object> layout = new ArrayList<>(List.of(Bytes.digest(query.grouping())));
        layout.addAll(slots);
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
        List<String> before = slots(text).stream().filter(it -> !it.equals(UNUSED)).toList();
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

    /** Adds the layout to the state, unless it is there. */
    void store() {
        if (!stored) {
            state.replace(null, entry);
            stored = true;
        }
    }

    private static List<String> ids(GroupQuery query) {
        return query.aggregateTexts().stream().map(Bytes::digest).toList();
    }

    private static List<String> slots(String text) {
        return JsonReader.parseArray(text).stream().skip(1).map(String.class::cast).toList();
    }
}
