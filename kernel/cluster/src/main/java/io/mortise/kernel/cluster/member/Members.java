// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.member.DirectoryContents.Owner;
import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings this node into its cluster, and monitors the other nodes over the peer link. Thread-safe.
 */
public final class Members implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Members.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long WAITING_LOG_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String SUPERSEDED =
            "a standby of this cluster was promoted, so this node does not serve again. Its data is"
                    + " unchanged, and 'mortise cluster recover --force' makes it readable. To"
                    + " follow the other site, start it with an empty data directory and 'roles:"
                    + " [standby]'";

    /**
     * What this node tells the others. The suppliers are called on the link's event loop, possibly
     * before {@link #open} returns, and must not block.
     */
    public record LocalNode(
            Supplier<NodeReport> report,
            Supplier<DirectoryContents> contents,
            int maxFeatureLevel) {}

    /** A node that may be admitted, and has answered at its address. */
    public record Applicant(Member member, NodeReport report) {}

    private final KnownMembers known;
    private final LocalNode node;
    private final FoundingRules rules;
    private final Admissions admissions;
    private final Scheduler scheduler;
    private final Clock clock;
    private final StatusResponder responder;
    private final PeerLink link;
    private final long openedNanos;
    private final Map<Integer, PeerMonitor> monitors = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    private final CompletableFuture<Refusal> removal = new CompletableFuture<>();
    private final CompletableFuture<Void> demotion = new CompletableFuture<>();
    private volatile List<Registration> timers = List.of();

    /** Held while a file is written, so that no write follows {@link #close}. */
    private final ReentrantLock writing = new ReentrantLock();

    private volatile boolean closed;

    private Members(
            List<Peer> configured,
            KnownMembers known,
            @Nullable ClusterKey key,
            LocalNode node,
            Scheduler scheduler,
            Clock clock) {
        Member self = known.self();
        this.known = known;
        this.node = node;
        this.rules = new FoundingRules(self.id(), configured);
        this.admissions = new Admissions(known, clock);
        this.scheduler = scheduler;
        this.clock = clock;
        this.responder = new StatusResponder(known, rules.peers(), admissions, node, clock);
        this.link = PeerLink.open(self.host(), self.port() + 1, key);
        link.serve(StatusRequest.CALL, Runnable::run, responder::respond);
        this.openedNanos = clock.nanoTime();
    }

    /**
     * Binds the peer link and starts to poll the other nodes, without waiting for them.
     *
     * @param key the cluster's key, or null for plaintext
     * @throws RefusedException if the port cannot be bound
     */
    public static Members open(
            List<Peer> configured,
            KnownMembers known,
            @Nullable ClusterKey key,
            LocalNode node,
            Scheduler scheduler,
            Clock clock) {
        var members = new Members(configured, known, key, node, scheduler, clock);
        try {
            members.start();
        } catch (RuntimeException failure) {
            members.close();
            throw failure;
        }
        return members;
    }

    private void start() {
        if (!known.hasEntered()) {
            LOG.info(
                    "Waiting for the other nodes of {} to found the cluster or admit this node",
                    rules.peers());
        } else if (!known.isRemoved() && !known.isSuperseded()) {
            entered.complete(null);
        }
        poll();
        timers =
                List.of(
                        // A standby's measurement of its lag is only as recent as its last poll.
                        scheduler.repeat(this::poll, POLL_NANOS / (known.isStandby() ? 2 : 1)),
                        scheduler.repeat(this::store, POLL_NANOS),
                        scheduler.repeat(this::logWaiting, WAITING_LOG_NANOS));
    }

    /**
     * Returns a stage that completes once this directory is a member. It fails with a {@link
     * RefusedException} if this node must not join, if its files cannot be stored, or if this
     * instance is closed first.
     */
    public CompletionStage<Void> entered() {
        return entered;
    }

    /**
     * Returns a stage that completes when this directory has been removed or replaced, when a
     * standby has been promoted, or when the cluster runs a release that is too old.
     */
    public CompletionStage<Refusal> removal() {
        return removal;
    }

    /**
     * Returns a stage that completes when this node must take a new identity, to become a standby
     * of the site to which its cluster has switched.
     */
    public CompletionStage<Void> demotion() {
        return demotion;
    }

    public KnownMembers known() {
        return known;
    }

    public PeerLink link() {
        return link;
    }

    /** Returns the status of every other member, sorted by node id. Does not block. */
    public List<PeerStatus> peers() {
        return others(known.roster().members());
    }

    /** Like {@link #peers}, for the standbys. */
    public List<PeerStatus> standbys() {
        return others(known.roster().standbys());
    }

    /** Returns true if each other one of these nodes has been asked, with or without success. */
    public boolean hasPolled(List<Member> nodes) {
        return others(nodes).stream()
                .map(it -> monitors.get(it.nodeId()))
                .allMatch(it -> it != null && it.hasPolled());
    }

    /** Returns true if a node answers, but with another key or protocol. */
    public boolean isIncompatible(int nodeId) {
        PeerMonitor monitor = monitors.get(nodeId);
        return monitor != null && monitor.isIncompatible();
    }

    /** Returns the roster of a promoted standby of this cluster that answers, or null. */
    public @Nullable Roster successor() {
        for (StatusResponse response : currentResponses().values()) {
            Roster roster = response.roster();
            if (roster != null
                    && roster.predecessor() != null
                    && known.hasEntered()
                    && roster.predecessor().groups().anyMatch(known.roster().group()::equals)) {
                return roster;
            }
        }
        return null;
    }

    private List<PeerStatus> others(List<Member> nodes) {
        return nodes.stream()
                .map(Member::nodeId)
                .filter(id -> id != rules.self().nodeId())
                .map(this::status)
                .toList();
    }

    private PeerStatus status(int nodeId) {
        PeerMonitor monitor = monitors.get(nodeId);
        return monitor == null ? PeerStatus.unknown(nodeId) : monitor.status();
    }

    /**
     * Returns true if a majority of the voters answers with a release that supports the minimum
     * feature level, and no node with an older one.
     */
    public boolean isMajorityUpgraded() {
        List<PeerStatus> voters =
                peers().stream().filter(it -> known.roster().hasVoter(it.nodeId())).toList();
        long upgraded = voters.stream().filter(it -> it.reachable() && it.report() != null).count();
        return 2 * (upgraded + 1) > voters.size() + 1
                && monitors.values().stream().noneMatch(PeerMonitor::isOutdated);
    }

    /** Returns the nodes that wait for this active node to admit them. */
    public List<Applicant> applicants() {
        Map<Integer, StatusResponse> responses = currentResponses();
        List<Applicant> found = new ArrayList<>();
        for (Member member : admissions.applicants()) {
            StatusResponse response = responses.get(member.nodeId());
            if (response != null
                    && response.report() != null
                    && response.members().isEmpty()
                    && response.directoryId().equals(member.directoryId())) {
                found.add(new Applicant(member, response.report()));
            }
        }
        return found;
    }

    /**
     * Returns true if all nodes but one are empty and that one has not answered, as before a single
     * node is restarted to found the cluster.
     */
    public boolean awaitsFounder() {
        Collection<StatusResponse> responses = currentResponses().values();
        return !known.hasEntered()
                && !known.isStandby()
                && node.contents().get().owner() == Owner.NOBODY
                && responses.size() == rules.configured().size() - 2
                && responses.stream()
                        .allMatch(
                                it ->
                                        it.members().isEmpty()
                                                && it.contents().owner() == Owner.NOBODY);
    }

    /** Describes what this node waits for before it can enter a cluster, or returns null. */
    public @Nullable String waitingFor() {
        if (known.hasEntered()) {
            return null;
        }
        if (known.isStandby()) {
            return "this standby waits until an active node admits it. That node must reach it at "
                    + known.self().address()
                    + ", and the cluster needs feature level "
                    + FeatureLevel.SAFE_DEFAULTS.number();
        }
        boolean clusterExists =
                node.contents().get().owner() == Owner.MEMBER
                        || currentResponses().values().stream()
                                .anyMatch(
                                        it ->
                                                !it.members().isEmpty()
                                                        || it.contents().owner() == Owner.MEMBER);
        return clusterExists
                ? "this node waits until an active node admits it. That node must reach it at "
                        + known.self().address()
                        + ". If a majority of the members is lost, see 'mortise cluster recover"
                        + " --help'"
                : "all nodes must run to found the cluster";
    }

    private void poll() {
        Map<Integer, Peer> wanted = known.addresses();
        admissions.applicants().forEach(it -> wanted.putIfAbsent(it.nodeId(), it.peer()));
        wanted.remove(rules.self().nodeId());
        for (PeerMonitor monitor : List.copyOf(monitors.values())) {
            if (!wanted.containsValue(monitor.peer())) {
                monitors.remove(monitor.peer().id());
                monitor.stop();
            }
        }

        for (Peer peer : wanted.values()) {
            PeerMonitor monitor =
                    monitors.computeIfAbsent(
                            peer.id(),
                            _ ->
                                    new PeerMonitor(
                                            peer,
                                            link.client(peer.host(), peer.port() + 1),
                                            known,
                                            clock,
                                            this::onResponse));
            scheduler.execute(() -> monitor.poll(request(monitor.status())));
        }
    }

    private StatusRequest request(PeerStatus peer) {
        if (!known.hasEntered()) {
            return new StatusRequest(
                    new Admissions.Application(
                            known.self(), node.contents().get(), node.maxFeatureLevel()),
                    null);
        }
        Roster roster = known.committed();
        return roster == null || peer.reachable() || roster.find(peer.nodeId()) == null
                ? StatusRequest.EMPTY
                : new StatusRequest(null, roster);
    }

    private void onResponse() {
        if (!entered.isDone()) {
            scheduler.execute(this::store);
        }
    }

    /** Stores what this node has learnt of its own membership and that of others. */
    private void store() {
        writing.lock();
        try {
            if (closed || entered.isCompletedExceptionally() || removal.isDone()) {
                return;
            }
            Refusal outdated = outdatedCluster();
            Roster successor = successor();
            if (outdated != null) {
                entered.completeExceptionally(outdated.asException());
                removal.complete(outdated);
            } else if (successor != null && demotesThisNode(successor)) {
                demotion.complete(null);
            } else if (successor != null || known.isSuperseded()) {
                known.markSuperseded();
                removal.complete(new Refusal(Reason.INVALID_CONFIG, SUPERSEDED));
            } else if (!known.hasEntered()) {
                tryToEnter();
            } else if (known.save()) {
                removal.complete(
                        new Refusal(
                                Reason.INVALID_CONFIG,
                                "node %d was removed from its cluster, or replaced by another data directory. To add it again, start it with an empty data directory and empty logs.directories"
                                        .formatted(rules.self().nodeId())));
            }
        } catch (RefusedException refused) {
            entered.completeExceptionally(refused);
        } catch (IOException failure) {
            LOG.debug("Cannot store the members; retrying", failure);
            entered.completeExceptionally(
                    new RefusedException(
                            Reason.STORAGE_FAILED,
                            "cannot write to the folder cluster in the data directory: "
                                    + failure));
        } finally {
            writing.unlock();
        }
    }

    /** Only the data of the last predecessor is a prefix of the successor's. */
    private boolean demotesThisNode(Roster successor) {
        Predecessor last = successor.predecessor();
        return last != null
                && last.group().equals(known.roster().group())
                && successor.demotes(known.self());
    }

    /**
     * Returns a refusal if another node runs a release below the minimum, and the cluster's level
     * still allows that. Otherwise such a node is only unreachable, and cannot stop the others.
     */
    private @Nullable Refusal outdatedCluster() {
        PeerMonitor outdated =
                monitors.values().stream().filter(PeerMonitor::isOutdated).findAny().orElse(null);
        boolean raised =
                Stream.concat(
                                Stream.of(node.contents().get()),
                                currentResponses().values().stream().map(StatusResponse::contents))
                        .anyMatch(it -> it.featureLevel() >= FeatureLevel.MINIMUM.number());
        return outdated == null || raised
                ? null
                : new Refusal(
                        Reason.INVALID_CONFIG,
                        "node %d runs a release before %s. Either upgrade all nodes to %2$s first, or stop all nodes and upgrade them at once"
                                .formatted(outdated.peer().id(), FeatureLevel.MINIMUM_RELEASE));
    }

    private void tryToEnter() throws IOException {
        if (known.isStandby() && node.contents().get().owner() == Owner.SINGLE_NODE) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "this standby has the data of a single node. To serve that data, remove roles"
                            + " and the section 'cluster'; otherwise start with an empty data"
                            + " directory");
        }
        // Members that cluster.peers lacks need two polls to make themselves known.
        boolean mayFound =
                !responder.isClaimed() && clock.nanoTime() - openedNanos > 2 * POLL_NANOS;
        FoundingRules.Entrance entrance =
                rules.decide(
                        node.contents().get().owner(),
                        known.isStandby(),
                        mayFound,
                        currentResponses());
        if (entrance != null) {
            known.enter(entrance.founders(), entrance.roster());
            LOG.info(
                    "The members of the cluster are {}",
                    known.roster().members().stream().map(Member::id).toList());
            if (!known.isRemoved()) {
                entered.complete(null);
            }
        }
    }

    private Map<Integer, StatusResponse> currentResponses() {
        Map<Integer, StatusResponse> responses = new TreeMap<>();
        for (PeerMonitor monitor : monitors.values()) {
            StatusResponse response = monitor.currentResponse();
            if (response != null) {
                responses.put(monitor.peer().id(), response);
            }
        }
        return responses;
    }

    private void logWaiting() {
        String cause = waitingFor();
        if (cause != null) {
            LOG.warn(
                    "Still waiting: {}{}",
                    cause,
                    peers().stream()
                            .filter(peer -> !peer.reachable())
                            .map(
                                    peer ->
                                            "; node "
                                                    + peer.nodeId()
                                                    + " is unreachable ("
                                                    + peer.problem()
                                                    + ")")
                            .collect(Collectors.joining()));
        }
    }

    /** Stops polling, closes the peer link and joins its thread. */
    @Override
    public void close() {
        writing.lock();
        try {
            closed = true;
        } finally {
            writing.unlock();
        }
        timers.forEach(Registration::close);
        monitors.values().forEach(PeerMonitor::stop);
        link.close();
        entered.completeExceptionally(
                new RefusedException(
                        Reason.SHUTTING_DOWN, "the node stopped before it entered a cluster"));
    }
}
