// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.spi.LogId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.storage.CorruptLogException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Tracks the damaged offset ranges that readers have found. Each range is logged once and is
 * reported for as long as it is part of the log. Readers that rebuild state from a log use this
 * class to skip a range. Thread-safe.
 */
public final class DamagedRanges {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedRanges.class);

    private final Metrics.Counter found;
    private final Map<LogId, ConcurrentMap<Long, DamagedRange>> ranges = new ConcurrentHashMap<>();

    private final Consumer<DamagedRange> listener;

    /**
     * Creates an empty registry.
     *
     * @param listener called whenever a read finds damage, before the read is refused
     */
    public DamagedRanges(Metrics metrics, Consumer<DamagedRange> listener) {
        this.listener = listener;
        found =
                metrics.counter(
                        "mortise_partition_damaged_ranges_total",
                        "Offset ranges that were found damaged and cannot be read");
    }

    /**
     * Records that a read at {@code offset} failed because of damage.
     *
     * @return the next readable offset, or -1 if the rest of the log cannot be read
     */
    public long found(LogId id, String label, long offset, CorruptLogException corrupt) {
        return add(id, label, offset, corrupt, listener);
    }

    /**
     * Records damage in the object store, which all replicas share, so that none of them is at
     * fault.
     */
    public void foundInStore(LogId id, String label, long offset, CorruptLogException corrupt) {
        add(id, label, offset, corrupt, _ -> {});
    }

    private long add(
            LogId id,
            String label,
            long offset,
            CorruptLogException corrupt,
            Consumer<DamagedRange> report) {
        long from = corrupt.offset() < 0 ? offset : Math.min(offset, corrupt.offset());
        long to = corrupt.nextOffset() > offset ? corrupt.nextOffset() : -1;
        var range = new DamagedRange(id, from, to, corrupt.file());
        report.accept(range);
        if (of(id).putIfAbsent(from, range) == null) {
            found.add(1);
            LOG.error(
                    "{}: {}; undamaged offsets remain readable. Check the disk, and restore the"
                        + " range from a backup or another copy, or advance the log start offset"
                        + " past it. Cause: {}",
                    label,
                    range,
                    corrupt.getMessage());
        }
        return to;
    }

    private ConcurrentMap<Long, DamagedRange> of(LogId id) {
        return ranges.computeIfAbsent(id, i -> new ConcurrentSkipListMap<>());
    }

    /**
     * Returns the offset after the damaged range that contains {@code offset}, or -1 if unknown.
     */
    public long after(LogId id, long offset) {
        for (DamagedRange range : of(id).values()) {
            if (range.from() <= offset && offset < range.to()) {
                return range.to();
            }
        }
        return -1;
    }

    /** Discards the ranges of a log that was deleted or replaced. */
    public void forget(LogId id) {
        ranges.remove(id);
    }

    /** Discards the ranges that end by {@code start} or begin at or after {@code end}. */
    public void keep(LogId id, long start, long end) {
        ConcurrentMap<Long, DamagedRange> known = ranges.get(id);
        if (known != null) {
            known.values().removeIf(it -> it.from() >= end || it.to() >= 0 && it.to() <= start);
        }
    }

    /** Returns the logs in which damage has been found. */
    public List<LogId> logs() {
        return List.copyOf(ranges.keySet());
    }

    /** Returns all known ranges, ordered by log and offset. */
    public List<DamagedRange> all() {
        var all = new TreeMap<String, List<DamagedRange>>();
        ranges.forEach((id, known) -> all.put(id.toString(), List.copyOf(known.values())));
        var list = new ArrayList<DamagedRange>();
        all.values().forEach(list::addAll);
        return list;
    }
}
