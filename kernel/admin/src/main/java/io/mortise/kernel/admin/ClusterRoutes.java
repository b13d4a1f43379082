// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mortise.kernel.cluster.BrokerLeases;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.ClusterStatus;
import io.mortise.kernel.cluster.JournalGroups;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * {@code /cluster}: the broker's identity, and its numbers of topics, users, rules and connectors.
 * A member of a cluster adds the state of the replication.
 */
public final class ClusterRoutes {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_POLLS = 400;

    record Replication(
            @JsonUnwrapped ClusterStatus status,
            List<BrokerLeases.Status> brokers,
            List<JournalGroups.Status> groups) {}

    private ClusterRoutes() {}

    /**
     * Adds the routes.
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
                "DELETE",
                "/cluster/members/{id}",
                Right.toBroker(Operation.ALTER),
                call -> remove(call.variable("id"), call::idle, member));
    }

    static Object remove(String text, Consumer<Runnable> idle, @Nullable ClusterNode member) {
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
            idle.accept(() -> awaitRemoval(member, id));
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
