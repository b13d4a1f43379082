// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import io.mortise.connector.mongodb.sink.MongoSink;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.ValueSample;

import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The sink by transactions. */
@Tag("system")
class ReplicaSetSinkTest extends SinkConnectorTck {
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

    @Override
    protected SampleReader sampleReader() {
        return number -> {
            Document found =
                    server.database()
                            .getCollection(topic())
                            .find(new Document("id", number))
                            .first();
            Object amount = found.get("amount");
            return new ValueSample(
                    found.getString("text"),
                    amount == null ? null : new BigDecimal(amount.toString()));
        };
    }
}
