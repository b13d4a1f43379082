// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.broker.Broker.Member;
import io.mortise.spi.broker.Broker.ReplicaSet;
import io.mortise.spi.broker.NodeResources;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The routes for {@code /health/checks}. A check returns 200 if it passes, and otherwise 503 with
 * the reason.
 */
final class HealthRoutes {
    private static final Answer OK = Answer.ok(ManagementJson.object("status", "ok"));

    private static final Answer SINGLE =
            Answer.ok(ManagementJson.object("status", "ok", "reason", "single node cluster"));

    /** Maps the protocol names of RabbitMQ's check to listener names. */
    private static final Map<String, String> LISTENERS =
            Map.of(
                    "amqp091", "amqp",
                    "amqp0.9.1", "amqp",
                    "amqp", "amqp",
                    "http", ManagementServer.LISTENER,
                    "mqtt", "mqtt");

    private final ManagementContext inside;

    private HealthRoutes(ManagementContext inside) {
        this.inside = inside;
    }

    static void add(Routes routes, ManagementContext inside) {
        HealthRoutes health = new HealthRoutes(inside);
        String root = "/health/checks/";
        routes.add("GET", root + "alarms", _ -> health.alarms(inside.broker().replicas().all()));
        routes.add("GET", root + "local-alarms", health::localAlarms);
        routes.add("GET", "/healthchecks/node", health::localAlarms);
        routes.add("GET", "/healthchecks/node/{node}", health::namedNode);
        routes.add("GET", root + "port-listener/{port}", health::port);
        routes.add("GET", root + "protocol-listener/{protocols}", health::protocols);
        routes.add("GET", root + "ready-to-serve-clients", health::ready);
        routes.add("GET", root + "is-in-service", health::ready);
        routes.add("GET", root + "below-node-connection-limit", _ -> OK); // there is no such limit
        // The metadata is fully loaded before any request is answered.
        routes.add("GET", root + "metadata-store/initialized", _ -> OK);
        routes.add("GET", root + "metadata-store/initialized/with-data", _ -> OK);
        // Tenants are available whenever the broker is.
        routes.add("GET", root + "virtual-hosts", _ -> OK);
        routes.add("GET", root + "node-is-mirror-sync-critical", health::quorumCritical);
        routes.add("GET", root + "node-is-quorum-critical", health::quorumCritical);
        routes.add(
                "GET",
                root + "certificate-expiration/{within}/{unit}",
                _ -> {
                    throw ApiException.notServed("the certificate expiration check");
                });
    }

    private static Answer failed(String reason, String what, Object value) {
        return new Answer(
                503, ManagementJson.object("status", "failed", "reason", reason, what, value));
    }

    /** Returns the id of the node to which the client has connected. */
    private int reachedNode(Call call) {
        return call.relayNodeId() < 0 ? inside.broker().self().id() : call.relayNodeId();
    }

    /** Fails if fewer than a majority of the nodes would be in sync without the reached node. */
    private Object quorumCritical(Call call) {
        ReplicaSet replicas = inside.broker().replicas();
        if (replicas.all().size() == 1) {
            return SINGLE;
        }
        int reached = reachedNode(call);
        long remaining = replicas.inSync().stream().filter(id -> id != reached).count();
        if (remaining > replicas.all().size() / 2) {
            return OK;
        }
        List<Object> queues = new ArrayList<>();
        for (TenantId tenant : call.hosts(inside.hosts())) {
            VirtualHost host = inside.hosts().of(tenant);
            QueueRoutes.all(host).forEach(it -> queues.add(endangered(host, it.name())));
        }
        return failed(
                "There are quorum queues that would lose their quorum if the target node is shut"
                        + " down",
                "queues",
                queues);
    }

    /** Describes a queue. Queues of every declared type depend on the quorum. */
    private static Object endangered(VirtualHost host, String queue) {
        return ManagementJson.object(
                "name",
                queue,
                "readable_name",
                "queue '%s' in vhost '%s'".formatted(queue, host.name()),
                "virtual_host",
                host.name(),
                "type",
                "quorum");
    }

    private Object localAlarms(Call call) {
        return alarms(List.of(reachedNode(call)));
    }

    /** Checks the node in the path. Any name that is not a member's means the reached node. */
    private Object namedNode(Call call) {
        String name = inside.resolveNodeName(call.variable("node"));
        List<Integer> named =
                inside.broker().replicas().all().stream()
                        .filter(id -> ManagementContext.nodeName(id).equals(name))
                        .toList();
        if (named.isEmpty()) {
            return localAlarms(call);
        }
        Member other = inside.otherMember(named.getFirst());
        return other != null && !other.reachable()
                ? failed("nodedown", "node", name)
                : alarms(named);
    }

    /** Checks for the only kind of alarm: a log directory that is offline or nearly full. */
    private Object alarms(List<Integer> nodeIds) {
        List<Object> alarms = new ArrayList<>();
        for (int id : nodeIds) {
            String node = ManagementContext.nodeName(id);
            for (String reason : alarmsOf(id)) {
                alarms.add(
                        ManagementJson.object("node", node, "resource", "disk", "reason", reason));
            }
        }
        return alarms.isEmpty() ? OK : failed("There are alarms in effect", "alarms", alarms);
    }

    private List<String> alarmsOf(int nodeId) {
        if (nodeId == inside.broker().self().id()) {
            return inside.alarms(inside.disks());
        }
        Member other = inside.otherMember(nodeId);
        NodeResources resources = other == null ? null : other.resources();
        return resources == null ? List.of() : inside.alarms(resources.disks());
    }

    private Object port(Call call) {
        String port = call.variable("port");
        Set<Integer> ports =
                endpoints().stream()
                        .map(Endpoint::port)
                        .collect(Collectors.toCollection(TreeSet::new));
        if (!port.matches("\\d{1,5}")) {
            throw ApiException.badRequest("Invalid port");
        }
        int wanted = Integer.parseInt(port);
        if (ports.contains(wanted)) {
            return ManagementJson.object("status", "ok", "port", wanted);
        }
        return failed("No active listener", "missing", wanted);
    }

    /** Checks that at least one of the comma-separated protocols has a listener. */
    private Object protocols(Call call) {
        String wanted = call.variable("protocols");
        Set<String> open = openProtocols();
        for (String protocol : wanted.split(",")) {
            if (open.contains(LISTENERS.getOrDefault(protocol, protocol))) {
                return ManagementJson.object("status", "ok", "protocol", protocol);
            }
        }
        return new Answer(
                503,
                ManagementJson.object(
                        "status",
                        "failed",
                        "reason",
                        "No active listener",
                        "missing",
                        wanted,
                        "protocols",
                        open));
    }

    private Object ready(Call call) {
        return openProtocols().contains("amqp")
                ? OK
                : new Answer(
                        503,
                        ManagementJson.object(
                                "status", "failed", "reason", "the AMQP listener is not open"));
    }

    private Set<String> openProtocols() {
        return endpoints().stream()
                .map(it -> inside.broker().protocolOf(it.listener()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private List<Endpoint> endpoints() {
        return inside.broker().self().endpoints();
    }
}
