// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The administration of a journal node in any role. It covers only the node's own group, so it
 * relays nothing. Thread-safe.
 *
 * @param member answers the requests that every member of a Raft group answers by itself
 * @param ownHealth is ready while this node is the leader and takes packs
 */
public record JournalAdministration(
        PassiveAdministration member, ClusterNode cluster, Supplier<Health> ownHealth)
        implements InactiveNode {
    private static final Pattern OF_NODE =
            Pattern.compile("GET /api/v1/(storage|cluster)|POST /api/v1/storage/[^/]+/check");
    private static final Pattern REMOVAL =
            Pattern.compile("DELETE /api/v1/cluster/members/([^/]+)");
    private static final Refusal OF_CLUSTER =
            new Refusal(
                    Reason.UNSUPPORTED,
                    "a journal node knows only its own group. Send this request to a member or a"
                            + " broker node");

    @Override
    public Response handle(Request request) {
        String route = request.method() + " " + request.path();
        Matcher removal = REMOVAL.matcher(route);
        try {
            if (removal.matches() && isLeader()) {
                return AdminJson.ok(ClusterRoutes.remove(removal.group(1), Runnable::run, cluster));
            }
            if (removal.matches() || OF_NODE.matcher(route).matches()) {
                return member.handle(request);
            }
            return route.equals("GET /api/v1/health")
                    ? AdminJson.ok(health())
                    : AdminJson.refused(OF_CLUSTER);
        } catch (RefusedException refused) {
            return AdminJson.refused(refused.refusal());
        }
    }

    private boolean isLeader() {
        return cluster.status().active() == cluster.nodeId();
    }

    @Override
    public int activeNode() {
        throw OF_CLUSTER.asException();
    }

    @Override
    public CompletionStage<Response> describeCluster() {
        return member.describeCluster();
    }

    @Override
    public String role() {
        return member.role();
    }

    @Override
    public boolean isInSync() {
        return member.isInSync();
    }

    @Override
    public boolean awaitsFounder() {
        return member.awaitsFounder();
    }

    @Override
    public Health health() {
        return isLeader() ? ownHealth.get() : member.health();
    }
}
