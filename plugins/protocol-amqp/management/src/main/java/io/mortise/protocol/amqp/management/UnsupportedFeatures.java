// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;

import java.util.List;

/**
 * The routes for RabbitMQ features that Mortise does not support. Lists are empty, and changes are
 * refused with a reason.
 */
final class UnsupportedFeatures {
    private UnsupportedFeatures() {}

    static void add(Routes routes, ManagementContext inside) {
        VirtualHosts hosts = inside.hosts();
        for (String path : List.of("/shovels", "/federation-links")) {
            routes.list(
                    path,
                    call -> {
                        call.hosts(hosts);
                        return List.of();
                    });
        }
        routes.add("GET", "/parameters", _ -> List.of());
        routes.add("GET", "/parameters/{component}", _ -> List.of());
        routes.add("GET", "/parameters/{component}/{vhost}", _ -> List.of());
        // RabbitMQ gives this response for a component that no plugin provides.
        routes.add(
                "PUT",
                "/parameters/{component}/{vhost}/{name}",
                call -> {
                    throw ApiException.badRequest(
                            "Validation failed\n\ncomponent "
                                    + call.variable("component")
                                    + " not found\n");
                });
        refuse(routes, "POST", "/queues/{vhost}/{name}/actions", "mirroring");
        refuse(routes, "POST", "/rebalance/queues", "mirroring");
        refuse(routes, "POST", "/vhosts/{vhost}/start/{node}", "starting a virtual host");
    }

    private static void refuse(Routes routes, String method, String path, String what) {
        routes.add(
                method,
                path,
                _ -> {
                    throw ApiException.notServed(what);
                });
    }
}
