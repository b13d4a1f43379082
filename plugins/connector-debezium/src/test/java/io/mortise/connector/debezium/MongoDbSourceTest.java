// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.Drivers;
import io.mortise.connector.debezium.source.DebeziumConnector;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;

import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

@Tag("system")
class MongoDbSourceTest extends SourceConnectorTck {
    private static MongoReplicaSet server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new MongoReplicaSet();
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @Override
    protected SourceConnector connector() {
        return new DebeziumConnector(Database.MONGODB, new Drivers(Path.of("none")));
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of(
                "mongodb.connection.string", server.uri(),
                "collection.include.list", "shop.item",
                "poll.interval.ms", "500",
                "unwrap", "true");
    }

    @Override
    protected void give(List<Long> numbers) {
        Snapshots.awaitEnd();
        server.items()
                .insertMany(
                        numbers.stream()
                                .map(it -> new Document("id", it).append("text", "record " + it))
                                .toList());
    }

    @Override
    protected void away() throws Exception {
        server.kill();
    }

    @Override
    protected void back() throws Exception {
        server.restart();
    }
}
