// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.config.Features;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.security.Operation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code /cluster}: the broker's identity, and its numbers of topics, users, rules and connectors.
 */
public final class ClusterRoutes {
    public static final String MEMBER_PATH = "/cluster/members/{id}";
    public static final String PROMOTION_PATH = "/cluster/promotion";

    private ClusterRoutes() {}

    /**
     * Adds the routes of a single node.
     *
     * @param carrier the display name of the metadata carrier
     * @param version the Mortise version
     */
    public static void add(
            AdminRouter router, Broker broker, Metadata metadata, String carrier, String version) {
        router.route(
                "GET",
                "/cluster",
                Right.toBroker(Operation.DESCRIBE),
                _ ->
                        describe(
                                broker.clusterId(),
                                broker.self(),
                                broker.nodes(),
                                metadata.image(),
                                carrier,
                                version));
        router.route("DELETE", MEMBER_PATH, Right.toBroker(Operation.ALTER), ClusterRoutes::refuse);
        router.route(
                "POST", PROMOTION_PATH, Right.toBroker(Operation.ALTER), ClusterRoutes::refuse);
    }

    /** Answers a route that only a cluster serves. */
    public static Object refuse(AdminCall call) {
        throw AdminCall.invalid(
                "this broker is a single node: its mortise.yaml has no section 'cluster'");
    }

    /** Returns the answer to {@code GET /cluster}, to which a member adds its replication. */
    public static Map<String, Object> describe(
            String clusterId,
            Node self,
            List<Node> nodes,
            MetadataImage image,
            String carrier,
            String version) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("version", version);
        row.put("features", Features.installed().present());
        row.put("clusterId", clusterId);
        row.put("node", self);
        row.put("nodes", nodes);
        row.put("metadata", Map.of("carrier", carrier, "version", image.version()));
        row.put("topics", image.topics().values().stream().filter(it -> !it.internal()).count());
        row.put("users", image.users().size());
        row.put("rules", image.rules().size());
        row.put("connectors", image.connectors().size());
        return row;
    }
}
