// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/** The plugin's entry point. */
public final class SqlConnectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(new QueryConnector());
    }
}
