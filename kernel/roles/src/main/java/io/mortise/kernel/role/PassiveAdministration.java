// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.admin.InactiveNode;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.ClusterStatus;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The role of a standby, or of a cluster's member that does not serve clients.
 *
 * @param relaying returns true once this node has opened the listeners that it relays
 * @param ownHealth supplies this node's alarms
 */
record PassiveAdministration(
        ClusterNode member, BooleanSupplier relaying, Supplier<Health> ownHealth)
        implements InactiveNode {
    @Override
    public Response forward(Request request) {
        return member.forward(activeNode(), request);
    }

    @Override
    public int nodeId() {
        return member.nodeId();
    }

    @Override
    public String clusterRole() {
        return name();
    }

    @Override
    public boolean isInSync() {
        return member.status().isInSync(nodeId());
    }

    @Override
    public boolean awaitsFounder() {
        return member.awaitsFounder();
    }

    @Override
    public String name() {
        return member.status().roleOf(nodeId());
    }

    @Override
    public int activeNode() {
        ClusterStatus status = member.status();
        if (status.active() == nodeId()) {
            throw new RefusedException(
                    Reason.NOT_LEADER, "this node is becoming active or stopping. Try again");
        }
        if (status.active() < 0) {
            throw new RefusedException(
                    Reason.NOT_LEADER,
                    "no node of the cluster is active; see 'mortise cluster status'");
        }
        return status.active();
    }

    private List<String> waitingFor() {
        if (member.members().isStandby()) {
            return List.of("this node is a standby, which serves no clients");
        }
        try {
            int active = activeNode();
            if (!member.isReady(active)) {
                return List.of("the active node " + active + " is not ready");
            }
            return relaying.getAsBoolean()
                    ? List.of()
                    : List.of("the active node has not named its listeners yet");
        } catch (RefusedException none) {
            return List.of(none.refusal().message());
        }
    }

    @Override
    public Health health() {
        List<String> waitingFor = waitingFor();
        Health own = ownHealth.get();
        return new Health(
                true, waitingFor.isEmpty(), waitingFor, own.degraded(), own.alarms(), List.of());
    }
}
