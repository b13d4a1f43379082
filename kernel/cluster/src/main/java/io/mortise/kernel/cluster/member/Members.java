// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.mortise.kernel.cluster.peer.ClusterKey;
import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Determines the members of the cluster and monitors the other nodes over the peer link.
 * Thread-safe.
 */
public final class Members implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Members.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long WAITING_LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterConfig config;
    private final MemberStore store;
    private final FoundingRules rules;
    private final Scheduler scheduler;
    private final PeerLink link;
    private final List<PeerMonitor> monitors = new ArrayList<>();
    private final List<Registration> timers = new ArrayList<>();
    private final CompletableFuture<List<Member>> founded = new CompletableFuture<>();

    /**
     * True until the member list is stored, founding fails or this instance is closed. Guarded by
     * this, which is held while the list is written, so that no write follows {@link #close}.
     */
    private boolean founding;

    private Members(
            ClusterConfig config,
            MemberStore store,
            FoundingRules rules,
            Scheduler scheduler,
            PeerLink link) {
        this.config = config;
        this.store = store;
        this.rules = rules;
        this.scheduler = scheduler;
        this.link = link;
    }

    /**
     * Binds the peer link and starts to poll the other nodes, without waiting for them.
     *
     * @param key the cluster's key, or null for plaintext
     * @param files the existing directory {@code cluster} of the data directory
     * @param report supplies this node's report. It is called on the link's event loop, possibly
     *     before this method returns, and must not block.
     * @throws RefusedException if the port cannot be bound, or if the stored files are damaged or
     *     contradict the configuration
     */
    public static Members open(
            ClusterConfig config,
            int nodeId,
            @Nullable ClusterKey key,
            FileLayer files,
            Supplier<NodeReport> report,
            Scheduler scheduler,
            Clock clock,
            RandomGenerator random)
            throws IOException {
        Peer self =
                config.peers().stream()
                        .filter(peer -> peer.id() == nodeId)
                        .findFirst()
                        .orElseThrow();
        Set<Integer> nodeIds = config.peers().stream().map(Peer::id).collect(toUnmodifiableSet());
        List<String> peers =
                config.peers().stream()
                        .map(peer -> ClusterConfig.format(peer).toLowerCase(Locale.ROOT))
                        .toList();
        MemberStore store = MemberStore.open(files, nodeId, nodeIds, random);
        var rules = new FoundingRules(nodeId, store.directoryId(), nodeIds, peers);
        var responder = new StatusResponder(rules, store, report, clock);
        PeerLink link = PeerLink.open(self.host(), self.port() + 1, key, responder);
        var members = new Members(config, store, rules, scheduler, link);
        try {
            members.start(clock);
        } catch (RuntimeException failure) {
            members.close();
            throw failure;
        }
        return members;
    }

    private synchronized void start(Clock clock) {
        for (Peer peer : config.peers()) {
            if (peer.id() != rules.nodeId()) {
                var client = link.client(peer.host(), peer.port() + 1);
                monitors.add(new PeerMonitor(peer, client, store, clock, this::onResponse));
            }
        }
        founding = store.members().isEmpty();
        if (founding) {
            LOG.info("Waiting for the other nodes of {} to found the cluster", rules.peers());
            timers.add(scheduler.repeat(this::logMissingPeers, WAITING_LOG_NANOS));
        } else {
            founded.complete(memberList());
        }
        for (PeerMonitor monitor : monitors) {
            scheduler.execute(monitor::poll);
            timers.add(scheduler.repeat(monitor::poll, POLL_NANOS));
        }
    }

    /**
     * Returns the members, sorted by node id, once this directory has stored them. The stage is
     * already complete if they were stored earlier, and otherwise completes on the scheduler. It
     * fails with a {@link RefusedException} if this node must not join, if the list cannot be
     * stored, or if this instance is closed first.
     */
    public CompletionStage<List<Member>> founded() {
        return founded;
    }

    public PeerLink link() {
        return link;
    }

    /** Returns the status of every other node, sorted by node id. Does not block. */
    public List<PeerStatus> peers() {
        return monitors.stream().map(PeerMonitor::status).toList();
    }

    private void onResponse() {
        if (!founded.isDone()) {
            scheduler.execute(this::tryToFound);
        }
    }

    /** Completes the stage outside the lock, because its dependents start the node. */
    private void tryToFound() {
        try {
            if (storeMembersIfKnown()) {
                List<Member> members = memberList();
                LOG.info(
                        "The members of the cluster are {}",
                        members.stream().map(Member::raftId).toList());
                founded.complete(members);
            }
        } catch (RefusedException refused) {
            founded.completeExceptionally(refused);
        }
    }

    private synchronized boolean storeMembersIfKnown() {
        if (!founding) {
            return false;
        }
        // An exception below ends the founding for good.
        founding = false;
        Map<Integer, String> members = rules.decide(currentResponses());
        if (members == null) {
            founding = true;
            return false;
        }
        try {
            store.storeMembers(members);
            return true;
        } catch (IOException failure) {
            throw new RefusedException(
                    Reason.STORAGE_FAILED,
                    "cannot write the file cluster/members in the data directory: " + failure);
        }
    }

    private Map<Integer, StatusResponse> currentResponses() {
        Map<Integer, StatusResponse> responses = new TreeMap<>();
        for (PeerMonitor monitor : monitors) {
            StatusResponse response = monitor.currentResponse();
            if (response != null) {
                responses.put(monitor.peer().id(), response);
            }
        }
        return responses;
    }

    private List<Member> memberList() {
        Map<Integer, String> ids = store.members();
        return config.peers().stream()
                .map(
                        peer ->
                                new Member(
                                        peer.id(),
                                        requireNonNull(ids.get(peer.id())),
                                        peer.host(),
                                        peer.port()))
                .toList();
    }

    private void logMissingPeers() {
        if (founded.isDone()) {
            return;
        }
        String missing =
                peers().stream()
                        .filter(peer -> !peer.reachable())
                        .map(peer -> "node " + peer.nodeId() + " (" + peer.problem() + ")")
                        .collect(joining(", "));
        if (!missing.isEmpty()) {
            LOG.warn("All nodes must run to found the cluster; still waiting for {}", missing);
        }
    }

    /** Stops polling, closes the peer link and joins its thread. */
    @Override
    public void close() {
        synchronized (this) {
            founding = false;
            timers.forEach(Registration::close);
            timers.clear();
        }
        monitors.forEach(PeerMonitor::stop);
        link.close();
        founded.completeExceptionally(
                new RefusedException(
                        Reason.SHUTTING_DOWN, "the node stopped before the cluster was founded"));
    }

    /** Answers status requests on the link's event loop. */
    private static final class StatusResponder implements PeerLink.Responder {
        private final FoundingRules self;
        private final MemberStore store;
        private final Supplier<NodeReport> reports;
        private final Clock clock;
        private boolean loggedFailure;

        StatusResponder(
                FoundingRules self, MemberStore store, Supplier<NodeReport> reports, Clock clock) {
            this.self = self;
            this.store = store;
            this.reports = reports;
            this.clock = clock;
        }

        @Override
        public byte[] respond(FrameKind kind, byte[] request) {
            return new StatusResponse(
                            self.nodeId(),
                            self.directoryId(),
                            self.peers(),
                            store.members(),
                            clock.wallMillis(),
                            report())
                    .encode();
        }

        /** A failure here must not hide this node's identity from the other nodes. */
        private @Nullable NodeReport report() {
            try {
                return reports.get();
            } catch (RuntimeException bug) {
                if (!loggedFailure) {
                    loggedFailure = true;
                    LOG.error("Cannot create this node's report for the other nodes", bug);
                }
                return null;
            }
        }
    }
}
