// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.record.PackId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** The records that one cycle gives up at the request of an operator. Thread-safe. */
public final class LostRecords {
    private static final Logger LOG = LoggerFactory.getLogger(LostRecords.class);
    private static final int MAX_LISTED = 1_000;

    /** The offsets from one up to another (exclusive). */
    record Range(long from, long to) {}

    private final List<String> listed = new ArrayList<>();
    private final IntPredicate places;
    private long records;

    /** Gives up the lost packs of every place. */
    public LostRecords() {
        this(_ -> true);
    }

    /** Gives up the lost packs of the {@linkplain PackId#place places} that pass a test. */
    public LostRecords(IntPredicate places) {
        this.places = places;
    }

    boolean covers(PackId pack) {
        return places.test(pack.place());
    }

    /** Notes ascending ranges whose loss is committed. */
    synchronized void add(TieredLog log, List<Range> ranges) {
        List<Range> merged = new ArrayList<>();
        for (Range range : ranges) {
            boolean adjacent = !merged.isEmpty() && merged.getLast().to == range.from;
            merged.add(adjacent ? new Range(merged.removeLast().from, range.to) : range);
        }
        for (Range range : merged) {
            String text = "%s: offsets %d to %d".formatted(log, range.from, range.to - 1);
            LOG.warn("Gave up the records of a lost pack, as requested: {}", text);
            records += range.to - range.from;
            if (listed.size() < MAX_LISTED) {
                listed.add(text);
            }
        }
    }

    public synchronized long count() {
        return records;
    }

    /** Describes the first ranges. The broker's log has all. */
    public synchronized List<String> ranges() {
        return List.copyOf(listed);
    }
}
