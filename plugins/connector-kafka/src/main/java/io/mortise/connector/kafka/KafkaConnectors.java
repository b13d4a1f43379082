// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/** The plugin's entry point, which provides the Kafka sink, source and link. */
public final class KafkaConnectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(new KafkaSink(), new KafkaSource(), new KafkaLink());
    }
}
