// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.admin.InactiveNode;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import java.util.function.Supplier;

/**
 * The role of a journal node. It knows only its own group, so it forwards nothing.
 *
 * @param member this node as a member of its group
 * @param ownHealth is ready while this node is the leader and takes packs
 */
record JournalAdministration(
        PassiveAdministration member, ClusterNode cluster, Supplier<Health> ownHealth)
        implements InactiveNode {
    private static final Refusal OF_CLUSTER =
            new Refusal(
                    Reason.UNSUPPORTED,
                    "a journal node knows only its own group. Send this request to a member or a"
                            + " broker node");

    @Override
    public Response forward(Request request) {
        throw OF_CLUSTER.asException();
    }

    boolean isLeader() {
        return cluster.status().active() == cluster.nodeId();
    }

    @Override
    public int activeNode() {
        throw OF_CLUSTER.asException();
    }

    @Override
    public int nodeId() {
        return member.nodeId();
    }

    @Override
    public String name() {
        return "journal";
    }

    @Override
    public String clusterRole() {
        return member.clusterRole();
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
