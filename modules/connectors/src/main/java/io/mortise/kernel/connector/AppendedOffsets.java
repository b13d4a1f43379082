// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.SourceTask.Place;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;

/** The offsets assigned to a source's batches. Offsets of single records are computed on demand. */
public final class AppendedOffsets {
    private final Map<Partition, List<Range>> batches = new HashMap<>();
    private final List<Range> ranges = new ArrayList<>();

    public record Range(long base, long end) {}

    /** Records the next batch of a partition; {@code endOffset} is exclusive. */
    public void add(Partition partition, long baseOffset, long endOffset) {
        var range = new Range(baseOffset, endOffset);
        batches.computeIfAbsent(partition, first -> new ArrayList<>()).add(range);
        ranges.add(range);
    }

    /** Returns the offsets of all batches, in the order of their appends. */
    public List<Range> ranges() {
        return ranges;
    }

    /**
     * Returns the partition and offset of each record, or null for a skipped record.
     *
     * @param partitions the partition of each record in append order, or null if it was skipped
     */
    List<@Nullable Place> places(List<@Nullable Partition> partitions) {
        Map<Partition, PrimitiveIterator.OfLong> next = new HashMap<>();
        List<@Nullable Place> places = new ArrayList<>(partitions.size());
        for (Partition partition : partitions) {
            places.add(
                    partition == null
                            ? null
                            : new Place(
                                    partition.index(),
                                    next.computeIfAbsent(partition, this::offsets).nextLong()));
        }
        return places;
    }

    /** Passes the partition and the number of records of each batch to {@code action}. */
    void forEachBatch(ObjLongConsumer<Partition> action) {
        batches.forEach(
                (partition, ofPartition) ->
                        ofPartition.forEach(it -> action.accept(partition, it.end() - it.base())));
    }

    private PrimitiveIterator.OfLong offsets(Partition partition) {
        return batches.getOrDefault(partition, List.of()).stream()
                .flatMapToLong(it -> LongStream.range(it.base(), it.end()))
                .iterator();
    }
}
