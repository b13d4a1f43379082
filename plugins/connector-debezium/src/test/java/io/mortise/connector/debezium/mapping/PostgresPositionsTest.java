// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class PostgresPositionsTest {
    /** Places of rows, among them three and two that COPY wrote together. */
    private static final long[] PLACES = {10, 20, 20, 20, 30, 40, 40};

    private static SourceRecord row(long lsn) {
        return new SourceRecord(Map.of(), Map.of("lsn", lsn), "topic", null, null);
    }

    /** As Debezium does: what has the place of its offset is taken for read. */
    private static List<SourceRecord> behind(Map<String, Object> offset) {
        long last = offset.get("lsn") instanceof Long lsn ? lsn : 0;
        List<SourceRecord> rows = new ArrayList<>();
        for (long lsn : PLACES) {
            if (lsn > last) {
                rows.add(row(lsn));
            }
        }
        return rows;
    }

    @Test
    void eachRowComesOnceWhereverItStops() {
        for (int stop = 0; stop < PLACES.length; stop++) {
            Map<String, Object> copied = Map.of("lsn", 5L);
            var before = new PostgresPositions(copied);
            Map<String, ?> position = copied;
            for (int i = 0; i < stop; i++) {
                position = before.positionAfter(row(PLACES[i]));
            }
            var kept = new HashMap<String, Object>(position);
            var after = new PostgresPositions(kept);
            long more =
                    behind(PostgresPositions.forDebezium(kept)).stream()
                            .filter(it -> after.positionAfter(it) != null)
                            .count();
            assertThat(stop + more)
                    .as("rows when it stops after %d", stop)
                    .isEqualTo(PLACES.length);
        }
    }

    /** Somebody took the table out of the list. */
    @Test
    void skipsNothingElseIfTheRowsAreGone() {
        var positions =
                new PostgresPositions(Map.of("lsn", 10L, "brought_lsn", 20L, "brought", 2L));
        assertThat(positions.positionAfter(row(30))).isNotNull();
        assertThat(positions.positionAfter(row(40))).isNotNull();
    }
}
