// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Answers status requests on the link's event loop. */
final class StatusResponder {
    private static final Logger LOG = LoggerFactory.getLogger(StatusResponder.class);

    private static final long CLAIM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final KnownMembers known;
    private final List<String> peers;
    private final Admissions admissions;
    private final Members.LocalNode node;
    private final Clock clock;
    private boolean loggedFailure;

    /** When a member last sent its roster, or null. */
    private volatile @Nullable Long claimedNanos;

    StatusResponder(
            KnownMembers known,
            List<String> peers,
            Admissions admissions,
            Members.LocalNode node,
            Clock clock) {
        this.known = known;
        this.peers = peers;
        this.admissions = admissions;
        this.node = node;
        this.clock = clock;
    }

    StatusResponse respond(StatusRequest request) {
        NodeReport report = report();
        DirectoryContents contents = node.contents().get();
        String refusal = handle(request, report, contents);
        return new StatusResponse(
                known.self().nodeId(),
                known.self().directoryId(),
                contents.owner() == DirectoryContents.Owner.NOBODY ? peers : List.of(),
                known.foundingDirectories(),
                clock.wallMillis(),
                report,
                contents,
                known.committed(),
                refusal);
    }

    /** Returns the refusal of an applicant, or null. */
    private @Nullable String handle(
            StatusRequest request, @Nullable NodeReport report, DirectoryContents own) {
        if (request.roster() != null) {
            claimedNanos = clock.nanoTime();
            known.learn(request.roster());
        }
        return request.application() != null && report != null && report.role() == NodeRole.ACTIVE
                ? admissions.consider(request.application(), own)
                : null;
    }

    /** Returns true if an existing cluster has recently looked for a member at this address. */
    boolean isClaimed() {
        Long since = claimedNanos;
        return since != null && clock.nanoTime() - since < CLAIM_NANOS;
    }

    /** A failure here must not hide this node's identity from the other nodes. */
    private @Nullable NodeReport report() {
        try {
            return node.report().get();
        } catch (RuntimeException bug) {
            if (!loggedFailure) {
                loggedFailure = true;
                LOG.error("Cannot create this node's report for the other nodes", bug);
            }
            return null;
        }
    }
}
