// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.connector.sql.Aggregate.Partial;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tumbling and hopping windows.
 *
 * <p>Rows are aggregated by span, which is a range of consecutive windows, and closing a window
 * merges the spans that include it. A pane is the span of all windows that share one advance, so a
 * row changes one entry regardless of the overlap. Where panes are not possible, each window is a
 * span of its own. Both kinds can be open together, as they are after an upgrade.
 */
final class FixedWindows implements OpenWindows {
    private final WindowSpec spec;
    private final Aggregation aggregation;
    private final QueryState state;
    private final TreeMap<Span, Map<String, Group>> spans = new TreeMap<>();

    /** The starts of the first and the last window of a range. */
    private record Span(long first, long last) implements Comparable<Span> {
        @Override
        public int compareTo(Span other) {
            return first == other.first
                    ? Long.compare(last, other.last)
                    : Long.compare(first, other.first);
        }
    }

    private static final class Group extends QueryState.Entry {
        private final long lastStart;
        private final boolean pane;
        private final String key;
        private final List<Partial> partials;

        Group(Span span, String key, List<Partial> partials) {
            super(Aggregation.checkedSize(key, partials), Aggregation.nestedHeapBytes(partials));
            this.lastStart = span.last();
            this.pane = span.first() != span.last();
            this.key = key;
            this.partials = partials;
        }

        @Override
        String stateKey() {
            return (pane ? StateKeys.PANE_PREFIX : "") + lastStart + key;
        }

        @Override
        String stateValue() {
            return JsonWriter.text(Aggregation.encode(partials));
        }
    }

    FixedWindows(WindowSpec spec, Aggregation aggregation, QueryState state) {
        this.spec = spec;
        this.aggregation = aggregation;
        this.state = state;
    }

    @Override
    public void restore(String stateKey, List<?> stored) {
        long start = StateKeys.startMillis(stateKey);
        var span =
                new Span(
                        stateKey.startsWith(StateKeys.PANE_PREFIX) ? spec.firstStart(start) : start,
                        start);
        var group = new Group(span, StateKeys.group(stateKey), aggregation.decode(stored));
        spans.computeIfAbsent(span, _ -> new HashMap<>()).put(group.key, group);
        state.restore(group);
    }

    @Override
    public Outcome add(String key, long timeMillis, InputRow input, long watermarkMillis) {
        long first = spec.firstStart(timeMillis);
        long firstOpen = Math.max(first, spec.firstStart(watermarkMillis));
        if (firstOpen > timeMillis) {
            return Outcome.LATE;
        }
        List<Partial> row = aggregation.single(input, timeMillis);
        long last = spec.lastStart(timeMillis);
        // An advance that began in single windows stays there, so an upgrade adds no entries.
        if (spec.hasPanes() && !spans.containsKey(new Span(last, last))) {
            if (aggregation.mayBeIncomparable(row)) {
                requireFit(key, row, firstOpen, timeMillis);
            }
            addTo(new Span(first, last), key, row);
        } else {
            for (long start = firstOpen; start <= timeMillis; start = spec.nextStart(start)) {
                addTo(new Span(start, start), key, row);
            }
        }
        return firstOpen == first ? Outcome.COUNTED : Outcome.PARTLY_LATE;
    }

    /** Rejects a row that cannot be compared with the other panes of its windows. */
    private void requireFit(String key, List<Partial> row, long firstStart, long timeMillis) {
        spans.subMap(
                        new Span(spec.firstStart(firstStart), Long.MIN_VALUE),
                        new Span(timeMillis, Long.MAX_VALUE))
                .forEach(
                        (span, groups) -> {
                            Group other = groups.get(key);
                            if (other != null && span.last() >= firstStart) {
                                aggregation.requireFit(other.partials, row);
                            }
                        });
    }

    private void addTo(Span span, String key, List<Partial> row) {
        Group old = spans.getOrDefault(span, Map.of()).get(key);
        set(
                span,
                key,
                old == null
                        ? new Group(span, key, row)
                        : new Group(span, old.key, aggregation.add(old.partials, row)));
        state.onRollback(() -> set(span, key, old));
    }

    private void set(Span span, String key, @Nullable Group group) {
        Map<String, Group> groups = spans.computeIfAbsent(span, _ -> new HashMap<>());
        state.replace(group == null ? groups.remove(key) : groups.put(key, group), group);
        if (groups.isEmpty()) {
            spans.remove(span);
        }
    }

    @Override
    public boolean isEmpty() {
        return spans.isEmpty();
    }

    @Override
    public long nextEndMillis(long watermarkMillis) {
        return spec.end(nextStart(watermarkMillis));
    }

    private long nextStart(long watermarkMillis) {
        Span oldest = spans.firstKey();
        return Math.clamp(spec.firstStart(watermarkMillis), oldest.first(), oldest.last());
    }

    @Override
    public long closeNext(long watermarkMillis, GroupResults results) {
        long start = nextStart(watermarkMillis);
        long end = spec.end(start);
        Map<String, List<Group>> parts = new HashMap<>();
        Map<Span, Map<String, Group>> included = spans.headMap(new Span(start, Long.MAX_VALUE));
        included.forEach(
                (span, groups) -> {
                    for (Group group : groups.values()) {
                        parts.computeIfAbsent(group.key, _ -> new ArrayList<>(1)).add(group);
                        if (span.last() <= start) {
                            state.replace(group, null);
                        }
                    }
                });
        included.keySet().removeIf(span -> span.last() <= start);
        new TreeMap<>(parts).forEach((key, groups) -> close(start, end, key, groups, results));
        return end;
    }

    private void close(long start, long end, String key, List<Group> parts, GroupResults results) {
        List<Partial> merged = parts.getFirst().partials;
        aggregation.begin();
        try {
            for (Group part : parts.subList(1, parts.size())) {
                merged = aggregation.merge(merged, part.partials);
            }
        } catch (IllegalArgumentException overflow) {
            results.fail(
                    aggregation.result(start, end, key, merged),
                    String.valueOf(overflow.getMessage()));
            return;
        }
        aggregation.accept();
        results.close(aggregation.result(start, end, key, merged));
    }

    @Override
    public long newestMillis() {
        return spans.lastKey().last();
    }

    @Override
    public long reachMillis() {
        return spec.sizeMillis();
    }
}
