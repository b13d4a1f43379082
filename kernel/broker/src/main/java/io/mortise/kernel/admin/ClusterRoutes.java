// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code /cluster}: the broker's identity, and its numbers of topics, users, rules and connectors.
 * A member of a cluster adds the state of the replication.
 */
public final class ClusterRoutes {
    private ClusterRoutes() {}

    /**
     * Adds the route.
     *
     * @param carrier the display name of the metadata carrier
     * @param version the Mortise version
     * @param member this node's membership, or null on a single node
     */
    public static void add(
            AdminRouter router,
            Broker broker,
            Metadata metadata,
            String carrier,
            String version,
            @Nullable ClusterNode member) {
        router.route(
                "GET",
                "/cluster",
                Right.toBroker(Operation.DESCRIBE),
                _ ->
                        cluster(
                                broker.clusterId(),
                                broker.self(),
                                broker.nodes(),
                                metadata.image(),
                                carrier,
                                version,
                                member));
    }

    static Object cluster(
            String clusterId,
            Node self,
            List<Node> nodes,
            MetadataImage image,
            String carrier,
            String version,
            @Nullable ClusterNode member) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("version", version);
        row.put("clusterId", clusterId);
        row.put("node", self);
        row.put("nodes", nodes);
        row.put("metadata", Map.of("carrier", carrier, "version", image.version()));
        row.put("topics", image.topics().values().stream().filter(it -> !it.internal()).count());
        row.put("users", image.users().size());
        row.put("rules", image.rules().size());
        row.put("connectors", image.connectors().size());
        if (member != null) {
            row.put("replication", member.status());
        }
        return row;
    }
}
