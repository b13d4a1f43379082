// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.cluster.member.NodeInventory;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.NodeRole;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.ReplicaHealth;
import io.mortise.kernel.cluster.member.Standby;
import io.mortise.kernel.metadata.FeatureLevel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

final class FeatureLevelRaiserTest {
    private static final int LATEST = FeatureLevel.LATEST.number();

    private static PeerStatus peer(boolean reachable, int maxLevel) {
        var report =
                new NodeReport(
                        "1.0",
                        NodeRole.PASSIVE,
                        1,
                        0,
                        null,
                        null,
                        null,
                        null,
                        null,
                        Set.of(),
                        List.of(),
                        Map.of(),
                        false,
                        maxLevel,
                        Set.of(),
                        ReplicaHealth.GOOD,
                        new NodeInventory(
                                "", "", List.of(), Set.of(), List.of(), 0, 0, false, List.of()),
                        Standby.WARM,
                        0,
                        null);
        return new PeerStatus(1, reachable, report, 0, 0, null);
    }

    @Test
    void theLevelIsTheHighestThatEveryNodeSupports() {
        assertThat(
                        FeatureLevelRaiser.supportedBy(
                                List.of(peer(true, LATEST), peer(true, LATEST + 1))))
                .isEqualTo(FeatureLevel.LATEST);
        assertThat(
                        FeatureLevelRaiser.supportedBy(
                                List.of(peer(true, LATEST), peer(true, LATEST - 1))))
                .isEqualTo(FeatureLevel.of(LATEST - 1));
    }

    @Test
    void anUnreachableNodeCountsAsTheMinimum() {
        assertThat(FeatureLevelRaiser.supportedBy(List.of(peer(true, LATEST), peer(false, LATEST))))
                .isEqualTo(FeatureLevel.MINIMUM);
    }

    @Test
    void aLevelOfALaterReleaseIsRefused() {
        assertThatThrownBy(() -> FeatureLevel.of(LATEST + 1))
                .hasMessageContaining("Upgrade this node");
    }
}
