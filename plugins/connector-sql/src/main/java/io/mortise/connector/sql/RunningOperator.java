// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import io.mortise.connector.sql.Aggregate.Partial;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Aggregates without windows. After each batch it emits the groups that changed, so the output is a
 * table with one row for each group. The entry of a group has its partials, followed by the key of
 * that row, or by null if it has none.
 */
final class RunningOperator implements Operator {
    private final GroupQuery query;
    private final QueryState state;
    private final Aggregation aggregation;
    private final KeyedEntries groups;
    private final GroupResults results;
    private final ResultWriter writer;
    private final Set<String> changed = new LinkedHashSet<>();

    /** The keys of all rows. Compaction would silently drop one of two groups that shared a key. */
    private final Set<String> outputKeys = new HashSet<>();

    RunningOperator(
            TaskContext context,
            Clock clock,
            GroupQuery query,
            QueryState state,
            Map<String, String> stored,
            ResultWriter writer) {
        this.query = query;
        this.state = state;
        this.writer = writer;
        this.aggregation = new Aggregation(context, query, state, stored);
        this.results = new GroupResults(context, query, writer);
        this.groups =
                new KeyedEntries(
                        state,
                        clock,
                        QuerySettings.ttlMillis(context.settings()),
                        stored,
                        StateKeys.RUNNING_PREFIX);
        for (KeyedEntries.Keyed group : groups.all()) {
            if (group.values().getLast() instanceof String key) {
                outputKeys.add(key);
            }
        }
    }

    @Override
    public Runnable prepare(SinkRecord record, long timestampMillis, RowReader rows) {
        aggregation.begin();
        rows.forEach(record, row -> add(row, timestampMillis));
        return changed.isEmpty() ? () -> {} : aggregation::accept;
    }

    private void add(InputRow row, long timeMillis) {
        String key = StateKeys.group(query.groups(), row);
        String stateKey = StateKeys.RUNNING_PREFIX + key;
        List<Partial> partials = aggregation.single(row, timeMillis);
        Object outputKey = null;
        KeyedEntries.Keyed group = groups.get(stateKey);
        if (group != null) {
            List<?> stored = group.values();
            if (!groups.isExpired(group, timeMillis)) {
                outputKey = stored.getLast();
                partials = aggregation.add(aggregation.decode(stored), partials);
            } else if (stored.getLast() instanceof String released) {
                outputKeys.remove(released);
                state.onRollback(() -> outputKeys.add(released));
            }
        }
        Aggregation.checkedSize(key, partials);
        groups.put(stateKey, timeMillis, encode(partials, outputKey));
        if (changed.add(stateKey)) {
            state.onRollback(() -> changed.remove(stateKey));
        }
    }

    @Override
    public void flush() {
        for (String stateKey : changed) {
            emit(requireNonNull(groups.get(stateKey)));
        }
        changed.clear();
    }

    /** A group that fails has no row, because its earlier one would be out of date. */
    private void emit(KeyedEntries.Keyed group) {
        List<?> stored = group.values();
        List<Partial> partials = aggregation.decode(stored);
        GroupRow row =
                aggregation.result(
                        0, group.timeMillis() + 1, StateKeys.group(group.stateKey()), partials);
        String oldKey = (String) stored.getLast();
        String newKey = null;
        try {
            newKey = emitResult(row, oldKey);
        } catch (IllegalArgumentException e) {
            results.fail(row, String.valueOf(e.getMessage()));
        }
        if (!Objects.equals(oldKey, newKey)) {
            if (oldKey != null) {
                writer.emit(results.tombstone(row, oldKey));
                outputKeys.remove(oldKey);
            }
            groups.rewrite(group, encode(partials, newKey));
        }
    }

    /** Returns the key of the emitted result, or null if HAVING drops the group. */
    private @Nullable String emitResult(GroupRow row, @Nullable String oldKey) {
        SourceRecord result = results.result(row);
        if (result == null) {
            return null;
        }
        String key = Texts.decode(result.key(), "the key");
        if (key == null || (!key.equals(oldKey) && outputKeys.contains(key))) {
            throw new IllegalArgumentException(
                    "its key is NULL or that of another group; set an "
                            + QuerySettings.OUTPUT_KEY
                            + " that differs for all groups");
        }
        StateKeys.checkedSize(key, QuerySettings.OUTPUT_KEY);
        writer.emit(result);
        outputKeys.add(key);
        return key;
    }

    /** The last result of an expired group stays in the output. */
    @Override
    public void expire(long timestampMillis) {
        flush(); // A full state may expire a group that has changed in this batch.
        groups.expire(
                timestampMillis, group -> outputKeys.remove((String) group.values().getLast()));
    }

    private static List<?> encode(List<Partial> partials, @Nullable Object outputKey) {
        List<@Nullable Object> values = Aggregation.encode(partials);
        values.add(outputKey);
        return values;
    }
}
