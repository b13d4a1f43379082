// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when sessions end. The clock starts at 1 000 000 ms. */
class SessionTest {
    private static final String SQL =
            "SELECT concat(window_start, '-', window_end, ' ', count(*)) AS s FROM input GROUP BY"
                    + " payload";
    private static final String GAP = "window.gap.ms=10000";
    private static final String BARE = "output.value=s";

    @Test
    void aRowBetweenTwoSessionsJoinsThem() throws Exception {
        var run = new QueryRun(SQL, GAP, BARE).send(1_000, "7").send(12_000, "7");
        run.restart();
        run.send(9_000, "7").send(22_000, "7");
        assertThat(run.end().keyedResults()).containsExactly("7 1000-22000 3", "7 22000-32000 1");
        assertThat(run.state()).containsOnlyKeys("watermark", "layout");
    }

    @Test
    void aClosedSessionNeverReopens() throws Exception {
        var run =
                new QueryRun(SQL, GAP, BARE)
                        .send(1_000, "7", "8")
                        .send(9_000, "8")
                        .send(16_000, "8")
                        .send(10_000, "7", "8");
        assertThat(run.end().keyedResults()).containsExactly("7 1000-11000 1", "8 1000-26000 4");
        assertThat(run.values("out.late")).containsExactly("7");
    }

    @Test
    void aPauseMakesNoRowInTimeOrderLate() throws Exception {
        var run = new QueryRun(SQL, GAP, BARE).send(1_000, "7").idle(6_000, true);
        run.send(1_000, "8").idle(6_000, true).restart();
        run.send(1_001, "7").send(5_000, "7", "9").idle(6_000, true).send(4_000, "7");
        assertThat(run.keyedResults())
                .containsExactly(
                        "7 1000-11000 1", "8 1000-11000 1", "7 1001-15000 2", "9 5000-15000 1");
        assertThat(run.values("out.late")).containsExactly("7");
    }

    @Test
    void aStoppedClockEndsOnlyOneSession() throws Exception {
        var run = new QueryRun(SQL, GAP, BARE);
        for (int i = 0; i < 3; i++) {
            run.send(1_000, "7").idle(6_000, true);
        }
        assertThat(run.keyedResults()).containsExactly("7 1000-11000 1");
    }

    @Test
    void aLimitCutsASessionThatNeverPauses() throws Exception {
        var run = new QueryRun(SQL, GAP, BARE, "window.max.ms=20000");
        for (long time = 5_000; time <= 25_000; time += 5_000) {
            run.send(time, "7");
        }
        assertThat(run.keyedResults()).containsExactly("7 5000-20000 3");
    }

    @Test
    void theClockReportsASilentDeviceOnce() throws Exception {
        var run = new QueryRun(SQL, GAP, BARE).send(1_000_000, "7");
        assertThat(run.idle(15_000, true).records()).isEmpty();
        assertThat(run.idle(400, true).records()).hasSize(1);
        assertThat(run.idle(60_000, true).keyedResults()).containsExactly("7 1000000-1010000 1");
    }

    @Test
    void aStoppedClockHidesNoOtherDevicesSilence() throws Exception {
        var run = new QueryRun(SQL, GAP, BARE).send(1_000_000, "7");
        for (int i = 0; i < 16; i++) {
            run.send(1_000_000, "8").idle(1_000, true);
        }
        assertThat(run.keyedResults()).contains("7 1000000-1010000 1");
    }

    @Test
    void aQuickRestartDoesNotRenewTheWait() throws Exception {
        var run = new QueryRun(SQL, GAP, BARE, "window.reconnect.ms=30000").send(1_000_000, "7");
        assertThat(run.idle(29_000, true).partitions(3).records()).isEmpty();
        assertThat(run.idle(7_000, true).records()).hasSize(1);
    }

    @Test
    void constantStallsDoNotSuppressAnAlert() throws Exception {
        var run = new QueryRun(SQL, GAP, BARE, "window.reconnect.ms=30000").send(1_000_000, "7");
        for (long now = 1_000_000; now < 1_050_000; now += 6_000) {
            run.send(now, "8").stall(6_000);
        }
        assertThat(run.keyedResults()).containsExactly("7 1000000-1010000 1");
    }

    @Test
    void afterAnOutageOnlyTheDevicesThatStayAwayAreReported() throws Exception {
        var run =
                new QueryRun(SQL, GAP, BARE, "window.reconnect.ms=30000")
                        .idle(100_000, true)
                        .send(1_100_000, "7", "8", "9");
        run.stall(500_000);
        for (long now = 1_600_000; now < 1_660_000; now += 2_000) {
            run.send(now, "7");
            if (now > 1_625_000) {
                run.send(now, "8");
            }
            run.idle(2_000, true);
        }
        assertThat(run.keyedResults()).containsExactly("9 1100000-1110000 1");
    }
}
