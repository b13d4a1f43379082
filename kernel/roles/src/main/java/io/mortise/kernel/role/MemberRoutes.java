// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.ClusterRoutes;
import io.mortise.kernel.admin.InactiveNode;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.broker.BrokerLifecycle;
import io.mortise.kernel.cluster.BrokerLeases;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.ClusterStatus;
import io.mortise.kernel.cluster.JournalGroups;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.security.Operation;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The routes below {@code /cluster} of each role, which add the state of the replication. */
final class MemberRoutes {
    private static final Right DESCRIBE = Right.toBroker(Operation.DESCRIBE);
    private static final Right ALTER = Right.toBroker(Operation.ALTER);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_POLLS = 400;

    record Replication(
            @JsonUnwrapped ClusterStatus status,
            List<BrokerLeases.Status> brokers,
            List<JournalGroups.Status> groups) {}

    private MemberRoutes() {}

    /** Adds the routes of the active node. */
    static void addActive(
            AdminRouter router, Broker broker, Metadata metadata, ClusterNode member) {
        router.route(
                "GET",
                "/cluster",
                DESCRIBE,
                _ -> describe(broker.clusterId(), broker.self(), metadata.image(), member));
        router.route("DELETE", ClusterRoutes.MEMBER_PATH, ALTER, call -> remove(call, member));
        PromotionRoute.addRefusal(router);
    }

    /** Adds the route by which a member that is not active shows its own view of its cluster. */
    static void addOwnView(
            AdminRouter router, Listeners listeners, Metadata metadata, ClusterNode member) {
        router.nodeRoute(
                "GET",
                "/cluster",
                DESCRIBE,
                _ -> {
                    MetadataImage image = metadata.image();
                    var self = new Node(member.nodeId(), listeners.endpoints());
                    return describe(image.clusterId(), self, image, member);
                });
    }

    /** Adds the route of a broker node, which checks the caller and then asks the active node. */
    static void addForwardedView(AdminRouter router, InactiveNode node) {
        router.nodeRoute("GET", "/cluster", DESCRIBE, call -> node.forward(call.request()));
    }

    /** Adds the route that removes a member of a journal group, which its leader answers. */
    static void addGroupRemoval(AdminRouter router, JournalAdministration node) {
        router.route(
                "DELETE",
                ClusterRoutes.MEMBER_PATH,
                ALTER,
                call ->
                        node.isLeader()
                                ? remove(call, node.cluster())
                                : node.member().forward(call.request()));
    }

    private static Object describe(
            String clusterId, Node self, MetadataImage image, ClusterNode member) {
        List<Node> nodes =
                Stream.concat(Stream.of(self), member.inventories().otherNodes().stream())
                        .sorted(Comparator.comparingInt(Node::id))
                        .toList();
        Map<String, Object> row =
                ClusterRoutes.describe(
                        clusterId, self, nodes, image, "cluster", BrokerLifecycle.version());
        row.put(
                "replication",
                new Replication(
                        member.status(), member.brokers().status(), member.groups().status()));
        return row;
    }

    private static Object remove(AdminCall call, ClusterNode member) {
        String text = call.variable("id");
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
}
