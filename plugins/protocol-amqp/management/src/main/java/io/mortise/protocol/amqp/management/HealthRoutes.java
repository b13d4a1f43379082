// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.broker.Broker.LogDirectory;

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
        routes.add("GET", root + "alarms", health::alarms);
        routes.add("GET", root + "local-alarms", health::alarms);
        routes.add("GET", "/healthchecks/node", health::alarms);
        routes.add("GET", "/healthchecks/node/{node}", health::alarms);
        routes.add("GET", root + "port-listener/{port}", health::port);
        routes.add("GET", root + "protocol-listener/{protocols}", health::protocols);
        routes.add("GET", root + "ready-to-serve-clients", health::ready);
        routes.add("GET", root + "is-in-service", health::ready);
        routes.add("GET", root + "below-node-connection-limit", _ -> OK); // there is no such limit
        // The metadata is fully loaded before any request is answered.
        routes.add("GET", root + "metadata-store/initialized", _ -> OK);
        routes.add("GET", root + "metadata-store/initialized/with-data", _ -> OK);
        // Tenants are available whenever the broker is, and no queue has replicas on other nodes.
        routes.add("GET", root + "virtual-hosts", _ -> OK);
        routes.add("GET", root + "node-is-mirror-sync-critical", _ -> SINGLE);
        routes.add("GET", root + "node-is-quorum-critical", _ -> SINGLE);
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

    /** Checks for the only kind of alarm: a log directory that is offline or nearly full. */
    private Object alarms(Call call) {
        List<Object> alarms =
                inside.broker().logDirectories().stream()
                        .filter(it -> inside.alarm(it) != null)
                        .<Object>map(this::alarm)
                        .toList();
        return alarms.isEmpty() ? OK : failed("There are alarms in effect", "alarms", alarms);
    }

    private Object alarm(LogDirectory directory) {
        return ManagementJson.object(
                "node", inside.nodeName(),
                "resource", "disk",
                "reason", inside.alarm(directory));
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
