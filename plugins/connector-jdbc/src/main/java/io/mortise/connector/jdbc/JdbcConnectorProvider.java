// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import io.mortise.drivers.Drivers;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.plugin.PluginContext;

import java.nio.file.Path;
import java.util.List;

/** Provides the JDBC sink and source connectors. */
public final class JdbcConnectorProvider implements ConnectorProvider {
    private volatile List<Connector> connectors = List.of();

    @Override
    public Registration start(PluginContext context, Path directory) {
        var drivers = new Drivers(directory.resolve("drivers"));
        connectors = List.of(new JdbcSinkConnector(drivers), new JdbcSourceConnector(drivers));
        return () -> {};
    }

    @Override
    public List<Connector> connectors() {
        return connectors;
    }
}
