// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch;

import io.mortise.connector.opensearch.sink.OpenSearchSink;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/** Provides the OpenSearch sink. */
public final class OpenSearchConnectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(new OpenSearchSink());
    }
}
