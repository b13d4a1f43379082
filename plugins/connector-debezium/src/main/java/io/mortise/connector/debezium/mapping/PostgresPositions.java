// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.mapping;

import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks positions among the rows that one COPY writes together. These rows share one log sequence
 * number (LSN). A position consists of Debezium's offset before such rows, their LSN, and the
 * number of them that were emitted. Debezium's own count is not enough: the offsets of release
 * 0.9.0 and earlier lack it, and a node of such a release resumes after all rows with the LSN of
 * the offset.
 */
public final class PostgresPositions {
    private static final String LSN = "lsn";
    private static final String BROUGHT_LSN = "brought_lsn";
    private static final String BROUGHT = "brought";
    private static final String HEARTBEAT = "io.debezium.connector.common.Heartbeat";

    /** Debezium's offset before the rows with the current LSN. */
    private @Nullable Map<String, ?> before;

    private @Nullable Object place;
    private long brought;
    private @Nullable Map<String, ?> last;

    private @Nullable Object skippedPlace;
    private long toSkip;

    /** Resumes from a committed position, or starts without one if it is null. */
    public PostgresPositions(@Nullable Map<String, Object> position) {
        if (position != null) {
            last = forDebezium(position);
            skippedPlace = position.get(BROUGHT_LSN);
            toSkip = position.get(BROUGHT) instanceof Long count ? count : 0;
        }
    }

    /** Returns Debezium's own offset: the position without the fields that this class adds. */
    public static Map<String, Object> forDebezium(Map<String, Object> position) {
        var offset = new HashMap<>(position);
        offset.remove(BROUGHT_LSN);
        offset.remove(BROUGHT);
        return offset;
    }

    /** Returns the position after a record, or null if it was emitted before the restart. */
    public @Nullable Map<String, ?> positionAfter(SourceRecord record) {
        Map<String, ?> offset = record.sourceOffset();
        // Snapshot rows have no LSN of their own: an interrupted snapshot starts again.
        boolean copied =
                offset.containsKey("snapshot")
                        || offset.containsKey("incremental_snapshot_primary_key");
        boolean heartbeat =
                record.valueSchema() != null && HEARTBEAT.equals(record.valueSchema().name());
        Object lsn = copied ? null : offset.get(LSN);
        if (lsn == null || !lsn.equals(place)) {
            before = last;
            brought = 0;
            place = lsn;
        }
        last = offset;
        if (!heartbeat) {
            brought++;
            if (toSkip > 0 && lsn != null && lsn.equals(skippedPlace)) {
                toSkip--;
                return null;
            }
            toSkip = 0;
        }
        if (lsn == null || before == null) {
            return offset;
        }
        Map<String, Object> position = new HashMap<>(before);
        position.put(BROUGHT_LSN, lsn);
        position.put(BROUGHT, brought);
        return position;
    }
}
