// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Output;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The open windows of a query and its watermark. A window is closed once the watermark has reached
 * its end.
 *
 * <p>The stored state has the entry {@code watermark}, and one entry for each group. Its key is the
 * window's start followed by the values of GROUP BY as a JSON array. Its value is a JSON array with
 * the two components of each {@link Aggregate.Partial}.
 */
final class WindowState {
    private static final String WATERMARK = "watermark";

    /** The limit on the values of GROUP BY together, and on the value of one aggregate, as JSON. */
    private static final int MAX_VALUE_BYTES = 1_024;

    /** The longest text of a long or a double, with a separator. */
    private static final int NUMBER_BYTES = 25;

    /** Leaves room for the watermark and the broker's own entries. */
    private static final int MAX_BYTES = Output.MAX_STATE_BYTES - 1_024;

    private final WindowSpec spec;
    private final List<Aggregate> aggregates;
    private final Output output;
    private final TreeMap<Long, Map<String, Group>> windows = new TreeMap<>();
    private final Set<Group> changed = new LinkedHashSet<>();
    private long watermarkMillis;
    private long savedWatermarkMillis;

    /** An upper bound on the size of the stored state. */
    private long bytes;

    private static final class Group {
        private final String stateKey;
        private List<Aggregate.Partial> partials = List.of();
        private int bytes;
        private boolean saved;

        Group(String stateKey) {
            this.stateKey = stateKey;
        }
    }

    /** The new state of one group, which has passed all checks. */
    record Update(long startMillis, String key, List<Aggregate.Partial> partials, int bytes) {}

    /** Loads the committed state. */
    WindowState(WindowSpec spec, List<Aggregate> aggregates, Output output) {
        this.spec = spec;
        this.aggregates = aggregates;
        this.output = output;
        output.state().forEach(this::load);
        savedWatermarkMillis = watermarkMillis;
    }

    /** Returns true if a stored state has more than the watermark. */
    static boolean hasOpenWindows(Map<String, String> stored) {
        return !stored.keySet().stream().allMatch(WATERMARK::equals);
    }

    private void load(String stateKey, String value) {
        if (stateKey.equals(WATERMARK)) {
            watermarkMillis = Long.parseLong(value);
            return;
        }
        List<?> stored = JsonReader.parseArray(value);
        List<Aggregate.Partial> partials = new ArrayList<>();
        for (int i = 0; i < stored.size(); i += 2) {
            partials.add(new Aggregate.Partial(stored.get(i), (Long) stored.get(i + 1)));
        }
        int split = stateKey.indexOf('[');
        put(update(
                                Long.parseLong(stateKey.substring(0, split)),
                                stateKey.substring(split),
                                partials))
                        .saved =
                true;
    }

    /** Returns true if a window that contains the time is closed. */
    boolean isLate(long timeMillis) {
        return spec.firstStart(timeMillis) + spec.sizeMillis() <= watermarkMillis;
    }

    /**
     * Computes a record's effect on each of its open windows, without changing anything.
     *
     * @param inputs the argument of each aggregate
     * @param place the record's {@link RecordPlace}
     * @param displaced receives the earlier values that the record {@link Aggregate#displaces}
     * @throws IllegalArgumentException if the record cannot be aggregated
     */
    List<Update> prepare(
            long timeMillis,
            List<?> groupValues,
            List<?> inputs,
            long place,
            List<Aggregate.Partial> displaced) {
        String key = JsonWriter.text(groupValues);
        List<Update> updates = new ArrayList<>(1);
        for (long start = spec.firstStart(Math.max(timeMillis, watermarkMillis));
                start <= timeMillis;
                start += spec.advanceMillis()) {
            Group group = windows.getOrDefault(start, Map.of()).get(key);
            List<Aggregate.Partial> partials = new ArrayList<>(inputs.size());
            for (int i = 0; i < inputs.size(); i++) {
                Aggregate.Partial partial =
                        group == null ? Aggregate.Partial.EMPTY : group.partials.get(i);
                Object input = inputs.get(i);
                if (input != null && aggregates.get(i).displaces(partial, input)) {
                    displaced.add(partial);
                }
                partials.add(
                        input == null
                                ? partial
                                : aggregates.get(i).add(partial, input, timeMillis, place));
            }
            updates.add(update(start, key, partials));
        }
        return updates;
    }

    /** Applies the result of {@link #prepare}. The caller must then {@link #enforceLimit}. */
    void apply(List<Update> updates) {
        for (Update update : updates) {
            changed.add(put(update));
        }
    }

    boolean isHalfFull() {
        return bytes > MAX_BYTES / 2;
    }

    /** Returns the start of the oldest open window, or 0 if there is none. */
    long firstStartMillis() {
        return windows.isEmpty() ? 0 : windows.firstKey();
    }

    /** Returns the start of the newest open window, or 0 if there is none. */
    long lastStartMillis() {
        return windows.isEmpty() ? 0 : windows.lastKey();
    }

    /**
     * While the state is too large, closes the oldest window if it has ended by a time.
     *
     * @throws IllegalStateException if the state remains too large
     */
    void enforceLimit(long timeMillis, Consumer<GroupRow> results) {
        while (bytes > MAX_BYTES && windows.firstKey() + spec.sizeMillis() <= timeMillis) {
            closeUntil(windows.firstKey() + spec.sizeMillis(), results);
        }
        if (bytes > MAX_BYTES) {
            throw new IllegalStateException(
                    "the open windows have "
                            + windows.values().stream().mapToInt(Map::size).sum()
                            + " groups, which exceed the limit of "
                            + (Output.MAX_STATE_BYTES >> 20)
                            + " MB of state; use fewer groups, aggregates or overlapping windows,"
                            + " or a shorter grace");
        }
    }

    /**
     * Advances the watermark to a time, unless it is later already, and closes the windows before
     * it.
     */
    void advance(long timeMillis, Consumer<GroupRow> results) {
        if (timeMillis > watermarkMillis) {
            closeUntil(timeMillis, results);
            watermarkMillis = timeMillis;
        }
    }

    /**
     * Closes the windows that have ended by a time. The watermark advances only to the end of the
     * last one.
     */
    void closeUntil(long timeMillis, Consumer<GroupRow> results) {
        while (!windows.isEmpty() && windows.firstKey() + spec.sizeMillis() <= timeMillis) {
            Map.Entry<Long, Map<String, Group>> window = windows.pollFirstEntry();
            watermarkMillis = window.getKey() + spec.sizeMillis();
            new TreeMap<>(window.getValue())
                    .forEach((key, group) -> results.accept(close(window.getKey(), key, group)));
        }
    }

    /** Passes the changes since the last call to the output. */
    void save() {
        for (Group group : changed) {
            List<@Nullable Object> stored = new ArrayList<>();
            for (Aggregate.Partial partial : group.partials) {
                stored.add(partial.value());
                stored.add(partial.number());
            }
            output.setState(group.stateKey, JsonWriter.text(stored));
            group.saved = true;
        }
        changed.clear();
        if (watermarkMillis != savedWatermarkMillis) {
            output.setState(WATERMARK, Long.toString(watermarkMillis));
            savedWatermarkMillis = watermarkMillis;
        }
    }

    private GroupRow close(long startMillis, String key, Group group) {
        bytes -= group.bytes;
        changed.remove(group);
        if (group.saved) {
            output.setState(group.stateKey, null);
        }
        List<@Nullable Object> results = new ArrayList<>();
        for (int i = 0; i < aggregates.size(); i++) {
            results.add(aggregates.get(i).result(group.partials.get(i)));
        }
        return new GroupRow(
                startMillis, startMillis + spec.sizeMillis(), JsonReader.parseArray(key), results);
    }

    private Group put(Update update) {
        Group group =
                windows.computeIfAbsent(update.startMillis(), _ -> new HashMap<>())
                        .computeIfAbsent(
                                update.key(), key -> new Group(update.startMillis() + key));
        bytes += update.bytes() - group.bytes;
        group.bytes = update.bytes();
        group.partials = update.partials();
        return group;
    }

    private static Update update(long startMillis, String key, List<Aggregate.Partial> partials) {
        int size = Output.STATE_ENTRY_BYTES + NUMBER_BYTES + checkedSize(key, "GROUP BY");
        for (Aggregate.Partial partial : partials) {
            size +=
                    NUMBER_BYTES
                            + switch (partial.value()) {
                                case null -> NUMBER_BYTES;
                                case Long _, Double _ -> NUMBER_BYTES;
                                case Object other ->
                                        Math.max(
                                                NUMBER_BYTES,
                                                checkedSize(
                                                        JsonWriter.text(other), "an aggregate"));
                            };
        }
        return new Update(startMillis, key, partials, size);
    }

    private static int checkedSize(String json, String subject) {
        int size = json.getBytes(UTF_8).length;
        if (size > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "the value of "
                            + subject
                            + " has "
                            + size
                            + " bytes; the limit is "
                            + MAX_VALUE_BYTES);
        }
        return size;
    }
}
