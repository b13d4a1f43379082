// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static io.mortise.kernel.cluster.BrokerNodeLevel.ABSENCE_NANOS;
import static io.mortise.kernel.metadata.FeatureLevel.LATEST;
import static io.mortise.kernel.metadata.FeatureLevel.MINIMUM;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.cluster.BrokerLeases.Lease;

import org.junit.jupiter.api.Test;

import java.util.List;

final class BrokerNodeLevelTest {
    private static final Lease OLD = new Lease(1_000, "a", "old", MINIMUM.number());
    private static final Lease NEW = new Lease(1_001, "b", "new", LATEST.number());

    private final BrokerNodeLevel level = new BrokerNodeLevel();

    @Test
    void anAbsentNodeKeepsTheLevelDownForAWhile() {
        assertThat(level.supported(List.of(), 0)).isEqualTo(LATEST);
        assertThat(level.supported(List.of(OLD, NEW), 1)).isEqualTo(MINIMUM);

        assertThat(level.supported(List.of(NEW), ABSENCE_NANOS)).isEqualTo(MINIMUM);
        assertThat(level.supported(List.of(NEW), ABSENCE_NANOS + 1)).isEqualTo(LATEST);
    }

    @Test
    void theLevelRisesWhenAllNodesHaveReturnedUpgraded() {
        assertThat(level.supported(List.of(OLD, OLD), 0)).isEqualTo(MINIMUM);
        assertThat(level.supported(List.of(OLD), 1)).isEqualTo(MINIMUM);
        assertThat(level.supported(List.of(NEW), 2)).isEqualTo(MINIMUM);

        assertThat(level.supported(List.of(NEW, NEW), 3)).isEqualTo(LATEST);
    }
}
