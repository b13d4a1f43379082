// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Settings;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests when windows close, and their state. The clock starts at 1 000 000 ms. */
class WindowTest {
    private static final String SUM =
            "SELECT window_end AS e, count(*) AS n, sum(payload) AS s FROM input";
    private static final String SIZE = "window.size.ms=10000";

    private static String sum(long end, int count, int sum) {
        return "{\"e\":%d,\"n\":%d,\"s\":%d}".formatted(end, count, sum);
    }

    @Test
    void aWindowAcceptsRecordsUntilItsGraceEndsAndNeverReopens() throws Exception {
        var run = new QueryRun(SUM, SIZE);
        run.put(9_999, "1");
        run.put(14_999, "2");
        run.put(0, "4");
        assertThat(run.commit().records()).isEmpty();
        run.put(15_000, "8");
        assertThat(run.commit().values("out")).containsExactly(sum(10_000, 2, 5));
        run.restart();
        run.put(9_999, "16");
        assertThat(run.end().values("out")).containsExactly(sum(10_000, 2, 5), sum(20_000, 2, 10));
        assertThat(run.values("out.late")).containsExactly("16");
        assertThat(run.increments()).containsExactly("late_records");
        assertThat(run.state()).containsOnlyKeys("watermark", "layout");
    }

    @Test
    void onlyAStateWithoutOpenWindowsSuitsAnotherQuery() throws Exception {
        var run = new QueryRun(SUM, SIZE);
        Settings other = QueryRun.settingsOf("SELECT max(payload) FROM input", SIZE);
        run.put(1, "1");

        assertThat(new QueryConnector().acceptsState(other, run.commit().state())).isFalse();
        assertThat(new QueryConnector().acceptsState(other, run.end().state())).isTrue();
    }

    @Test
    void aTimeInEpochSecondsIsRejectedWithItsRemedy() throws Exception {
        var run = new QueryRun(SUM, SIZE, "window.time=payload", "window.future.ms=2000000000000");
        run.put(1, "1798543800");
        run.put(1, "999999999");

        assertThat(run.rejections()).singleElement().asString().contains("multiply it by 1000");
    }

    @Test
    void aRecordThatMissesOneHoppingWindowCountsInTheOther() throws Exception {
        var run =
                new QueryRun(
                        SUM,
                        SIZE,
                        "window.advance.ms=5000",
                        "window.grace.ms=0",
                        "late.topic=missed");
        run.put(10_000, "1");
        run.put(9_000, "2");
        assertThat(run.end().values("out")).containsExactly(sum(15_000, 2, 3), sum(20_000, 1, 1));
        assertThat(run.values("missed")).containsExactly("2");
    }

    @Test
    void theClockClosesAQuietWindowJustAfterItsGrace() throws Exception {
        var run = new QueryRun(SUM, SIZE);
        run.idle(9_800, true).put(1_009_800, "1");
        assertThat(run.idle(5_200, true).records()).isEmpty();
        assertThat(run.idle(400, true).values("out")).containsExactly(sum(1_010_000, 1, 1));
        Map<String, String> state = run.state();
        assertThat(run.idle(60_000, true).state()).isEqualTo(state);
    }

    @Test
    void theClockWaitsForABacklogAndAfterARestart() throws Exception {
        var run = new QueryRun(SUM, SIZE);
        run.idle(60_000, true).put(1, "1");
        run.idle(60_000, false).idle(4_800, true).restart();
        run.idle(4_800, true).put(2, "2");
        assertThat(run.idle(4_800, true).records()).isEmpty();
        assertThat(run.idle(400, true).values("out")).containsExactly(sum(10_000, 2, 3));
    }

    @Test
    void shortTransactionsInTheInputDoNotKeepAQuietWindowOpen() throws Exception {
        var run = new QueryRun(SUM, SIZE);
        run.put(1, "1");
        for (int i = 0; i < 12; i++) {
            run.idle(200, false).idle(200, true);
        }
        assertThat(run.idle(800, false).records()).isEmpty();
        assertThat(run.idle(200, true).values("out")).containsExactly(sum(10_000, 1, 1));
    }

    @Test
    void aFastClockDoesNotMakeOtherRecordsLate() throws Exception {
        var run =
                new QueryRun(
                        "SELECT count(*) FROM input",
                        SIZE,
                        "window.time=payload",
                        "window.future.ms=60000");
        for (String time :
                List.of("1000", "1060000", "1060001", "-1", "null", "\"1970-01-01T00:00:02Z\"")) {
            run.put(2_000, time);
        }
        assertThat(run.end().values("out")).containsExactly("{\"count\":2}", "{\"count\":1}");
        assertThat(run.rejections()).hasSize(3).first().asString().contains("window.future.ms");
    }

    @Test
    void aRejectedRecordHasNoEffect() throws Exception {
        var run =
                new QueryRun(
                        "SELECT count(*), max(payload) FROM input", SIZE, "window.advance.ms=5000");
        run.put(10_000, "1");
        Map<String, String> state = run.commit().state();
        run.put(9_000, "\"fits only its first window\"");
        run.put(90_000, '"' + "x".repeat(1_024) + '"');
        assertThat(run.rejections()).hasSize(2);
        assertThat(run.commit().state()).isEqualTo(state);
        assertThat(run.records()).isEmpty();
    }

    @Test
    void aTextBeforeTheReadingsDoesNotRejectThem() throws Exception {
        var run = new QueryRun("SELECT min(payload), max(payload) FROM input", SIZE);
        for (String value : List.of("\"unavailable\"", "21", "\"unknown\"", "20", "22")) {
            run.put(1, value);
            run.commit().restart();
        }
        assertThat(run.end().values("out")).containsExactly("{\"min\":20,\"max\":22}");
        assertThat(run.rejections()).hasSize(1);
        assertThat(run.increments()).containsExactly("discarded_values", "discarded_values");
    }

    @Test
    void aStrictQueryNamesTheRecordWithTheText() throws Exception {
        var run = new QueryRun("SELECT max(payload) FROM input", SIZE, "errors.tolerance=none");
        run.put(3, 41, 1, "\"unavailable\"".getBytes(UTF_8));
        run.commit().restart();
        assertThatThrownBy(() -> run.put(1, "20"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("partition 3 at offset 41 gave min or max a string");
    }

    @Test
    void aResultThatCannotBeComputedFollowsTheErrorPolicy() throws Exception {
        String sql = "SELECT sqrt(sum(payload)) FROM input GROUP BY level(2)";
        var tolerant = new QueryRun(sql, SIZE);
        tolerant.put(1, "-4");
        tolerant.put(20_000, "4");
        assertThat(tolerant.end().values("out")).containsExactly("{\"sqrt\":2.0}");
        assertThat(tolerant.values("out.failed"))
                .singleElement()
                .asString()
                .contains("\"group\":[\"line1\"],\"aggregates\":[-4]");
        assertThat(tolerant.increments()).containsExactly("failed_groups");
        var strict = new QueryRun(sql, SIZE, "errors.tolerance=none");
        strict.put(1, "-4");
        assertThatThrownBy(() -> strict.put(20_000, "4"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("sqrt");
    }

    @Test
    void stateIsBoundedAndFreedWhenAWindowCloses() throws Exception {
        var run = new QueryRun("SELECT count(*) FROM input GROUP BY payload HAVING false", SIZE);
        for (int i = 0; i < 160_000; i++) {
            run.put(i < 80_000 ? 0 : 20_000, Integer.toString(i));
        }
        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 10_000; i++) {
                                run.put(20_000, Integer.toString(i));
                            }
                        })
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("8 MB of state");
    }

    /** Running queries must survive an upgrade, so these texts must not change. */
    @Test
    void storedFormatIsStable() throws Exception {
        String sql =
                "SELECT AVG((payload.c)), last(key) FROM input WHERE true GROUP BY level(2),"
                        + " payload.c > 1";
        assertThat(new QueryConnector().stateSignature(QueryRun.settingsOf(sql, SIZE)))
                .isEqualTo(
                        "size 10000 advance 10000 time $timestamp groups"
                                + " level(2),>([]($payload,\"c\"),1) aggregates"
                                + " avg([]($payload,\"c\")),last($key)");
        var run = new QueryRun(sql, SIZE);
        run.put(12_000, "{\"c\":1.5}");
        assertThat(run.commit().state())
                .hasSize(3)
                .containsKey("layout")
                .containsAllEntriesOf(
                        Map.of(
                                "watermark",
                                "7000",
                                "10000[\"line1\",true]",
                                "[1.5,1,\"line1/temp\",12000]"));
        assertThat(run.end().records().getFirst().key()).asString(UTF_8).isEqualTo("line1/true");
    }
}
