// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import io.mortise.connector.http.aws.KinesisSource;
import io.mortise.connector.http.aws.SqsSource;
import io.mortise.connector.http.enrich.EnrichProcessor;
import io.mortise.connector.http.sink.ClickHouseSink;
import io.mortise.connector.http.sink.HttpSink;
import io.mortise.connector.http.sink.InfluxSink;
import io.mortise.connector.http.source.HttpSource;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/**
 * Provides the HTTP sink and source, the processor {@code enrich}, the database sinks, and the
 * sources for AWS.
 */
public final class HttpConnectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(
                new HttpSink(),
                new HttpSource(),
                new EnrichProcessor(),
                new InfluxSink(),
                new ClickHouseSink(),
                new SqsSource(),
                new KinesisSource());
    }
}
