// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mortise.kernel.cluster.BrokerLeases;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.ClusterStatus;
import io.mortise.kernel.cluster.JournalGroups;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * {@code /cluster}: the broker's identity, and its numbers of topics, users, rules and connectors.
 * A member of a cluster adds the state of the replication.
 */
public final class ClusterRoutes {
    private static final String MEMBER = "/cluster/members/{id}";
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_POLLS = 400;

    record Replication(
            @JsonUnwrapped ClusterStatus status,
            List<BrokerLeases.Status> brokers,
            List<JournalGroups.Status> groups) {}

    private ClusterRoutes() {}

    /**
     * Adds the routes of a single node or an active one.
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
        router.route(
                "DELETE", MEMBER, Right.toBroker(Operation.ALTER), call -> remove(call, member));
    }

    /** Adds the route by which a member that is not active shows its own view of its cluster. */
    public static void addOwnView(
            AdminRouter router,
            Listeners listeners,
            Metadata metadata,
            String version,
            ClusterNode member) {
        router.nodeRoute(
                "GET",
                "/cluster",
                Right.toBroker(Operation.DESCRIBE),
                _ -> {
                    var self = new Node(member.nodeId(), listeners.endpoints());
                    List<Node> nodes =
                            Stream.concat(Stream.of(self), member.otherNodes().stream())
                                    .sorted(Comparator.comparingInt(Node::id))
                                    .toList();
                    MetadataImage image = metadata.image();
                    return cluster(
                            image.clusterId(), self, nodes, image, "cluster", version, member);
                });
    }

    /** Adds the route of a broker node, which checks the caller and then asks the active node. */
    public static void addForwardedView(AdminRouter router, InactiveNode node) {
        router.nodeRoute(
                "GET",
                "/cluster",
                Right.toBroker(Operation.DESCRIBE),
                call -> node.forward(call.request()));
    }

    /** Adds the route that removes a member of a journal group, which its leader answers. */
    public static void addGroupRemoval(AdminRouter router, JournalAdministration node) {
        router.route(
                "DELETE",
                MEMBER,
                Right.toBroker(Operation.ALTER),
                call ->
                        node.isLeader()
                                ? remove(call, node.cluster())
                                : node.member().forward(call.request()));
    }

    private static Object remove(AdminCall call, @Nullable ClusterNode member) {
        String text = call.variable("id");
        if (member == null) {
            throw AdminCall.invalid(
                    "this broker is a single node: its mortise.yaml has no section 'cluster'");
        }

        if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE) {
            throw AdminCall.invalid("'" + text + "' is not a node id");
        }
        int id = Integer.parseInt(text);
        member.remove(id);
        // The active node cannot see its own removal, which follows its handover.
        if (id != member.nodeId()) {
            call.idle(() -> awaitRemoval(member, id));
        }
        return Map.of("id", id, "removed", member.members().roster().find(id) == null);
    }

    private static void awaitRemoval(ClusterNode member, int id) {
        for (int polls = 0;
                polls < MAX_POLLS && member.members().roster().find(id) != null;
                polls++) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static Object cluster(
            String clusterId,
            Node self,
            List<Node> nodes,
            MetadataImage image,
            String carrier,
            String version,
            @Nullable ClusterNode member) {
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
        if (member != null) {
            row.put(
                    "replication",
                    new Replication(
                            member.status(), member.brokers().status(), member.groups().status()));
        }
        return row;
    }
}
