// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.ClusterStatus;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.broker.Broker.Node;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Answers the command line on a cluster's member that does not serve clients. Its health, its
 * storage and its view of the cluster need no active node. Other requests are forwarded to that
 * node. Thread-safe.
 */
public final class PassiveAdministration implements InactiveNode {
    private static final Pattern STORAGE_CHECK =
            Pattern.compile("POST /api/v1/storage/([^/]+)/check");

    private final int nodeId;
    private final String version;
    private final ClusterNode member;
    private final Metadata metadata;
    private final Listeners listeners;
    private final AdminLogins logins;
    private final StorageRoutes storage;
    private final BooleanSupplier relaying;
    private final Supplier<Health> ownHealth;

    /**
     * Creates the administration.
     *
     * @param relaying returns true once this node has opened the listeners that it relays
     * @param ownHealth supplies this node's alarms
     */
    public PassiveAdministration(
            int nodeId,
            String version,
            ClusterNode member,
            Metadata metadata,
            Listeners listeners,
            AdminLogins logins,
            StorageRoutes storage,
            BooleanSupplier relaying,
            Supplier<Health> ownHealth) {
        this.nodeId = nodeId;
        this.version = version;
        this.member = member;
        this.metadata = metadata;
        this.listeners = listeners;
        this.logins = logins;
        this.storage = storage;
        this.relaying = relaying;
        this.ownHealth = ownHealth;
    }

    @Override
    public Response handle(Request request) {
        try {
            String route = request.method() + " " + request.path();
            Matcher check = STORAGE_CHECK.matcher(route);
            if (check.matches() && member.replicator().isCopying()) {
                throw new RefusedException(
                        Reason.BUSY, "this node is copying logs; check it when it is in sync");
            }
            if (check.matches()) {
                return AdminJson.ok(storage.check(check.group(1)));
            }
            return switch (route) {
                case "GET /api/v1/storage" -> AdminJson.ok(storage.storage());
                case "GET /api/v1/cluster" -> AdminJson.ok(cluster());
                case "GET /api/v1/health" -> AdminJson.ok(health());
                case "POST /api/v1/backups" ->
                        throw new RefusedException(
                                Reason.NOT_LEADER,
                                "a backup is written on the machine of the active node; run the"
                                        + " command on node "
                                        + activeNode());
                case "POST /api/v1/login-links" ->
                        logins.withOwnUrl(member.forward(activeNode(), request));
                default -> member.forward(activeNode(), request);
            };
        } catch (RefusedException refused) {
            return AdminJson.refused(refused.refusal());
        }
    }

    @Override
    public boolean isInSync() {
        return member.status().isInSync(nodeId);
    }

    @Override
    public boolean awaitsFounder() {
        return member.awaitsFounder();
    }

    @Override
    public String role() {
        return member.status().members().stream()
                .filter(it -> it.id() == nodeId)
                .map(ClusterStatus.NodeStatus::role)
                .findFirst()
                .orElse("opening");
    }

    @Override
    public int activeNode() {
        ClusterStatus status = member.status();
        if (status.active() == nodeId) {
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

    @Override
    public CompletionStage<Response> describeCluster() {
        return CompletableFuture.completedFuture(AdminJson.ok(cluster()));
    }

    private Object cluster() {
        var self = new Node(nodeId, listeners.endpoints());
        List<Node> nodes =
                Stream.concat(Stream.of(self), member.otherNodes().stream())
                        .sorted(Comparator.comparingInt(Node::id))
                        .toList();
        MetadataImage image = metadata.image();
        return ClusterRoutes.cluster(
                image.clusterId(), self, nodes, image, "cluster", version, member);
    }

    private List<String> waitingFor() {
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
