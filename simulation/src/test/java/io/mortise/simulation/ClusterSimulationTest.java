// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mortise.simulation.ClusterRun.Event;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Runs cluster simulations with consecutive seeds, many more with {@code -Dmortise.deep=true}.
 * {@code -Dcluster.seed=N} repeats one run and prints its full trace. Runs with a negative seed
 * have an object store.
 */
@Tag("no-rerun")
final class ClusterSimulationTest {
    static final int CI_SEEDS = 36;

    /** A search ends at the first seed that shows the defect. */
    static final int SEARCHED_SEEDS = 150;

    private static final int DEEP_SEEDS = 10_000;

    @Test
    void clusterKeepsItsGuarantees() {
        assertGuarantees(0, Boolean.getBoolean("mortise.deep") ? DEEP_SEEDS : CI_SEEDS);
    }

    static void assertGuarantees(int firstSeed, int seeds) {
        Map<Event, Long> counts = runSeeds(firstSeed, (long) firstSeed + seeds);

        System.out.println(seeds + " cluster runs: " + counts);
        for (Event event : EnumSet.range(Event.FAILOVER, Event.QUEUED_MESSAGE)) {
            assertThat(counts.get(event)).as("%s", event).isGreaterThan(seeds / 4);
        }
    }

    @Test
    void tieredClusterKeepsItsGuarantees() {
        int seeds = Boolean.getBoolean("mortise.deep") ? DEEP_SEEDS / 5 : CI_SEEDS / 3;
        Map<Event, Long> counts = runSeeds(-seeds, 0);
        System.out.println(seeds + " tiered runs: " + counts);
        for (Event event :
                List.of(Event.COLD_READ, Event.DELETED_OBJECT, Event.COMPACTED_RANGE, Event.COPY)) {
            assertThat(counts.get(event)).as("%s", event).isGreaterThan(seeds);
        }
    }

    @Test
    void findsAWriteBeforeTheCommit() {
        assertFound(PlantedDefect.WRITE_BEFORE_COMMIT, "a new leader lacks committed records");
    }

    /** Requires the defect's own symptom, so that a side effect of planting it does not count. */
    static void assertFound(PlantedDefect defect, String symptom) {
        assertFound(0, defect, symptom);
    }

    static void assertFound(long firstSeed, PlantedDefect defect, String symptom) {
        boolean found =
                LongStream.range(firstSeed, firstSeed + SEARCHED_SEEDS)
                        .mapToObj(seed -> catchThrowable(() -> run(seed, defect, false)))
                        .anyMatch(
                                failure ->
                                        failure != null
                                                && failure.getCause() instanceof Violation violation
                                                && violation.toString().contains(symptom));
        assertThat(found).as("a seed fails with '%s'", symptom).isTrue();
    }

    @Test
    void sameSeedRepeatsTheRun() {
        boolean deep = Boolean.getBoolean("mortise.deep");
        for (long seed = deep ? -2 : -1; seed < (deep ? 5 : 1); seed++) {
            assertThat(hash(seed)).as("seed %d", seed).isEqualTo(hash(seed));
        }
        assertThat(hash(0)).isNotEqualTo(hash(1));
    }

    private static long hash(long seed) {
        return run(seed, PlantedDefect.NONE, false).trace.hash();
    }

    @Test
    @EnabledIfSystemProperty(named = "cluster.seed", matches = "-?\\d+")
    void oneSeed() {
        ClusterRun run = run(Long.getLong("cluster.seed"), PlantedDefect.NONE, true);

        System.out.println(run.trace.text());
        assertThat(run.counts()).containsKey(Event.FAILOVER);
    }

    private static Map<Event, Long> runSeeds(long from, long to) {
        Map<Event, Long> totals = new EnumMap<>(Event.class);
        for (long seed = from; seed < to; seed++) {
            run(seed, PlantedDefect.NONE, false)
                    .counts()
                    .forEach((it, n) -> totals.merge(it, n, Long::sum));
        }
        return totals;
    }

    static ClusterRun run(long seed, PlantedDefect defect, boolean fullTrace) {
        var run = new ClusterRun(seed, defect, fullTrace);
        try {
            LogWatch.over(
                    watch -> {
                        watch.listen(run::logged);
                        run.run();
                    });
            return run;
        } catch (RuntimeException | Error e) {
            throw new AssertionError(
                    "seed %d (-Dcluster.seed=%d shows all): %s%n%s"
                            .formatted(seed, seed, e, run.trace.text()),
                    e);
        }
    }
}
