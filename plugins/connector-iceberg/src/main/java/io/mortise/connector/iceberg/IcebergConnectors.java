// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/** Provides the Iceberg sink. */
public final class IcebergConnectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(new IcebergSink());
    }
}
