// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.MemberChanges.StoreRoster;
import io.mortise.kernel.cluster.member.Members;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.Predecessor;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.cluster.member.SiteSwitch;
import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerCall;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.cluster.replication.Replicator.Role;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * This node's part in moving the cluster to a standby. Thread-safe.
 *
 * <p>In a planned switch, the active node stores the request and stops as for a restart. The next
 * leader serves no client, so its log has everything that will ever be acknowledged. It seals the
 * switch with its commit index, and the standby takes over when it has reached that entry.
 *
 * <p>After a disaster, each standby agrees to only one promotion: its own, or that of the other
 * standby. So of two that reach each other, at most one takes over.
 */
public final class SiteSwitches {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The time for which the members serve no client before they abandon a switch. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long FIRST_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int NOBODY = -1;

    /** Goes to the active node if it is planned, and otherwise to the other standby. */
    record Request(int standby, boolean planned) {}

    /** Has either the node's roster, with the switch if that is planned, or a refusal. */
    record Response(@Nullable Roster roster, @Nullable String refusal) {}

    private static final PeerCall<Request, Response> CALL =
            PeerCall.json(FrameKind.SWITCH, Request.class, Response.class);

    private final ClusterNode node;
    private final Members members;
    private final Replicator replicator;
    private final Clock clock;
    private final CompletableFuture<Void> yielding = new CompletableFuture<>();
    private final CompletableFuture<Predecessor> promotion = new CompletableFuture<>();

    /** The standby to whose promotion this one has agreed. */
    private final AtomicInteger chosen = new AtomicInteger(NOBODY);

    SiteSwitches(ClusterNode node, Members members, Clock clock) {
        this.node = node;
        this.members = members;
        this.replicator = node.replicator();
        this.clock = clock;
    }

    /** Returns a stage that completes when this active node must stop cleanly and reopen. */
    public CompletionStage<Void> yielding() {
        return yielding;
    }

    /** Returns a stage that completes when this standby must take over. */
    public CompletionStage<Predecessor> promotion() {
        return promotion;
    }

    // On the standby.

    /**
     * Refuses a promotion after a disaster unless all members are known to be silent.
     *
     * @throws RefusedException if one answers
     */
    public void requireSilentMembers() {
        if (!await(() -> members.hasPolled(roster().nodes()), TIMEOUT.toNanos())) {
            throw new RefusedException(Reason.NOT_READY, "this node is still asking the members");
        }
        // A member that has just died counts as reachable until its last answer has expired.
        var _ =
                await(
                        () -> members.peers().stream().noneMatch(PeerStatus::reachable),
                        SILENCE_NANOS);
        for (PeerStatus member : members.peers()) {
            if (member.reachable()) {
                throw new RefusedException(
                        Reason.IN_USE,
                        "node %d of the first site answers. If its cluster works, add --planned, which loses nothing. Otherwise stop that node, or recover the cluster from it"
                                .formatted(member.nodeId()));
            }
            if (members.isIncompatible(member.nodeId())) {
                throw new RefusedException(
                        Reason.IN_USE,
                        "node %d of the first site answers and may serve clients, but %s. Correct that, or stop that node"
                                .formatted(member.nodeId(), member.problem()));
            }
        }
    }

    /**
     * Makes sure that no other standby that answers is promoted too. Blocks.
     *
     * @throws RefusedException if one is
     */
    public void excludeOtherStandbys() {
        requireAgreement(agree(node.nodeId()));
        try {
            for (Member other : roster().standbys()) {
                if (other.nodeId() != node.nodeId()) {
                    askToAgree(other);
                }
            }
        } catch (RefusedException refused) {
            chosen.set(NOBODY);
            throw refused;
        }
    }

    private void askToAgree(Member other) {
        PeerClient client =
                members.link()
                        .client(other.host(), other.port() + 1, Duration.ofNanos(SILENCE_NANOS));
        try {
            requireAgreement(client.await(CALL, new Request(node.nodeId(), /* planned= */ false)));
        } catch (IOException failed) {
            // The operator has accepted only the silence of a node that the preview names.
            if (members.standbys().stream()
                    .anyMatch(it -> it.nodeId() == other.nodeId() && it.reachable())) {
                throw new RefusedException(
                        Reason.BUSY,
                        "the standby node %d has just stopped answering, perhaps for its own promotion. Look at that node, and try again"
                                .formatted(other.nodeId()));
            }
        } finally {
            client.disconnect();
        }
    }

    private static void requireAgreement(Response response) {
        if (response.refusal() != null) {
            throw new RefusedException(Reason.IN_USE, response.refusal());
        }
    }

    private Response agree(int standbyId) {
        if (!members.known().isStandby()) {
            return new Response(null, "node " + node.nodeId() + " has been promoted");
        }
        int earlier = chosen.compareAndExchange(NOBODY, standbyId);
        return earlier == NOBODY || earlier == standbyId
                ? new Response(roster(), null)
                : new Response(
                        null,
                        "the standby node %d is being promoted. If it has failed for good, restart node %d and try again"
                                .formatted(earlier, node.nodeId()));
    }

    /** Takes over without the members. */
    public void promote() {
        promotion.complete(Predecessor.of(roster(), node.nodeId(), /* planned= */ false));
    }

    /**
     * Asks the active node to switch to this standby. Blocks until it has accepted.
     *
     * @throws RefusedException if it refuses or does not answer
     */
    public void requestSwitch() {
        Member active = roster().find(node.status().active());
        if (active == null) {
            throw new RefusedException(Reason.NOT_LEADER, "no node of the first site is active");
        }
        PeerClient client = members.link().client(active.host(), active.port() + 1, TIMEOUT);
        try {
            Response response = client.await(CALL, new Request(node.nodeId(), /* planned= */ true));
            if (response.roster() == null) {
                throw new RefusedException(Reason.BUSY, String.valueOf(response.refusal()));
            }
            members.known().learn(response.roster());
        } catch (IOException failed) {
            // The node may have stopped for the switch before its response was sent.
            if (!await(() -> roster().siteSwitch() != null, SILENCE_NANOS)) {
                throw new RefusedException(
                        Reason.BUSY,
                        "the active node did not answer: "
                                + failed.getMessage()
                                + ". 'mortise cluster status' shows whether the switch has begun");
            }
        } finally {
            client.disconnect();
        }
        // The caller follows the switch by the status, which lags behind the roster.
        var _ =
                await(
                        () -> node.status().standbys().stream().anyMatch(StandbyStatus::switching),
                        SILENCE_NANOS);
    }

    /**
     * Takes over if a switch to this node is sealed, and it has all entries. Call it regularly.
     *
     * @param stored the roster in this node's metadata, which a copy can bring before the entries
     */
    void check(@Nullable Roster stored) {
        SiteSwitch change = stored == null ? null : stored.siteSwitch();
        if (stored != null
                && change != null
                && change.sealed()
                && change.to() == node.nodeId()
                && stored.group().equals(roster().group())
                && replicator.role() == Role.PASSIVE
                && commitIndex(node.nodeId()) >= change.lastIndex()) {
            promotion.complete(Predecessor.of(roster(), node.nodeId(), /* planned= */ true));
        }
    }

    // On the members.

    /**
     * Answers the requests of standbys.
     *
     * @param serving returns true while this node is active and ready
     */
    void serve(Executor executor, BooleanSupplier serving) {
        members.link()
                .serve(
                        CALL,
                        executor,
                        it -> it.planned() ? begin(it.standby(), serving) : agree(it.standby()));
    }

    private Response begin(int standbyId, BooleanSupplier serving) {
        Roster roster = roster();
        if (!serving.getAsBoolean() || roster.siteSwitch() != null) {
            return new Response(null, "the active node is starting or stopping. Try again");
        }
        if (!await(() -> isInSync(standbyId), SILENCE_NANOS)) {
            return new Response(null, "the active node does not see this standby in sync");
        }
        Roster next = roster.withSwitch(new SiteSwitch(node.nodeId(), standbyId, -1));
        if (!store(next, "The cluster switches to the standby node " + standbyId)) {
            return new Response(null, "the members are changing. Try again");
        }
        yielding.complete(null);
        return new Response(next, null);
    }

    /**
     * Decides whether the elected node may serve clients, and seals or abandons a switch. Blocks.
     *
     * @return false if another site has taken over, or is about to
     */
    public boolean mayServe() {
        // After an outage of this site, a standby may have been promoted.
        var _ = await(() -> members.hasPolled(roster().standbys()), FIRST_POLL_NANOS);
        if (members.successor() != null || members.known().isSuperseded()) {
            return false;
        }
        for (SiteSwitch change; (change = roster().siteSwitch()) != null && !change.sealed(); ) {
            settle(change);
        }
        return roster().siteSwitch() == null;
    }

    private void settle(SiteSwitch change) {
        long lastIndex = Math.max(0, commitIndex(node.nodeId()));
        int id = change.to();
        boolean caughtUp =
                await(
                        () ->
                                replicator.role() != Role.ACTIVE
                                        || (commitIndex(id) >= lastIndex && isInSync(id)),
                        CATCH_UP_NANOS);
        if (caughtUp) {
            store(
                    roster().withSwitch(new SiteSwitch(change.from(), id, lastIndex)),
                    "The standby node " + id + " has all entries, and takes over");
        } else {
            store(
                    roster().withSwitch(null),
                    "The switch is abandoned, because node " + id + " has not caught up");
        }
    }

    private boolean isInSync(int standbyId) {
        StandbyStatus standby = node.status().standby(standbyId);
        return standby != null && standby.inSync();
    }

    private long commitIndex(int nodeId) {
        return replicator.status().commitIndexes().getOrDefault(nodeId, -1L);
    }

    private Roster roster() {
        return members.known().roster();
    }

    private boolean store(Roster next, String description) {
        return node.controller()
                .store(new StoreRoster(next, description))
                .toCompletableFuture()
                .join();
    }

    private boolean await(BooleanSupplier condition, long timeoutNanos) {
        long deadline = clock.nanoTime() + timeoutNanos;
        while (!condition.getAsBoolean()) {
            if (clock.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(this, POLL_NANOS);
        }
        return true;
    }
}
