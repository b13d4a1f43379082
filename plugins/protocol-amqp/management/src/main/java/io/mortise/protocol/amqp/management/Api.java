// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

/** Builds the routes of the management API. */
final class Api {
    private Api() {}

    static Routes routes(ManagementContext inside) {
        Routes routes = new Routes();
        NodeRoutes.add(routes, inside);
        FeatureRoutes.add(routes);
        HealthRoutes.add(routes, inside);
        HostRoutes.add(routes, inside);
        ExchangeRoutes.add(routes, inside);
        QueueRoutes.add(routes, inside);
        BindingRoutes.add(routes, inside);
        MessageRoutes.add(routes, inside);
        ConnectionRoutes.add(routes, inside);
        UserRoutes.add(routes, inside);
        TopicPermissionRoutes.add(routes, inside);
        LimitRoutes.add(routes, inside);
        PolicyRoutes.add(routes, inside);
        GlobalParameterRoutes.add(routes, inside);
        DefinitionRoutes.add(routes, inside);
        UnsupportedFeatures.add(routes, inside);
        return routes;
    }
}
