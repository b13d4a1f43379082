// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.peer.PeerException;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Polls one other node and keeps its status. Thread-safe; its lock is never held during I/O. */
final class PeerMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMonitor.class);
    private static final long UNREACHABLE_SECONDS = 2;
    private static final String NEW_DIRECTORY =
            "it has another data directory, and waits until an active node admits it. That needs a"
                    + " majority without it";

    private final Peer peer;
    private final PeerClient client;
    private final KnownMembers known;
    private final Clock clock;
    private final Runnable onResponse;

    private boolean polling;
    private boolean stopped;

    /** The last response, or null if there is none or an incompatible node has answered since. */
    private @Nullable StatusResponse response;

    private long responseNanos;
    private @Nullable NodeReport report;
    private String reportingDirectory = "";
    private long askedMillis;
    private long clockSkewMillis;
    private boolean polled;
    private boolean incompatible;

    /** Why the last poll failed, or null if it succeeded. */
    private @Nullable String failure = "it has not answered yet";

    private boolean loggedReachable;
    private @Nullable String loggedError;

    /** Creates a monitor that calls {@code onResponse} on the event loop after each response. */
    PeerMonitor(
            Peer peer, PeerClient client, KnownMembers known, Clock clock, Runnable onResponse) {
        this.peer = peer;
        this.client = client;
        this.known = known;
        this.clock = clock;
        this.onResponse = onResponse;
    }

    Peer peer() {
        return peer;
    }

    /** Sends a request unless one is pending. May block to resolve the host name. */
    void poll(StatusRequest request) {
        if (beginPoll()) {
            long sentMillis = clock.wallMillis();
            var _ =
                    client.call(StatusRequest.CALL, request)
                            .whenComplete(
                                    (received, error) -> completePoll(sentMillis, received, error));
        }
    }

    private synchronized boolean beginPoll() {
        if (stopped) {
            return false;
        }
        logReachability();
        boolean idle = !polling;
        polling = true;
        return idle;
    }

    private void completePoll(long sentMillis, StatusResponse received, @Nullable Throwable error) {
        if (error != null) {
            PeerException cause = PeerException.of(error);
            recordFailure(String.valueOf(cause.getMessage()), cause.needsOperator());
            return;
        }
        if (received.roster() != null) {
            known.learn(received.roster());
        }
        recordResponse(received, sentMillis);
        onResponse.run();
    }

    private synchronized void recordFailure(String reason, boolean needsOperator) {
        polling = false;
        polled = true;
        failure = reason;
        incompatible = needsOperator;
        if (needsOperator) {
            response = null;
            logError(reason);
        }
    }

    private synchronized void recordResponse(StatusResponse received, long sentMillis) {
        polling = false;
        polled = true;
        failure = null;
        incompatible = false;
        response = received;
        responseNanos = clock.nanoTime();
        String mismatch = mismatch(received);
        if (mismatch != null) {
            if (!mismatch.equals(NEW_DIRECTORY)) {
                logError(mismatch);
            }
            return;
        }
        if (received.report() != null) {
            report = received.report();
            reportingDirectory = received.directoryId();
            askedMillis = sentMillis;
        }
        // The peer read its clock between the two local readings. Assuming the midpoint would
        // mistake a slow handshake or a pause for skew.
        long peerMillis = received.wallMillis();
        clockSkewMillis =
                peerMillis - Math.max(sentMillis, Math.min(peerMillis, clock.wallMillis()));
        loggedError = null;
        logReachability();
    }

    /** Returns why the responding node is not the expected member, or null if it is. */
    private @Nullable String mismatch(StatusResponse received) {
        if (received.nodeId() != peer.id()) {
            return "node %d answers at its address: correct cluster.peers or that node's nodeId"
                    .formatted(received.nodeId());
        }
        Map<Integer, String> members = known.foundingDirectories();
        if (members.isEmpty()) {
            return null;
        }
        if (!received.members().isEmpty() && !received.members().equals(members)) {
            return "it belongs to another cluster. After a recovery or a restore, start whichever"
                    + " node has the earlier data with an empty data directory; otherwise"
                    + " correct cluster.peers";
        }
        return isMember(received.directoryId()) ? null : NEW_DIRECTORY;
    }

    private boolean isMember(String directoryId) {
        return !known.hasEntered() || known.roster().contains(new MemberId(peer.id(), directoryId));
    }

    synchronized PeerStatus status() {
        String problem = problem();
        return new PeerStatus(
                peer.id(),
                problem == null,
                isMember(reportingDirectory) ? report : null,
                askedMillis,
                clockSkewMillis,
                problem);
    }

    /** Returns the response to the last poll, or null if that poll failed or is too long ago. */
    synchronized @Nullable StatusResponse currentResponse() {
        return failure == null && isRecent() ? response : null;
    }

    /** Returns true once a poll has succeeded or failed. */
    synchronized boolean hasPolled() {
        return polled;
    }

    /** Returns true if a node answered the last poll, but with another key or protocol. */
    synchronized boolean isIncompatible() {
        return incompatible;
    }

    /** Returns true if the last poll found a release below the minimum feature level. */
    synchronized boolean isOutdated() {
        return StatusResponse.OUTDATED.equals(failure);
    }

    /** Ends polling and logging, so that closing the link is not reported as a lost peer. */
    synchronized void stop() {
        stopped = true;
        client.disconnect();
    }

    private @Nullable String problem() {
        if (response != null && isRecent()) {
            return mismatch(response);
        }
        return failure != null ? failure : "it has not answered for " + UNREACHABLE_SECONDS + " s";
    }

    private boolean isRecent() {
        return clock.nanoTime() - responseNanos < TimeUnit.SECONDS.toNanos(UNREACHABLE_SECONDS);
    }

    private void logReachability() {
        String problem = problem();
        if (problem == null && !loggedReachable) {
            LOG.info("Node {} is reachable", ClusterConfig.format(peer));
        } else if (problem != null && loggedReachable) {
            LOG.warn("Node {} is unreachable: {}", ClusterConfig.format(peer), problem);
        }
        loggedReachable = problem == null;
    }

    /** Logs a problem once, until the peer has been reachable again or the problem changes. */
    private void logError(String problem) {
        if (!stopped && !problem.equals(loggedError)) {
            LOG.error("Cannot work with node {}, because {}", ClusterConfig.format(peer), problem);
            loggedError = problem;
            loggedReachable = false;
        }
    }
}
