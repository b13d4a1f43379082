// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.group.Voters;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.MemberChanges;
import io.mortise.kernel.cluster.member.MemberChanges.ChangeVoters;
import io.mortise.kernel.cluster.member.MemberChanges.HandOver;
import io.mortise.kernel.cluster.member.MemberChanges.StoreRoster;
import io.mortise.kernel.cluster.member.Members;
import io.mortise.kernel.cluster.member.Membership;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.cluster.replication.Replicator.Role;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.runtime.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Takes the active node's steps that change the cluster, one at a time: its feature level, its
 * members and its section {@code topics}. Thread-safe.
 */
final class ClusterController {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterController.class);

    /** The request that removes the active node must get its response before the handover. */
    private static final int CHECKS_BEFORE_HANDOVER = 4;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MAX_POLLS = 250;

    private final Members members;
    private final Replicator replicator;
    private final Metadata metadata;
    private final GroupLog log;
    private final FeatureLevelRaiser levels;

    /** An entry at or after the last roster that this node has stored. */
    private volatile long rosterIndex = -1;

    // Used only by the task that calls check.
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private int handoverChecks;

    ClusterController(Members members, Replicator replicator, GroupLog log, Clock clock) {
        this.members = members;
        this.replicator = replicator;
        this.metadata = replicator.metadata();
        this.log = log;
        this.levels = new FeatureLevelRaiser(metadata, clock);
    }

    /**
     * Raises the feature level as far as the members support it. A level below the minimum stays
     * until a majority is known to run a supported release, and no node an older one. The minimum
     * then applies to the absent members too.
     */
    CompletionStage<?> raiseFeatureLevel() {
        return hasMinimumLevel() || members.isMajorityUpgraded()
                ? levels.raise(peersThatStay())
                : CompletableFuture.completedFuture(null);
    }

    boolean hasMinimumLevel() {
        return metadata.featureLevel().includes(FeatureLevel.MINIMUM);
    }

    /**
     * A replacement counts in place of its lost disk, or a damaged cluster could never be repaired.
     */
    private List<PeerStatus> peersThatStay() {
        Map<Integer, PeerStatus> peers = new TreeMap<>();
        members.peers().forEach(it -> peers.put(it.nodeId(), it));
        members.standbys().forEach(it -> peers.put(it.nodeId(), it));
        for (Members.Applicant applicant : members.applicants()) {
            peers.computeIfPresent(
                    applicant.member().nodeId(),
                    (id, _) -> new PeerStatus(id, true, applicant.report(), 0, 0, null));
        }
        for (Member member : members.known().roster().members()) {
            if (member.membership() == Membership.LEAVING) {
                peers.remove(member.nodeId());
            }
        }
        return List.copyOf(peers.values());
    }

    /** Begins the next step, unless one is running. One thread at a time calls this. */
    void check(ClusterStatus status, NodeReport own) {
        if (members.known().roster().siteSwitch() != null) {
            return;
        }
        raiseFeatureLevel();
        if (running.isDone() && hasMinimumLevel()) {
            running =
                    nextStep(changes(status), own)
                            .whenComplete(
                                    (_, failure) -> {
                                        if (failure != null && replicator.role() == Role.ACTIVE) {
                                            LOG.warn(
                                                    "A change of the cluster has failed; retrying:"
                                                            + " {}",
                                                    PlainFailure.text(
                                                            Objects.requireNonNullElse(
                                                                    failure.getCause(), failure)));
                                        }
                                    })
                            .toCompletableFuture();
        }
    }

    private CompletionStage<?> nextStep(MemberChanges changes, NodeReport own) {
        String topics = own.inventory().topics();
        if (mayStoreTopics(topics)
                && ClusterDefinitions.isReadableAt(metadata.featureLevel(), topics)) {
            return metadata.change(
                            _ -> new Change<>(List.of(ClusterDefinitions.putTopics(topics)), true))
                    .thenRun(() -> LOG.info("The cluster's section topics is {}", topics));
        }
        Roster roster = changes.roster();
        if (!roster.equals(members.known().committed())) {
            return store(
                    new StoreRoster(
                            roster.with(members.known().self()),
                            "Stored the addresses of the members"));
        }
        for (Members.Applicant applicant : members.applicants()) {
            StoreRoster admission = changes.admit(applicant.member());
            if (admission != null
                    && (admission.next().standbys().isEmpty()
                            || metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS))
                    && applicant.report().maxFeatureLevel() >= metadata.featureLevel().number()) {
                return store(admission);
            }
        }
        return switch (changes.next()) {
            case StoreRoster step -> store(step);
            case ChangeVoters step -> log.changeVoters(changes.voters().ids(), step.next());
            case HandOver _ -> handOver();
            case null -> CompletableFuture.completedFuture(null);
        };
    }

    /** A joining member counts too: it may be the only one whose retention keeps the history. */
    private boolean mayStoreTopics(String own) {
        String stored = ClusterDefinitions.topicsText(metadata.image());
        return stored == null
                || (!stored.equals(own)
                        && members.peers().stream()
                                .allMatch(
                                        it ->
                                                it.reachable()
                                                        && it.report() != null
                                                        && own.equals(
                                                                it.report().inventory().topics())));
    }

    private CompletionStage<?> handOver() {
        if (++handoverChecks > CHECKS_BEFORE_HANDOVER) {
            replicator.failed("it is being removed");
        }
        return CompletableFuture.completedFuture(null);
    }

    private MemberChanges changes(ClusterStatus status) {
        Roster roster = members.known().roster();
        Voters voters = log.voters();
        MemberId self = members.known().self().id();
        Map<Integer, Long> committed = log.status().commitIndexes();
        Set<MemberId> current = new HashSet<>(Set.of(self));
        Set<MemberId> copied = new HashSet<>();
        for (PeerStatus peer : members.peers()) {
            Member member = roster.find(peer.nodeId());
            NodeReport report = peer.report();
            if (member == null
                    || !peer.reachable()
                    || report == null
                    || !report.role().isInGroup()) {
                continue;
            }
            if (report.appliedIndex() >= 0) {
                copied.add(member.id());
            }
            boolean informed =
                    committed.getOrDefault(member.nodeId(), -1L)
                            >= Math.max(rosterIndex, voters.settled() ? voters.index() : -1);
            if (informed && (member.membership().isJoining() || status.isInSync(member.nodeId()))) {
                current.add(member.id());
            }
        }
        return new MemberChanges(roster, voters, self, current, copied);
    }

    /** Completes with false if the roster has changed since the step was chosen. */
    CompletionStage<Boolean> store(StoreRoster step) {
        return metadata.change(
                        image -> {
                            Roster stored = ClusterDefinitions.roster(image);
                            return (stored == null ? 0 : stored.version()) + 1
                                            == step.next().version()
                                    ? new Change<>(
                                            List.of(ClusterDefinitions.put(step.next())), true)
                                    : new Change<>(List.of(), false);
                        })
                .thenApply(
                        stored -> {
                            if (stored) {
                                rosterIndex =
                                        log.status()
                                                .commitIndexes()
                                                .getOrDefault(members.known().self().nodeId(), -1L);
                                LOG.info("{}", step.description());
                            }
                            return stored;
                        });
    }

    /**
     * Marks a member as leaving. Blocks.
     *
     * @throws RefusedException if the cluster could not continue without it
     */
    void remove(int nodeId, Supplier<ClusterStatus> status) {
        // Checked first, so that a refused request stores nothing.
        var _ = confirmedChanges(status).remove(nodeId);
        // Only the confirmation of a new entry shows that a member has not just died.
        store(
                        new StoreRoster(
                                members.known().roster().with(members.known().self()),
                                "Checking whether node " + nodeId + " can be removed"))
                .toCompletableFuture()
                .join();
        while (!store(confirmedChanges(status).remove(nodeId)).toCompletableFuture().join()) {
            LOG.debug("The roster has changed during the removal of node {}; retrying", nodeId);
        }
    }

    /** Gives the members that seem to be in sync a few seconds to confirm the last roster. */
    private MemberChanges confirmedChanges(Supplier<ClusterStatus> status) {
        for (int polls = 0; ; polls++) {
            ClusterStatus now = status.get();
            MemberChanges changes = changes(now);
            if (polls == MAX_POLLS
                    || changes.roster().members().stream()
                            .allMatch(
                                    it ->
                                            !now.isInSync(it.nodeId())
                                                    || changes.current().contains(it.id()))) {
                return changes;
            }
            LockSupport.parkNanos(this, POLL_NANOS);
        }
    }
}
