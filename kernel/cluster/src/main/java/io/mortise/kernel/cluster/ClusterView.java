// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.ClusterStatus.NodeStatus;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.partition.core.DiskGuard;
import io.mortise.spi.admin.Administration.Alarm;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Derives the status of the cluster from the group's status and the nodes' reports. Not
 * thread-safe.
 */
final class ClusterView {
    /** A member is in sync if it has had all committed entries within this time. */
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The end of each warning about a setting that differs between nodes. */
    static final String MUST_BE_EQUAL = ", which must be equal on all nodes";

    private static final long MAX_CLOCK_SKEW_MILLIS = 1_000;
    private static final String UNREACHABLE = "unreachable";

    /**
     * The progress of one member.
     *
     * @param targetIndex the leader's commit index at {@code targetNanos}, which it must reach next
     * @param currentNanos the latest time for which it has all entries that were committed then
     */
    private record CatchUp(long targetIndex, long targetNanos, long currentNanos) {}

    private final List<Peer> configured;
    private final int nodeId;
    private final Map<Integer, CatchUp> catchUps = new HashMap<>();
    private final List<Alarm> alarms = new ArrayList<>();

    ClusterView(List<Peer> configured, int nodeId) {
        this.configured = configured;
        this.nodeId = nodeId;
    }

    /** Returns the current status. Call it regularly, because it tracks how long members lag. */
    ClusterStatus update(
            GroupStatus group,
            long checkpointIndex,
            NodeReport own,
            List<PeerStatus> peers,
            long nowNanos) {
        alarms.clear();
        Map<Integer, PeerStatus> all = new HashMap<>();
        all.put(nodeId, new PeerStatus(nodeId, true, own, 0, null));
        peers.forEach(peer -> all.put(peer.nodeId(), peer));
        List<NodeStatus> members = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (Peer peer : configured) {
            PeerStatus state =
                    all.getOrDefault(peer.id(), new PeerStatus(peer.id(), false, null, 0, null));
            NodeStatus member = describe(peer, state, group, nowNanos);
            members.add(member);
            addWarnings(member, state, own, group, warnings);
        }
        boolean hasActive =
                members.stream()
                        .anyMatch(
                                it -> it.id() == group.leader() && !it.role().equals(UNREACHABLE));
        int majority = configured.size() / 2 + 1;
        if (!hasActive) {
            warnings.addFirst(
                    alarm(
                            "no-leader",
                            "no node is active: an election needs "
                                    + majority
                                    + " of the "
                                    + configured.size()
                                    + " nodes, and the first one needs all"));
        } else if (members.stream().filter(NodeStatus::inSync).count() <= majority) {
            warnings.add("the cluster tolerates no further failure");
        }
        return new ClusterStatus(
                hasActive ? group.leader() : -1,
                group.term(),
                group.firstIndex(),
                checkpointIndex,
                members,
                warnings);
    }

    /** Returns the status of the group as far as the reports of the other nodes show it. */
    static GroupStatus reportedGroup(List<PeerStatus> peers) {
        GroupStatus newest = GroupStatus.UNKNOWN;
        Map<Integer, Long> applied = new HashMap<>();
        for (PeerStatus peer : peers) {
            NodeReport report = peer.report();
            if (peer.reachable() && report != null) {
                applied.put(peer.nodeId(), report.appliedIndex());
                if (report.role().equals("active") && report.term() > newest.term()) {
                    newest = new GroupStatus(peer.nodeId(), report.term(), 0, Map.of());
                }
            }
        }
        return new GroupStatus(newest.leader(), newest.term(), 0, applied);
    }

    /** Returns those warnings of the last update that are alarms. */
    List<Alarm> alarms() {
        return List.copyOf(alarms);
    }

    /** Raises an alarm, and returns its message. */
    private String alarm(String name, String message) {
        alarms.add(new Alarm(name, message));
        return message;
    }

    private NodeStatus describe(Peer peer, PeerStatus state, GroupStatus group, long nowNanos) {
        NodeReport report = state.report();
        String role =
                !state.reachable() || report == null ? UNREACHABLE : role(peer, report, group);
        long commitIndex = group.commitIndexes().getOrDefault(peer.id(), -1L);
        boolean inGroup = role.equals("active") || role.equals("passive");
        boolean caughtUp = hasCaughtUp(peer.id(), commitIndex, group, nowNanos);
        return new NodeStatus(
                peer.id(),
                ClusterConfig.address(peer.host(), peer.port()),
                role,
                report == null ? null : report.version(),
                commitIndex,
                inGroup && caughtUp);
    }

    /** Returns a node's role. A deposed node reopens, although its last report may not say so. */
    private static String role(Peer peer, NodeReport report, GroupStatus group) {
        boolean deposed =
                group.leader() >= 0 && group.leader() != peer.id() && report.term() <= group.term();
        return report.role().equals("active") && deposed ? "opening" : report.role();
    }

    private boolean hasCaughtUp(int id, long commitIndex, GroupStatus group, long nowNanos) {
        long leaderIndex = group.commitIndexes().getOrDefault(group.leader(), -1L);
        if (leaderIndex < 0) {
            catchUps.remove(id);
            return false;
        }
        CatchUp progress =
                catchUps.getOrDefault(
                        id, new CatchUp(leaderIndex, nowNanos, nowNanos - MAX_LAG_NANOS));
        if (commitIndex >= progress.targetIndex()) {
            progress =
                    new CatchUp(
                            leaderIndex,
                            nowNanos,
                            commitIndex >= leaderIndex ? nowNanos : progress.targetNanos());
        }
        catchUps.put(id, progress);
        return nowNanos - progress.currentNanos() < MAX_LAG_NANOS;
    }

    private void addWarnings(
            NodeStatus member,
            PeerStatus state,
            NodeReport own,
            GroupStatus group,
            List<String> warnings) {
        String node = "node " + member.id();
        NodeReport report = state.report();
        if (!state.reachable() || report == null) {
            warnings.add(
                    alarm(
                            "member-down",
                            node
                                    + " is unreachable"
                                    + (state.problem() == null ? "" : ": " + state.problem())));
            return;
        }
        if (report.copy() != null) {
            warnings.add(
                    alarm("replica-behind", node + " is copying what it lacks: " + report.copy()));
        } else if (report.role().equals("opening") && report.lastFailure() != null) {
            warnings.add(
                    alarm("member-down", node + " is reopening, because " + report.lastFailure()));
        } else if (!member.inSync() && group.leader() >= 0) {
            warnings.add(
                    alarm(
                            "replica-behind",
                            node
                                    + " has not caught up with the active node; if that persists,"
                                    + " see its log"));
        }
        if (report.fullDisk() != null) {
            warnings.add("new messages are refused, because on " + node + " " + report.fullDisk());
        }
        if (report.damage() != null) {
            warnings.add(
                    node
                            + " leaves clients to the other nodes, because it has damage in "
                            + report.damage());
        }
        if (Math.abs(state.clockSkewMillis()) > MAX_CLOCK_SKEW_MILLIS) {
            warnings.add(
                    alarm(
                            "clock-skew",
                            "the clock of "
                                    + node
                                    + " differs from this node's by more than 1 s, and delays and"
                                    + " expiry times shift by the difference at a failover"));
        }
        new TreeMap<>(own.settings())
                .forEach(
                        (name, value) -> {
                            if (!value.equals(report.settings().getOrDefault(name, value))) {
                                warnings.add(
                                        node
                                                + " differs from this node in "
                                                + name
                                                + MUST_BE_EQUAL);
                            }
                        });
    }

    /**
     * Returns the message for clients if a reachable node has a full disk, and null otherwise. A
     * follower cannot refuse a committed entry, so the leader refuses clients on its behalf.
     */
    static @Nullable String fullDisk(NodeReport own, List<PeerStatus> peers) {
        if (own.fullDisk() != null) {
            return "the disk is full. " + DiskGuard.REMEDY;
        }
        for (PeerStatus peer : peers) {
            NodeReport report = peer.report();
            if (peer.reachable() && report != null && report.fullDisk() != null) {
                return "the disk of node " + peer.nodeId() + " is full. " + DiskGuard.REMEDY;
            }
        }
        return null;
    }
}
