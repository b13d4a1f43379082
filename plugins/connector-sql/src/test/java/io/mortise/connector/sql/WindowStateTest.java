// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Map;

/** Tests panes, local days, edits with open windows, and the stored forms. */
class WindowStateTest {
    private static final String SIZE = "window.size.ms=3000";
    private static final String ADVANCE = "window.advance.ms=1000";
    private static final String SUM = "SELECT sum(payload) AS s FROM input";

    @Test
    void windowsOfRelease070ContinueBesidePanes() throws Exception {
        var run = new QueryRun(SUM, SIZE, ADVANCE, "output.value=s");
        run.restore(Map.of("2000[]", "[1,1]", "3000[]", "[1,1]", "4000[]", "[1,1]"));
        run.send(4_000, "10").send(5_000, "100").restart();
        assertThat(run.state()).containsKey("p5000[]").doesNotContainKeys("p4000[]", "5000[]");
        assertThat(run.end().values("out")).containsExactly("11", "111", "111", "100");
        assertThat(run.state()).containsOnlyKeys("watermark", "layout");
    }

    @Test
    void aTextInAnEarlierPaneIsDiscarded() throws Exception {
        var run =
                new QueryRun(
                        "SELECT max(payload) AS m FROM input", SIZE, ADVANCE, "output.value=m");
        run.send(3_000, "\"off\"").send(5_000, "1").send(6_000, "\"off\"");
        assertThat(run.end().values("out")).containsExactly("off", "off", "1", "1", "1");
        assertThat(run.increments()).containsExactly("discarded_values");
        assertThat(run.rejections()).hasSize(1);
    }

    @Test
    void panesThatOverflowTogetherFailOnlyTheirWindow() throws Exception {
        var run = new QueryRun(SUM, SIZE, ADVANCE).send(3_000, "1e308").send(5_000, "1e308").end();
        assertThat(run.values("out")).hasSize(4);
        assertThat(run.values("out.failed")).singleElement().asString().contains("not a finite");
    }

    @Test
    void anAddedAggregateStartsWithTheNextWindow() throws Exception {
        var run = new QueryRun(SUM, SIZE).send(1_000, "1");
        run = run.edit("SELECT count(*) AS n, sum(payload) AS s FROM input HAVING n > 0", SIZE);
        run.send(2_000, "2").send(3_000, "4").restart();
        assertThat(run.end().values("out"))
                .containsExactly("{\"n\":null,\"s\":3}", "{\"n\":1,\"s\":4}");
    }

    @Test
    void aWindowInTheFutureDoesNotDelayAnAddedAggregate() throws Exception {
        String time = "window.time=payload";
        var run = new QueryRun(SUM, SIZE, ADVANCE, time).send(1, "900000");
        run = run.edit(SUM + " HAVING count(*) > 5", SIZE, ADVANCE, time).send(1, "5000");
        assertThat(run.end().values("out")).containsOnly("{\"s\":900000}");
    }

    @Test
    void anAggregateThatReturnsHasNoStaleValue() throws Exception {
        String both = "SELECT count(*) AS n, sum(payload) AS s FROM input";
        var run =
                new QueryRun(both, SIZE)
                        .send(1, "1")
                        .edit(SUM, SIZE)
                        .send(1, "2")
                        .edit(both, SIZE)
                        .send(1, "4");
        assertThat(run.allowsEdit(both + " GROUP BY key", SIZE)).isFalse();
        assertThat(run.allowsEdit(both, SIZE, ADVANCE)).isFalse();
        assertThat(run.end().values("out")).containsExactly("{\"n\":null,\"s\":7}");
    }

    @ParameterizedTest
    @CsvSource({
        "Europe/Berlin, 2026-03-28, 1, 24 23 24",
        "Europe/Berlin, 2026-10-24, 1, 24 25 24",
        "America/Santiago, 2026-09-05, 1, 24 23 24",
        "Asia/Kolkata, 2026-03-28, 1, 24 24 24",
        "Europe/Berlin, 2026-03-28, 2, 24 47 47 24"
    })
    void aLocalDayEndsAtMidnight(ZoneId zone, LocalDate first, int days, String hours)
            throws Exception {
        var run =
                new QueryRun(
                        SUM,
                        "window.size.ms=" + days * WindowSpec.DAY_MILLIS,
                        "window.advance.ms=" + WindowSpec.DAY_MILLIS,
                        "window.zone=" + zone,
                        "window.future.ms=2000000000000",
                        "output.value=s");
        for (ZonedDateTime time = first.atStartOfDay(zone);
                time.toLocalDate().isBefore(first.plusDays(3));
                time = time.plusHours(1)) {
            run.send(time.toInstant().toEpochMilli(), "1").restart();
        }
        assertThat(String.join(" ", run.end().values("out"))).isEqualTo(hours);
    }

    @Test
    void windowsThatAreDueTogetherAreSpreadOverCommits() throws Exception {
        var run =
                new QueryRun(
                        "SELECT count(*), '"
                                + "x".repeat(10_000)
                                + "' AS pad FROM input GROUP BY payload",
                        "window.size.ms=100000",
                        ADVANCE);
        for (int i = 0; i < 20; i++) {
            run.put(200_000, Integer.toString(i));
        }
        assertThat(run.send(999_000, "0").records()).hasSizeBetween(800, 900);
        run.restart();
        assertThat(
                        run.idle(6_000, true).records().stream()
                                .filter(it -> it.timestampMillis() < 900_000)
                                .map(it -> it.timestampMillis() + Texts.decode(it.key(), "key")))
                .hasSize(2_000)
                .doesNotHaveDuplicates();
    }

    /** Running queries must survive an upgrade, so these texts must not change. */
    @Test
    void storedFormatsAreStable() throws Exception {
        String sql = "SELECT stddev(lag(payload)) FROM input GROUP BY level(2)";
        assertThat(new QueryRun(sql, "window.gap.ms=10").send(1, "2").send(3, "4").state())
                .isEqualTo(
                        Map.of(
                                "hJjlUTkMGo0XYQPXB[\"line1/temp\"]",
                                "3[4]",
                                "layout",
                                "[\"L9i7h0f9Apjl1gF4\",\"07uo8LhOevwp7LYe\"]",
                                "s1[\"line1\"]",
                                "[[2.0,0.0],1,3]"));
        assertThat(new QueryRun(SUM).send(3, "4").state()).containsEntry("r[]", "3[4,0,\"all\"]");
    }
}
