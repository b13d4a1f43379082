// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.NodeInventory;
import io.mortise.kernel.cluster.member.Standby;
import io.mortise.kernel.cluster.member.StandbyReport;
import io.mortise.spi.broker.Broker.Endpoint;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The facts that the broker supplies for the reports of its node.
 *
 * @param inventory must not block
 * @param endpoints the addresses at which clients reach the node while it is active
 * @param settings the settings that should be equal on all nodes, by their name in messages; must
 *     not block
 * @param lastFailure why the node left its cluster before this opening, or null if it has not
 * @param ready returns true while the node is active and ready to serve clients; must not block
 * @param standby must not block
 * @param ofStandby supplies the report if the node is a standby; must not block
 */
public record NodeDescription(
        String version,
        Supplier<NodeInventory> inventory,
        List<Endpoint> endpoints,
        Supplier<Map<String, String>> settings,
        @Nullable String lastFailure,
        BooleanSupplier ready,
        Supplier<Standby> standby,
        Supplier<StandbyReport> ofStandby) {
    public NodeDescription {

        endpoints = List.copyOf(endpoints);
    }
}
