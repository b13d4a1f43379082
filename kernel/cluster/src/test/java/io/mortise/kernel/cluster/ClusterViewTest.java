// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.cluster.ClusterStatus.NodeStatus;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Membership;
import io.mortise.kernel.cluster.member.NodeInventory;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.NodeRole;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.ReplicaHealth;
import io.mortise.kernel.cluster.member.Standby;
import io.mortise.spi.admin.Administration.Alarm;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The status as node 0 sees it while it is active. */
final class ClusterViewTest {
    private final ClusterView view =
            new ClusterView(
                    () ->
                            IntStream.range(0, 3)
                                    .mapToObj(
                                            id ->
                                                    new Member(
                                                            id,
                                                            "",
                                                            "host" + id,
                                                            1,
                                                            Membership.VOTER))
                                    .toList(),
                    0);
    private PeerStatus third = reachable(2, "equal");

    private static NodeReport report(String role, String defaults) {
        return report(role, defaults, null);
    }

    private static NodeReport report(String role, String defaults, @Nullable String damage) {
        return report(role, defaults, damage, Set.of("storage-segment"));
    }

    private static NodeReport report(
            String role, String defaults, @Nullable String damage, Set<String> plugins) {
        return new NodeReport(
                "1.0",
                NodeRole.valueOf(role.toUpperCase(Locale.ROOT)),
                1,
                0,
                null,
                null,
                damage,
                null,
                null,
                Set.of(),
                List.of(),
                Map.of("topics.defaults", defaults),
                false,
                1,
                plugins,
                ReplicaHealth.GOOD,
                new NodeInventory("", "", List.of(), Set.of(), List.of(), 0, 0, false, List.of()),
                Standby.WARM,
                0,
                null);
    }

    private static PeerStatus reachable(int id, String defaults) {
        return new PeerStatus(id, true, report("passive", defaults), 0, 0, null);
    }

    private ClusterStatus statusAt(int seconds, long leaderIndex, long thirdIndex) {
        var group = new GroupStatus(0, 1, 0, Map.of(0, leaderIndex, 1, leaderIndex, 2, thirdIndex));
        return view.update(
                group,
                -1,
                1,
                report("active", "equal"),
                List.of(reachable(1, "equal"), third),
                TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void aMemberThatTrailsByAMomentIsInSync() {
        statusAt(0, 0, 0);
        for (int second = 1; second < 30; second++) {
            ClusterStatus status = statusAt(second, 100L * second, 100L * second - 5);

            assertThat(status.members()).allMatch(NodeStatus::inSync);
            assertThat(status.warnings()).isEmpty();
        }
    }

    @Test
    void aMemberThatReplaysOldEntriesIsNotInSyncUntilItIsCurrent() {
        statusAt(0, 0, 0);
        statusAt(1, 100, 0);

        assertThat(statusAt(20, 2000, 0).warnings())
                .anyMatch(it -> it.startsWith("node 2 has not caught up"))
                .contains("the cluster tolerates no further failure");
        assertThat(statusAt(21, 2100, 150).members().getLast().inSync()).isFalse();
        assertThat(statusAt(22, 2200, 2150).members().getLast().inSync()).isTrue();
    }

    @Test
    void aDeposedNodeWhoseReportIsOutdatedIsNotShownAsActive() {
        third = new PeerStatus(2, true, report("active", "equal"), 0, 0, null);

        assertThat(statusAt(0, 5, 5).members())
                .extracting(NodeStatus::role)
                .containsExactly("active", "passive", "opening");
    }

    @Test
    void damageOnAMemberIsAWarning() {
        third = new PeerStatus(2, true, report("passive", "equal", "topic 'orders'"), 0, 0, null);

        assertThat(statusAt(0, 5, 5).warnings())
                .containsExactly(
                        "node 2 leaves clients to the other nodes, because it has damage in topic"
                                + " 'orders'");
    }

    @Test
    void eachConditionHasItsAlarm() {
        statusAt(0, 0, 0);
        assertThat(view.alarms()).isEmpty();
        statusAt(1, 100, 0);
        statusAt(20, 2000, 0);
        assertThat(view.alarms()).extracting(Alarm::name).containsExactly("replica-behind");

        third = new PeerStatus(2, true, third.report(), 0, 5_000, null);
        statusAt(21, 2000, 2000);
        assertThat(view.alarms()).extracting(Alarm::name).containsExactly("clock-skew");

        third = new PeerStatus(2, false, null, 0, 0, "it does not answer");
        view.update(
                GroupStatus.UNKNOWN,
                -1,
                1,
                report("passive", "equal"),
                List.of(reachable(1, "equal"), third),
                0);
        assertThat(view.alarms())
                .extracting(Alarm::name)
                .containsExactly("member-down", "no-leader");
    }

    @Test
    void differentSettingsAndUnreachableNodesAreNamed() {
        third = reachable(2, "other");
        assertThat(statusAt(0, 5, 5).warnings())
                .singleElement()
                .asString()
                .startsWith("node 2 differs from this node in topics.defaults");

        third = new PeerStatus(2, false, third.report(), 0, 0, "it does not answer");
        ClusterStatus status = statusAt(1, 5, 5);

        assertThat(status.members().getLast())
                .extracting(NodeStatus::role, NodeStatus::inSync)
                .containsExactly("unreachable", false);
        assertThat(status.warnings().getFirst())
                .startsWith("node 2 is unreachable: it does not answer");
    }

    @Test
    void anUnknownCommitIndexOfTheLeaderRaisesNoAlarm() {
        view.update(
                new GroupStatus(1, 1, 0, Map.of()),
                -1,
                1,
                report("passive", "equal"),
                List.of(reachable(1, "equal"), third),
                0);

        assertThat(view.alarms()).isEmpty();
    }

    @Test
    void aPluginThatOnlyOneNodeHasIsNamedForTheOthers() {
        third =
                new PeerStatus(
                        2,
                        true,
                        report(
                                "passive",
                                "equal",
                                null,
                                Set.of("storage-segment", "connector-file")),
                        0,
                        0,
                        null);

        assertThat(statusAt(0, 5, 5).warnings())
                .map(it -> it.substring(0, it.indexOf(',')))
                .containsExactly("node 0 lacks connector-file", "node 1 lacks connector-file");
    }
}
