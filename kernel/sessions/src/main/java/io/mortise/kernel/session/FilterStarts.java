// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.broker.Subscription;
import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The start offsets of filters that were added while their session still had older records to read.
 * A session has one position per partition for all its filters, so without these offsets it would
 * receive messages from before a subscription. Synchronized by its owner.
 */
final class FilterStarts {
    private static final int MAX_REPLACED = 64;

    /** Written in place of the number of offsets, after the replaced filters. */
    private static final int REPLACED = -1;

    /**
     * A history is written as the start of a filter that consists of this mark, the time, a slash
     * and the real filter. No subscription has that text.
     */
    private static final String HISTORY_MARK = "\0";

    // Few sessions have any start, so the three collections are allocated on demand.
    private Map<String, Start> byFilter = Collections.emptyMap();

    private Map<String, History> histories = Collections.emptyMap();

    /**
     * The stored records that a replay from a time reads. Timestamps need not ascend, so each
     * record before {@code ends} is checked.
     */
    private record History(long fromMillis, Start ends) {
        boolean excludes(PartitionKey partition, RecordView record) {
            return record.timestampMillis() < fromMillis
                    && record.visibleAt() < ends.offsets.getOrDefault(partition, 0L);
        }
    }

    /**
     * Filters that were removed after newer ones were added. Their backlog is still delivered to a
     * newer filter that matches it.
     */
    private Set<String> replaced = Collections.emptySet();

    /**
     * The high watermarks at the time of one subscribe request, shared by its filters. Compared by
     * identity.
     */
    private static final class Start {
        final Map<PartitionKey, Long> offsets;

        /** The exact progress in the partitions that a replay has rewound. It is not stored. */
        final Map<PartitionKey, Progress> progress;

        Start(Map<PartitionKey, Long> offsets) {
            this(offsets, Map.of());
        }

        Start(Map<PartitionKey, Long> offsets, Map<PartitionKey, Progress> progress) {
            this.offsets = Map.copyOf(offsets);
            this.progress = Map.copyOf(progress);
        }

        Start advancedTo(Map<PartitionKey, Progress> reached) {
            Map<PartitionKey, Long> laterOffsets = new HashMap<>(offsets);
            Map<PartitionKey, Progress> laterProgress = new HashMap<>(progress);
            reached.forEach(
                    (partition, next) -> {
                        laterOffsets.merge(partition, next.position().offset(), Math::max);
                        laterProgress.merge(partition, next, Progress::max);
                    });
            return new Start(laterOffsets, laterProgress);
        }

        boolean isReachedBy(SavedPositions positions, PositionTable table) {
            for (var start : offsets.entrySet()) {
                LogPosition position = positions.in(start.getKey(), table);
                if (position != null && position.offset() < start.getValue()) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * The records of a partition that a filter has finished with.
     *
     * @param qos0Next the offset below which that also holds for QoS 0 messages after the position
     */
    record Progress(LogPosition position, long qos0Next) {
        Progress max(Progress other) {
            return new Progress(
                    position.compareTo(other.position) < 0 ? other.position : position,
                    Math.max(qos0Next, other.qos0Next));
        }

        boolean covers(RecordView record) {
            return record.position().compareTo(position) < 0
                    || (record.publishedQos() == 0 && record.visibleAt() < qos0Next);
        }
    }

    /** Returns the number of different starts, each of which has an offset for many partitions. */
    long distinctStarts() {
        return byFilter.values().stream().distinct().count();
    }

    /** Makes filters, and those that they replaced, begin no earlier than where they are now. */
    void advance(Collection<String> filters, Map<PartitionKey, Progress> reached) {
        allocate();
        Start none = new Start(Map.of());
        Map<Start, Start> advanced = new HashMap<>();
        Stream.concat(filters.stream(), replaced.stream())
                .forEach(
                        filter ->
                                byFilter.put(
                                        filter,
                                        advanced.computeIfAbsent(
                                                byFilter.getOrDefault(filter, none),
                                                start -> start.advancedTo(reached))));
    }

    boolean isEmpty() {
        return byFilter.isEmpty();
    }

    void add(Collection<String> filters, Map<PartitionKey, Long> offsets) {
        allocate();
        Start start = new Start(offsets);
        filters.forEach(filter -> byFilter.put(filter, start));
        filters.forEach(replaced::remove);
        filters.forEach(histories::remove);
    }

    /** Withholds the records before {@code ends} that are older than a time from a filter. */
    void limitHistory(String filter, long fromMillis, Map<PartitionKey, Long> ends) {
        if (fromMillis > 0 && !ends.isEmpty()) {
            allocate();
            histories.put(filter, new History(fromMillis, new Start(ends)));
        }
    }

    void addAll(FilterStarts others) {
        if (!others.isAllocated()) {
            return;
        }
        allocate();
        byFilter.putAll(others.byFilter);
        others.byFilter.keySet().forEach(replaced::remove);
        replaced.addAll(others.replaced);
        others.byFilter.keySet().forEach(histories::remove);
        histories.putAll(others.histories);
    }

    void remove(String filter) {
        boolean hasOthers = byFilter.size() > (byFilter.containsKey(filter) ? 1 : 0);
        if (hasOthers && replaced.size() < MAX_REPLACED) {
            replaced.add(filter);
        } else {
            byFilter.remove(filter);
            histories.remove(filter);
        }
    }

    void clear() {
        byFilter = Collections.emptyMap();
        histories = Collections.emptyMap();
        replaced = Collections.emptySet();
    }

    private boolean isAllocated() {
        return byFilter instanceof HashMap;
    }

    private void allocate() {
        if (!isAllocated()) {
            byFilter = HashMap.newHashMap(1);
            histories = new HashMap<>();
            replaced = new HashSet<>();
        }
    }

    /**
     * Returns false if the record is older than the subscription, and no replaced filter matched
     * it.
     */
    boolean includes(Subscription subscription, PartitionKey partition, RecordView record) {
        Start own = byFilter.get(subscription.filter().text());
        Progress progress = own == null ? null : own.progress.get(partition);
        if (progress != null && progress.covers(record)) {
            return false;
        }
        return hasBegun(subscription.filter().text(), partition, record)
                || replaced.stream()
                        .anyMatch(
                                filter ->
                                        hasBegun(filter, partition, record)
                                                && FilterText.matches(
                                                        filter, record.address().toString()));
    }

    private boolean hasBegun(String filter, PartitionKey partition, RecordView record) {
        History history = histories.get(filter);
        if (history != null && history.excludes(partition, record)) {
            return false;
        }
        return !byFilter.containsKey(filter) || record.visibleAt() >= offset(filter, partition);
    }

    /** Returns a filter's start in a partition, or 0 if it has none. */
    long offset(String filter, PartitionKey partition) {
        Start start = byFilter.get(filter);
        return start == null ? 0 : start.offsets.getOrDefault(partition, 0L);
    }

    /**
     * Returns true if a session that resumes at these positions needs none of the start offsets.
     */
    boolean areReachedBy(SavedPositions positions, PositionTable table) {
        return Stream.concat(
                        byFilter.values().stream(), histories.values().stream().map(History::ends))
                .distinct()
                .allMatch(start -> start.isReachedBy(positions, table));
    }

    /** Writes the start offsets, or nothing if there are none. They must be last in the buffer. */
    void write(ByteBuf out) {
        Map<Start, List<String>> byStart = new LinkedHashMap<>();
        byFilter.forEach(
                (filter, start) ->
                        byStart.computeIfAbsent(start, _ -> new ArrayList<>()).add(filter));
        histories.forEach(
                (filter, history) ->
                        byStart.put(
                                history.ends,
                                List.of(HISTORY_MARK + history.fromMillis + "/" + filter)));
        byStart.forEach(
                (start, filters) -> {
                    writeFilters(out, filters);
                    out.writeInt(start.offsets.size());
                    start.offsets.forEach(
                            (partition, offset) ->
                                    SessionFields.writePartition(out, partition).writeLong(offset));
                });
        if (!replaced.isEmpty()) {
            writeFilters(out, replaced);
            out.writeInt(REPLACED);
        }
    }

    private static void writeFilters(ByteBuf out, Collection<String> filters) {
        out.writeInt(filters.size());
        filters.forEach(filter -> SessionFields.writeText(out, filter));
    }

    /** Reads and adds the start offsets in the rest of a buffer. */
    void read(ByteBuf in) {
        while (in.isReadable()) {
            List<String> filters = new ArrayList<>();
            for (int i = in.readInt(); i > 0; i--) {
                filters.add(SessionFields.readText(in));
            }
            int count = in.readInt();
            if (count == REPLACED) {
                allocate();
                replaced.addAll(filters);
                return;
            }
            Map<PartitionKey, Long> offsets = new HashMap<>();
            for (int i = count; i > 0; i--) {
                offsets.put(SessionFields.readPartition(in), in.readLong());
            }
            if (filters.size() == 1 && filters.getFirst().startsWith(HISTORY_MARK)) {
                String[] parts = filters.getFirst().substring(1).split("/", 2);
                limitHistory(parts[1], Long.parseLong(parts[0]), offsets);
            } else {
                add(filters, offsets);
            }
        }
    }
}
