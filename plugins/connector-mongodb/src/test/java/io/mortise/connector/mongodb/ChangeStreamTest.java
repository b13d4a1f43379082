// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import io.mortise.connector.mongodb.source.MongoSource;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;

import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import java.util.List;
import java.util.Map;

/** The source with what changes from its start on. */
@Tag("system")
class ChangeStreamTest extends SourceConnectorTck {
    private static MongoServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new MongoServer(true);
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @Override
    protected SourceConnector connector() {
        return new MongoSource();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of(
                "connection.uri",
                server.uri(),
                "database",
                MongoServer.DATABASE,
                "collection",
                "kit",
                "publish.full.document.only",
                "true");
    }

    @Override
    protected void give(List<Long> numbers) {
        server.collection("kit")
                .insertMany(
                        numbers.stream()
                                .map(number -> new BsonDocument("id", new BsonInt64(number)))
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
