// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.broker.Partition;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.TreeMap;

/** The offset ranges that a log scan skipped because they are damaged. */
final class DamagedOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedOffsets.class);

    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    void range(long from, long to) {
        ranges.put(from, to);
    }

    void clear() {
        ranges.clear();
    }

    boolean has(long offset) {
        var below = ranges.floorEntry(offset);
        return below != null && offset < below.getValue();
    }

    /**
     * Logs the damaged ranges. Recovery keeps a session's entry for an unreadable record, but
     * cannot detect an unreadable record that has no entry.
     */
    void report(Partition partition) {
        ranges.forEach(
                (from, to) ->
                        LOG.error(
                                "Cannot recover QoS 2 publishes in log {}: offsets {} to {} are"
                                    + " damaged. A publish in this range that its session had not"
                                    + " yet recorded is stored again if the client retransmits it",
                                partition.logId(),
                                from,
                                to - 1));
    }
}
