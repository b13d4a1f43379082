// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.ClusterStatus;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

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
                _ -> cluster(broker, metadata.image(), carrier, version, member));
    }

    private static Object cluster(
            Broker broker,
            MetadataImage image,
            String carrier,
            String version,
            @Nullable ClusterNode member) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("version", version);
        row.put("clusterId", broker.clusterId());
        row.put("node", broker.self());
        row.put("nodes", broker.nodes());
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

    /**
     * Returns the responses of a member that does not serve clients: the state of the replication,
     * and a refusal that names the active node for every other request.
     */
    public static Function<Request, Response> whilePassive(int nodeId, ClusterNode member) {
        return request -> {
            ClusterStatus status = member.status();
            if (request.method().equals("GET") && request.path().equals("/api/v1/cluster")) {
                return AdminJson.ok(Map.of("replication", status));
            }
            String message;
            if (status.active() == nodeId) {
                message = "this node is becoming active or stopping. Try again";
            } else if (status.active() < 0) {
                message = "no node of the cluster is active; see 'mortise cluster status'";
            } else {
                message =
                        "this node is passive; run the command on node "
                                + status.active()
                                + ", which is active";
            }
            return AdminJson.refused(new Refusal(Reason.NOT_LEADER, message));
        };
    }
}
