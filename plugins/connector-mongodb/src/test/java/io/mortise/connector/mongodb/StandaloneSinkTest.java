// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import io.mortise.connector.mongodb.sink.MongoSink;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;

import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The sink by repeats that are harmless: the server has no transactions. */
@Tag("deep")
class StandaloneSinkTest extends SinkConnectorTck {
    private static MongoServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new MongoServer(false);
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @Override
    protected SinkConnector connector() {
        return new MongoSink();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("connection.uri", server.uri(), "database", MongoServer.DATABASE);
    }

    @Override
    protected Collection<Long> arrived() {
        List<Long> numbers = new ArrayList<>();
        for (BsonDocument document : server.collection(topic()).find()) {
            BsonValue id = document.get("id");
            if (id != null && id.isNumber()) {
                numbers.add(id.asNumber().longValue());
            }
        }
        return numbers;
    }

    @Override
    protected Savepoints savepoints() {
        return () -> server.savepoint(topic(), "mortise_offsets");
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
