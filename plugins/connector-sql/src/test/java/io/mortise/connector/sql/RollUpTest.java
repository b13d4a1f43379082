// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** Queries on the results of other windows, with the default grace. */
class RollUpTest {
    private static final long START_MILLIS = 1_000_000;
    private static final String SUM = "SELECT sum(payload.n) AS n FROM input";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sparseResultsAreAllCounted(boolean restarts) throws Exception {
        var counts = new QueryRun("SELECT count(*) AS n FROM input", "window.size.ms=10000");
        var renamed = new QueryRun("SELECT payload.n FROM input");
        var totals = new QueryRun(SUM, "window.size.ms=20000");
        for (int second = 0; second < 80; second++) {
            int known = counts.records().size();
            if (second % 4 == 3 && second < 32) {
                counts.send(START_MILLIS + second * 1_000L, "{}");
            }
            forward(counts.idle(1_000, true), known, renamed);
            forward(renamed, known, totals);
            if (restarts && second == 19) {
                totals.restart();
            }
            totals.idle(1_000, true);
        }

        assertThat(totals.values("out.late")).isEmpty();
        assertThat(totals.values("out")).containsExactly("{\"n\":5}", "{\"n\":3}");
    }

    @Test
    void aMalformedDelayIsIgnored() throws Exception {
        var totals = new QueryRun(SUM, "window.size.ms=1000");
        totals.put(
                input(
                        START_MILLIS,
                        "{\"n\":1}".getBytes(UTF_8),
                        List.of(new Header(InputDelay.HEADER, "soon".getBytes(UTF_8)))));

        assertThat(totals.idle(7_000, true).values("out")).containsExactly("{\"n\":1}");
    }

    private static void forward(QueryRun from, int first, QueryRun to) throws Exception {
        for (SourceRecord result : from.records().subList(first, from.records().size())) {
            to.put(input(result.timestampMillis(), result.value(), result.headers()));
        }
        to.commit();
    }

    private static SinkRecord input(
            long timestampMillis, byte @Nullable [] value, List<Header> headers) {
        return new SinkRecord("factory", "factory", 2, 0, timestampMillis, null, value, headers);
    }
}
