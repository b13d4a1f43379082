// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import static io.mortise.simulation.ClusterSimulationTest.CI_SEEDS;
import static io.mortise.simulation.ClusterSimulationTest.SEARCHED_SEEDS;
import static io.mortise.simulation.ClusterSimulationTest.assertFound;
import static io.mortise.simulation.ClusterSimulationTest.assertGuarantees;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The seeds and planted defects that take too long for {@link ClusterSimulationTest}. */
@Tag("system")
@Tag("no-rerun")
final class LongClusterSimulationTest {
    @Test
    void clusterKeepsItsGuarantees() {
        assertGuarantees(CI_SEEDS, SEARCHED_SEEDS - CI_SEEDS);
    }

    @Test
    void findsALocalDeletionBeforeTheCommit() {
        assertFound(-SEARCHED_SEEDS, PlantedDefect.EARLY_LOCAL_DELETION, "refuses a read");
    }

    @Test
    void findsASweepOfTheCurrentEpoch() {
        assertFound(
                -SEARCHED_SEEDS,
                PlantedDefect.SWEEP_OF_CURRENT_EPOCH,
                "a sweep deletes a needed object");
    }

    @Test
    void findsAnEarlyCheckpoint() {
        assertFound(
                PlantedDefect.EARLY_CHECKPOINT, "but the cluster has committed it up to offset");
    }

    @Test
    void findsAnEntryOfAnOldTerm() {
        assertFound(PlantedDefect.ENTRY_OF_OLD_TERM, "cannot apply the committed batch");
    }

    @Test
    void findsAMissedTombstone() {
        assertFound(PlantedDefect.MISSED_TOMBSTONE, "has the wrong latest values");
    }
}
