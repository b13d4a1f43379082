// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;
import java.util.Random;

/** Tests when windows over several partitions close. The clock starts at 1 000 000 ms. */
class PartitionedWindowTest {
    private static final String COUNT = "SELECT count(*) FROM input WHERE payload > 0";
    private static final String SIZE = "window.size.ms=10000";

    private static void put(QueryRun run, int partition, long timeMillis) throws Exception {
        run.put(partition, 0, timeMillis, "1".getBytes(UTF_8));
    }

    private static String count(int records) {
        return "{\"count\":" + records + "}";
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 8})
    void orderedPartitionsAreCountedWholeInAnyInterleaving(int partitions) throws Exception {
        var run = new QueryRun(COUNT, SIZE).partitions(partitions);
        var random = new Random(partitions);
        int[] seconds = new int[partitions];
        for (int left = 900 * partitions; left > 0; ) {
            int partition = random.nextInt(partitions);
            for (int i = random.nextInt(200); i > 0 && seconds[partition] < 900; i--, left--) {
                put(run, partition, 1_000L * seconds[partition]++);
            }
            run.idle(10_000, false);
            if (random.nextInt(5) == 0) {
                run.restart();
            }
        }
        assertThat(run.end().values("out")).hasSize(90).containsOnly(count(10 * partitions));
        assertThat(run.values("out.late")).isEmpty();
    }

    @Test
    void aBackfillWaitsForAPartitionThatWasIdleBeforeIt() throws Exception {
        var run = new QueryRun(COUNT, SIZE).partitions(2).idle(60_000, true);
        put(run, 0, 1);
        put(run, 0, 500_000);
        run.idle(4_800, true);
        put(run, 1, 2);
        put(run, 1, 15_000);
        assertThat(run.commit().values("out")).containsExactly(count(2));
    }

    @Test
    void anExcludedRecordWithAFastClockHasNoEffect() throws Exception {
        var run = new QueryRun(COUNT, SIZE).partitions(2);
        put(run, 0, 1);
        put(run, 0, 500_000);
        run.put(1, 0, 500_001, "0".getBytes(UTF_8));
        put(run, 1, 2);
        assertThat(run.end().values("out")).containsExactly(count(2), count(1));
    }

    @Test
    void emptyExcludedAndStuckPartitionsDoNotDelayLiveResults() throws Exception {
        var run = new QueryRun(COUNT, SIZE).partitions(4);
        for (long now = 1_000_000; now <= 1_015_000; now += 200) {
            assertThat(run.values("out")).doesNotContain(count(50));
            put(run, 0, now);
            put(run, 1, 0);
            run.put(2, 0, now, "0".getBytes(UTF_8));
            run.idle(200, true);
        }
        assertThat(run.values("out")).endsWith(count(50));
    }

    @Test
    void aLongGraceDoesNotProlongTheWaitForAnEmptyPartition() throws Exception {
        var run = new QueryRun(COUNT, SIZE, "window.grace.ms=600000").partitions(2);
        put(run, 0, 1);
        put(run, 0, 610_000);
        assertThat(run.idle(5_200, true).values("out")).containsExactly(count(1));
    }

    @Test
    void windowsOfRelease070ContinueInTheSameFormat() throws Exception {
        var run = new QueryRun(COUNT, SIZE).partitions(2);
        run.restore(Map.of("watermark", "12000", "10000[]", "[null,7]"));
        put(run, 0, 25_000);
        put(run, 1, 9_999);
        put(run, 1, 10_000);
        put(run, 1, 26_000);
        assertThat(run.commit().values("out")).containsExactly(count(8));
        assertThat(run.values("out.late")).hasSize(1);
        assertThat(run.state())
                .containsOnlyKeys("layout", "watermark", "20000[]")
                .containsEntry("watermark", "20000")
                .containsEntry("20000[]", "[null,2]");
    }

    @Test
    void aGrowingStateAsksForTheSlowPartitionsAndAFullOneStopsWaiting() throws Exception {
        String sql = "SELECT count(*) FROM input GROUP BY partition, '" + "x".repeat(1_000) + "'";
        var run = new QueryRun(sql, "window.size.ms=100").partitions(3);
        put(run, 1, 1);
        assertThat(run.commit().preferred()).isEmpty();
        for (int i = 0; i < 5_000; i++) {
            put(run, 0, 100L * i);
        }
        assertThat(run.commit().preferred()).containsExactly(2, 1);
        assertThat(run.records()).isEmpty();
        for (int i = 5_000; i < 9_000; i++) {
            put(run, 0, 100L * i);
        }
        int closed = run.commit().records().size();
        assertThat(closed).isBetween(1_000, 2_000);

        run.restart();
        put(run, 1, 100L * (closed + 1));
        assertThat(run.end().values("out")).hasSize(9_002);
    }
}
