// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.admin.InactiveNode;
import io.mortise.kernel.cluster.ActiveNodeLink;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** The role of a broker node, which learns its id from the active node. */
record BrokerNodeAdministration(ActiveNodeLink link, IntSupplier id, Supplier<Health> ownHealth)
        implements InactiveNode {
    @Override
    public Response forward(Request request) {
        return link.forward(request);
    }

    @Override
    public int nodeId() {
        return id.getAsInt();
    }

    @Override
    public int activeNode() {
        ActiveNodeLink.Active active = link.active();
        if (active == null) {
            throw new RefusedException(Reason.NOT_LEADER, link.problem());
        }
        return active.member().id();
    }

    @Override
    public String clusterRole() {
        return name();
    }

    @Override
    public String name() {
        return "broker";
    }

    @Override
    public boolean isInSync() {
        return health().ready();
    }

    @Override
    public boolean awaitsFounder() {
        return false;
    }

    @Override
    public Health health() {
        return ownHealth.get();
    }
}
