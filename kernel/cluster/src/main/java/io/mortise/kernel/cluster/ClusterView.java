// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.ClusterStatus.NodeStatus;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Membership;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.NodeRole;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.spi.admin.Administration.Alarm;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Derives the status of the cluster from the group's status and the nodes' reports. Not
 * thread-safe.
 */
final class ClusterView {
    /** A member is in sync if it has had all committed entries within this time. */
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_CLOCK_SKEW_MILLIS = 1_000;
    static final String UNREACHABLE = "unreachable";

    /**
     * The progress of one member.
     *
     * @param targetIndex the leader's commit index at {@code targetNanos}, which it must reach next
     * @param currentNanos the latest time for which it has all entries that were committed then
     */
    private record CatchUp(long targetIndex, long targetNanos, long currentNanos) {}

    private final Supplier<List<Member>> roster;
    private final int nodeId;
    private final Map<Integer, CatchUp> catchUps = new HashMap<>();
    private final List<Alarm> alarms = new ArrayList<>();

    private final List<String> differences = new ArrayList<>();
    private @Nullable String joinWarning;

    ClusterView(Supplier<List<Member>> roster, int nodeId) {
        this.roster = roster;
        this.nodeId = nodeId;
    }

    /** Sets a warning that may explain why this node is not in sync, or null. */
    void warnUntilInSync(@Nullable String warning) {
        joinWarning = warning;
    }

    /** Returns the current status. Call it regularly, because it tracks how long members lag. */
    ClusterStatus update(
            GroupStatus group,
            long checkpointIndex,
            int featureLevel,
            NodeReport own,
            List<PeerStatus> peers,
            long nowNanos) {
        alarms.clear();
        differences.clear();
        Map<Integer, PeerStatus> all = new HashMap<>();
        all.put(nodeId, new PeerStatus(nodeId, true, own, 0, 0, null));
        peers.forEach(peer -> all.put(peer.nodeId(), peer));
        List<NodeStatus> members = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        List<Member> listed = roster.get();
        for (Member peer : listed) {
            PeerStatus state = all.getOrDefault(peer.nodeId(), PeerStatus.unknown(peer.nodeId()));
            NodeStatus member = describe(peer, state, group, nowNanos);
            members.add(member);
            addWarnings(peer.membership(), member, state, own, group, warnings);
        }
        if (joinWarning != null
                && members.stream().noneMatch(it -> it.id() == nodeId && it.inSync())) {
            warnings.addFirst(joinWarning);
        }
        warnings.addAll(NodeDifferences.plugins(all.values()));
        boolean hasActive =
                members.stream()
                        .anyMatch(
                                it ->
                                        it.id() == group.leader()
                                                && !it.role().equals(UNREACHABLE)
                                                && !it.role().equals(NodeRole.COPYING.text()));
        int voters = (int) listed.stream().filter(it -> !it.membership().isJoining()).count();
        int majority = voters / 2 + 1;
        int spare = (int) members.stream().filter(NodeStatus::inSync).count() - majority;
        if (!hasActive) {
            warnings.addFirst(
                    alarm(
                            "no-leader",
                            "no node is active: an election needs "
                                    + majority
                                    + " of the "
                                    + voters
                                    + " nodes, and the first one needs all"
                                    + (listed.stream()
                                                    .anyMatch(
                                                            it ->
                                                                    it.membership()
                                                                            == Membership.LEAVING)
                                            ? ". A leaving node may have lost its vote already"
                                            : "")));
        } else if (spare <= 0) {
            warnings.add("the cluster tolerates no further failure");
        }
        return new ClusterStatus(
                hasActive ? group.leader() : -1,
                group.term(),
                group.firstIndex(),
                checkpointIndex,
                featureLevel,
                hasActive ? Math.max(0, spare) : 0,
                members,
                List.of(),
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
                if (report.role() == NodeRole.ACTIVE && report.term() > newest.term()) {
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

    /**
     * Returns those warnings of the last update that name a setting which differs between nodes.
     */
    List<String> differences() {
        return List.copyOf(differences);
    }

    /** Raises an alarm, and returns its message. */
    private String alarm(String name, String message) {
        alarms.add(new Alarm(name, message));
        return message;
    }

    private NodeStatus describe(Member peer, PeerStatus state, GroupStatus group, long nowNanos) {
        NodeReport report = state.report();
        String role =
                !state.reachable() || report == null
                        ? UNREACHABLE
                        : role(peer, report, group).text();
        long commitIndex = group.commitIndexes().getOrDefault(peer.nodeId(), -1L);
        // A node reports the term 0 until a leader has reached it.
        boolean votes =
                report != null
                        && !peer.membership().isJoining()
                        && role(peer, report, group).isInGroup()
                        && report.term() > 0
                        && !report.health().truncated();
        if (!votes) {
            catchUps.remove(peer.nodeId());
        }
        return new NodeStatus(
                peer.nodeId(),
                peer.address(),
                role,
                state.reachable() && report != null ? report.resources() : null,
                report == null ? null : report.version(),
                commitIndex,
                votes
                        && hasCaughtUp(peer.nodeId(), commitIndex, group, nowNanos)
                        && state.reachable(),
                report == null ? null : report.maxFeatureLevel(),
                peer.directoryId(),
                peer.membership().text(),
                report == null ? List.of() : report.inventory().keys(),
                report != null && role.equals(NodeRole.PASSIVE.text())
                        ? report.standby().text()
                        : null);
    }

    /** Returns a node's role. A deposed node reopens, although its last report may not say so. */
    private static NodeRole role(Member peer, NodeReport report, GroupStatus group) {
        boolean deposed =
                group.leader() >= 0
                        && group.leader() != peer.nodeId()
                        && report.term() <= group.term();
        return report.role() == NodeRole.ACTIVE && deposed ? NodeRole.OPENING : report.role();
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
            Membership membership,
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
        } else if (report.role() == NodeRole.OPENING && report.lastFailure() != null) {
            warnings.add(
                    alarm("member-down", node + " is reopening, because " + report.lastFailure()));
        } else if (membership.isJoining()) {
            warnings.add(
                    alarm(
                            "replica-behind",
                            node
                                    + " does not vote yet"
                                    + (membership == Membership.JOINING
                                            ? ". A new node is added when all voters are in sync,"
                                                    + " so start or remove any that is down"
                                            : "")));
        } else if (report.health().truncated()) {
            warnings.add(
                    alarm(
                            "replica-behind",
                            node
                                    + " has lost the end of its Raft log, as after a power loss."
                                    + " Until it has caught up, an election that needs its vote"
                                    + " waits for all nodes"));
        } else if (!member.inSync() && group.commitIndexes().containsKey(group.leader())) {
            warnings.add(
                    alarm(
                            "replica-behind",
                            node
                                    + " has not caught up with the active node; if that persists,"
                                    + " see its log"));
        }
        if (report.maxFeatureLevel() < own.maxFeatureLevel()) {
            warnings.add(
                    node
                            + " runs the older release "
                            + report.version()
                            + ", so newer features stay off until it is upgraded");
        }
        if (report.fullDisk() != null) {
            warnings.add(
                    member.inSync()
                            ? "new messages are refused, because on "
                                    + node
                                    + " "
                                    + report.fullDisk()
                            : node + " cannot catch up while its disk is full");
        }
        if (report.health().suspendedLog() != null) {
            warnings.add(
                    alarm(
                            "write-failed",
                            node
                                    + " has taken "
                                    + report.health().suspendedLog()
                                    + " out of service, because several nodes cannot write it. The"
                                    + " Raft log keeps its messages and grows. Correct the cause in"
                                    + " the node's log, or delete the topic"));
        }
        if (report.health().slowDisk() != null) {
            warnings.add(
                    alarm("slow-disk", node + " has a slow disk: " + report.health().slowDisk()));
        }
        if (report.damage() != null) {
            warnings.add(
                    alarm(
                            "replica-damaged",
                            node
                                    + (member.id() == group.leader()
                                            ? " has damage in "
                                            : " leaves clients to the other nodes, because it has"
                                                    + " damage in ")
                                    + report.damage()));
        }
        if (report.health().divergence() != null) {
            warnings.add(
                    alarm(
                            "replica-damaged",
                            node
                                    + " had records that differ from the cluster's, so acknowledged"
                                    + " messages may have been lost: "
                                    + report.health().divergence()
                                    + ". It copies all partitions by itself; restart it to clear"
                                    + " this alarm"));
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
        List<String> settings = NodeDifferences.settings(member.id(), report, own);
        differences.addAll(settings);
        warnings.addAll(settings);
    }
}
