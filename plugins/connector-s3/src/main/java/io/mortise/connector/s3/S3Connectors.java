// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/** Provides the S3 sink and the processor {@code offload}. */
public final class S3Connectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(new S3Sink(), new OffloadProcessor());
    }
}
