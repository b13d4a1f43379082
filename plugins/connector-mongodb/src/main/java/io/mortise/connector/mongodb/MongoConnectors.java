// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import io.mortise.connector.mongodb.sink.MongoSink;
import io.mortise.connector.mongodb.source.MongoSource;
import io.mortise.drivers.DriverCleanup;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.plugin.PluginContext;

import org.bson.codecs.BsonDocumentCodec;

import java.nio.file.Path;
import java.util.List;

/** Provides the MongoDB sink and source connectors. */
public final class MongoConnectors implements ConnectorProvider {
    @Override
    public Registration start(PluginContext context, Path directory) {
        // BSON's codecs initialise each other: two threads that use them first would deadlock.
        var _ = new BsonDocumentCodec();
        return DriverCleanup::stopMongoDbThread;
    }

    @Override
    public List<Connector> connectors() {
        return List.of(new MongoSink(), new MongoSource());
    }
}
