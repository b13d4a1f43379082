// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/** The plugin's entry point, which provides the Pulsar sink and source. */
public final class PulsarConnectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(new PulsarSink(), new PulsarSource());
    }
}
