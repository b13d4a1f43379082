// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.Drivers;
import io.mortise.connector.debezium.source.DebeziumConnector;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.plugin.PluginContext;

import org.bson.codecs.BsonDocumentCodec;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Entry point of the plugin, which provides one source connector for each kind of database. */
public final class DebeziumConnectors implements ConnectorProvider {
    private List<Connector> connectors = List.of();

    @Override
    public Registration start(PluginContext context, Path directory) {
        // BSON's codecs initialise each other, so concurrent first use would deadlock.
        var _ = new BsonDocumentCodec();
        var drivers = new Drivers(directory.resolve("drivers"));
        connectors =
                Arrays.stream(Database.values())
                        .<Connector>map(database -> new DebeziumConnector(database, drivers))
                        .toList();
        return drivers::close;
    }

    @Override
    public List<Connector> connectors() {
        return connectors;
    }
}
