// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.record.PackId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * The records that one cycle gives up, or would give up, at the request of an operator.
 * Thread-safe.
 */
public final class LostRecords {
    private static final Logger LOG = LoggerFactory.getLogger(LostRecords.class);
    private static final int MAX_LISTED = 1_000;

    /** The offsets from one up to another (exclusive). */
    record Range(long from, long to) {}

    private final List<String> listed = new ArrayList<>();

    /** The ranges of one log that are not listed. */
    private record Rest(long records, long from, long to) {
        Rest plus(Rest later) {
            return new Rest(records + later.records, from, later.to);
        }
    }

    private final Map<String, Rest> unlisted = new TreeMap<>();
    private final Predicate<PackId> packs;
    private long records;

    /** Gives up the lost packs of every place. */
    public LostRecords() {
        this(_ -> true);
    }

    private LostRecords(Predicate<PackId> packs) {
        this.packs = packs;
    }

    /** Gives up the lost packs of the {@linkplain PackId#place places} that pass a test. */
    public static LostRecords ofPlaces(IntPredicate places) {
        return new LostRecords(pack -> places.test(pack.place()));
    }

    /** Gives up only the packs that a preview has found. */
    public static LostRecords shownBy(LossPreview.Findings preview) {
        return new LostRecords(preview.packs()::contains);
    }

    boolean covers(PackId pack) {
        return packs.test(pack);
    }

    /** Notes ascending ranges whose loss is committed. */
    void add(String log, List<Range> ranges) {
        add(
                log,
                ranges,
                text -> LOG.warn("Gave up the records of a lost pack, as requested: {}", text));
    }

    /** Notes ascending ranges, and describes each to a listener. */
    synchronized void add(String log, List<Range> ranges, Consumer<String> listener) {
        List<Range> merged = new ArrayList<>();
        for (Range range : ranges) {
            boolean adjacent = !merged.isEmpty() && merged.getLast().to == range.from;
            merged.add(adjacent ? new Range(merged.removeLast().from, range.to) : range);
        }
        for (Range range : merged) {
            String text = "%s: offsets %d to %d".formatted(log, range.from, range.to - 1);
            listener.accept(text);
            records += range.to - range.from;
            if (listed.size() < MAX_LISTED) {
                listed.add(text);
            } else {
                unlisted.merge(
                        log, new Rest(range.to - range.from, range.from, range.to), Rest::plus);
            }
        }
    }

    public synchronized long count() {
        return records;
    }

    /**
     * Describes the first ranges, and sums up the others for each log. The broker's log has all.
     */
    public synchronized List<String> ranges() {
        List<String> all = new ArrayList<>(listed);
        unlisted.forEach(
                (log, rest) ->
                        all.add(
                                "%s: %d further records from offset %d to %d"
                                        .formatted(log, rest.records, rest.from, rest.to - 1)));
        return all;
    }
}
