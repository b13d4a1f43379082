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

import java.util.HashMap;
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

    /** Those of {@link #changed} that are new, or have begun again after they expired. */
    private final Set<String> begun = new HashSet<>();

    /**
     * The state key of each row's group, by the row's key. Compaction would silently drop one of
     * two groups that shared a key.
     */
    private final Map<String, String> owners = new HashMap<>();

    private final ForgottenRows forgotten;

    RunningOperator(
            TaskContext context,
            Clock clock,
            GroupQuery query,
            QueryState state,
            Map<String, String> stored,
            ResultWriter writer,
            ForgottenRows forgotten) {
        this.forgotten = forgotten;
        this.query = query;
        this.state = state;
        this.writer = writer;
        this.aggregation = new Aggregation(context, query, state, stored);
        this.results = new GroupResults(context, query, writer, List::of);
        this.groups =
                new KeyedEntries(
                        state,
                        clock,
                        QuerySettings.ttlMillis(context.settings()),
                        stored,
                        StateKeys.RUNNING_PREFIX);
        for (KeyedEntries.Keyed group : groups.all()) {
            if (group.values().getLast() instanceof String key) {
                owners.put(key, group.stateKey());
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
        if (group != null && !groups.isExpired(group, timeMillis)) {
            List<?> stored = group.values();
            outputKey = stored.getLast();
            partials = aggregation.add(aggregation.decode(stored), partials);
        } else {
            if (group != null) {
                state.onRollback(forget(group));
            }
            if (begun.add(stateKey)) {
                state.onRollback(() -> begun.remove(stateKey));
            }
        }
        Aggregation.checkedSize(key, partials);
        groups.put(stateKey, timeMillis, encode(partials, outputKey));
        if (changed.add(stateKey)) {
            state.onRollback(() -> changed.remove(stateKey));
        }
    }

    /** Releases the row of an expired group, and returns the step that undoes this. */
    private Runnable forget(KeyedEntries.Keyed group) {
        if (!(group.values().getLast() instanceof String key)) {
            return () -> {};
        }
        owners.remove(key);
        Runnable undo = forgotten.add(key);
        return () -> {
            undo.run();
            owners.put(key, group.stateKey());
        };
    }

    @Override
    public void flush() {
        for (String stateKey : changed) {
            emit(requireNonNull(groups.get(stateKey)));
        }
        changed.clear();
        begun.clear();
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
            newKey = emitResult(row, group.stateKey());
        } catch (IllegalArgumentException e) {
            results.fail(row, String.valueOf(e.getMessage()));
        }
        if (newKey == null && begun.contains(group.stateKey())) {
            deleteForgottenRow(row);
        }
        if (!Objects.equals(oldKey, newKey)) {
            if (oldKey != null) {
                writer.emit(results.tombstone(row, oldKey));
                owners.remove(oldKey);
            }
            groups.rewrite(group, encode(partials, newKey));
        }
    }

    /** Deletes the row that a group without a result may have left before it expired. */
    private void deleteForgottenRow(GroupRow row) {
        String key;
        try {
            key = Texts.decode(results.key(row), "the key");
        } catch (IllegalArgumentException noKey) {
            return; // HAVING may exist to exclude the groups whose key cannot be computed.
        }
        if (key != null && !owners.containsKey(key) && forgotten.mayContain(key)) {
            writer.emit(results.tombstone(row, key));
        }
    }

    /** Returns the key of the emitted result, or null if HAVING drops the group. */
    private @Nullable String emitResult(GroupRow row, String stateKey) {
        SourceRecord result = results.result(row);
        if (result == null) {
            return null;
        }
        String key = Texts.decode(result.key(), "the key");
        String owner = key == null ? null : owners.get(key);
        if (key == null || (owner != null && !owner.equals(stateKey))) {
            throw new IllegalArgumentException(
                    (owner == null
                                    ? "its key is NULL"
                                    : "its key '"
                                            + key
                                            + "' is that of another group, "
                                            + StateKeys.group(owner))
                            + "; set an "
                            + QuerySettings.OUTPUT_KEY
                            + " that differs for all groups");
        }
        StateKeys.checkedSize(key, QuerySettings.OUTPUT_KEY);
        writer.emit(result);
        owners.put(key, stateKey);
        return key;
    }

    /** The last result of an expired group stays in the output. */
    @Override
    public void expire(long timestampMillis) {
        flush(); // A full state may expire a group that has changed in this batch.
        groups.expire(timestampMillis, this::forget);
    }

    private static List<?> encode(List<Partial> partials, @Nullable Object outputKey) {
        List<@Nullable Object> values = Aggregation.encode(partials);
        values.add(outputKey);
        return values;
    }
}
