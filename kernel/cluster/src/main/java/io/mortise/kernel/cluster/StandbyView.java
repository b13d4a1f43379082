// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.NodeRole;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.cluster.member.SiteSwitch;
import io.mortise.kernel.cluster.member.StandbyReport;
import io.mortise.spi.admin.Administration.Alarm;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Adds the standbys to the status of the cluster. Each node measures their lag by its own clock: it
 * notes the leader's commit index with the time before it asked, and sees when a standby reaches
 * that entry. Not thread-safe.
 */
final class StandbyView {
    private static final double MAX_LAG_SECONDS = 10;

    private final Map<MemberId, LagTracker> trackers = new HashMap<>();
    private List<Alarm> alarms = List.of();

    /**
     * Returns the status with the standbys and their warnings. Call it several times a second.
     *
     * @param own this node, asked just now
     * @param others the other members and standbys
     */
    ClusterStatus addTo(
            ClusterStatus status,
            Roster roster,
            GroupStatus group,
            PeerStatus own,
            List<PeerStatus> others) {
        Map<Integer, PeerStatus> nodes = new HashMap<>(Map.of(own.nodeId(), own));
        others.forEach(it -> nodes.put(it.nodeId(), it));
        trackers.keySet().removeIf(it -> !roster.contains(it));
        List<StandbyStatus> standbys = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>(status.warnings());
        SiteSwitch change = roster.siteSwitch();
        if (change != null) {
            warnings.addFirst("the cluster is switching to the standby node " + change.to());
        }
        for (Member member : roster.standbys()) {
            PeerStatus node =
                    nodes.getOrDefault(member.nodeId(), PeerStatus.unknown(member.nodeId()));
            LagTracker tracker = trackers.computeIfAbsent(member.id(), _ -> new LagTracker());
            nodes.values().stream()
                    .filter(it -> confirmedIndex(it) > 0)
                    .max(Comparator.comparingLong(PeerStatus::askedMillis))
                    .ifPresent(it -> tracker.observe(confirmedIndex(it), it.askedMillis()));
            StandbyStatus standby =
                    describe(
                            member,
                            node,
                            completeMillis(tracker, node, group),
                            own.askedMillis(),
                            change != null && change.to() == member.nodeId());
            standbys.add(standby);
            String name = "the standby node " + member.nodeId();
            if (!standby.inSync()) {
                problems.add(name + problem(standby, node));
            }
            standby.gaps().forEach(it -> warnings.add(name + " would lack " + it));
            if (node.currentReport() != null && own.report() != null) {
                warnings.addAll(
                        NodeDifferences.settings(
                                node.nodeId(), node.currentReport(), own.report()));
            }
        }
        alarms = problems.stream().map(it -> new Alarm("standby-behind", it)).toList();
        return status.with(standbys, Stream.concat(warnings.stream(), problems.stream()).toList());
    }

    /** Returns those warnings of the last update that are alarms. */
    List<Alarm> alarms() {
        return alarms;
    }

    private static long confirmedIndex(PeerStatus node) {
        NodeReport report = node.currentReport();
        return report == null ? 0 : report.confirmedIndex();
    }

    /** Until this node has a measurement, it takes the time that the standby has stored. */
    private static long completeMillis(LagTracker tracker, PeerStatus node, GroupStatus group) {
        NodeReport report = node.report();
        long measured =
                tracker.completeMillis(
                        Math.max(
                                group.commitIndexes().getOrDefault(node.nodeId(), -1L),
                                report == null ? -1 : report.appliedIndex()));
        return measured > 0 || report == null || report.ofStandby() == null
                ? measured
                : report.ofStandby().completeMillis();
    }

    private static StandbyStatus describe(
            Member member,
            PeerStatus node,
            long completeMillis,
            long nowMillis,
            boolean switching) {
        NodeReport report = node.currentReport();
        StandbyReport data = report == null ? null : report.ofStandby();
        Double lag = completeMillis == 0 ? null : Math.max(0, nowMillis - completeMillis) / 1e3;
        return new StandbyStatus(
                member.nodeId(),
                member.address(),
                role(report),
                node.report() == null ? null : node.report().version(),
                completeMillis == 0 ? null : completeMillis,
                lag,
                data != null && data.obstacle() == null && lag != null && lag < MAX_LAG_SECONDS,
                data == null ? null : data.obstacle() == null,
                data == null ? null : data.obstacle(),
                data == null ? List.of() : data.gaps(),
                switching);
    }

    private static String role(@Nullable NodeReport report) {
        if (report == null) {
            return ClusterView.UNREACHABLE;
        }
        return report.role() == NodeRole.PASSIVE ? StandbyStatus.ROLE : report.role().text();
    }

    private static String problem(StandbyStatus standby, PeerStatus node) {
        NodeReport report = node.currentReport();
        if (report == null) {
            return " is unreachable" + (node.problem() == null ? "" : ": " + node.problem());
        }
        String copy = report.copy() == null ? "" : " (" + report.copy() + ")";
        if (standby.obstacle() != null) {
            return " cannot be promoted, because " + standby.obstacle() + copy;
        }
        return standby.lagSeconds() == null
                ? " has not caught up with the active node" + copy
                : " may lack what was acknowledged in the last %.0f s%s"
                        .formatted(standby.lagSeconds(), copy);
    }
}
