// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.connector.ConnectorCatalog;
import io.mortise.kernel.connector.ConnectorCatalog.Type;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The {@code /connector-plugins} routes, which list the available connector types and describe
 * their settings as JSON Schema.
 */
final class ConnectorPluginRoutes {
    private final ConnectorCatalog catalog;

    private ConnectorPluginRoutes(ConnectorCatalog catalog) {
        this.catalog = catalog;
    }

    /** Adds the routes. */
    static void add(AdminRouter router, ConnectorCatalog catalog) {
        var routes = new ConnectorPluginRoutes(catalog);
        router.route("GET", "/connector-plugins", Right.CHECKED_BY_HANDLER, routes::list);
        Right describe = Right.to(Operation.DESCRIBE, ResourceType.PLUGIN);
        router.route("GET", "/connector-plugins/{name}", describe, routes::describe);
    }

    private Object list(AdminCall call) {
        return Map.of(
                "connectorPlugins",
                catalog.types().stream()
                        .filter(
                                it ->
                                        call.allows(
                                                Operation.DESCRIBE,
                                                ResourceType.PLUGIN,
                                                it.plugin()))
                        .map(ConnectorPluginRoutes::row)
                        .toList());
    }

    private Object describe(AdminCall call) {
        AdminCall.Query query = call.query("type");
        Map<String, String> meant =
                query.has("type") ? Map.of("type", query.text("type")) : Map.of();
        ConnectorCatalog.Described described = catalog.describe(call.variable("name"), meant);
        Map<String, Object> row = row(described.about());
        row.put("schema", described.schema());
        return row;
    }

    private static Map<String, Object> row(Type type) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("plugin", type.plugin());
        row.put("type", type.type());
        row.put("direction", type.direction());
        row.put("description", type.description());
        row.put("guarantee", type.guarantee());
        return row;
    }
}
