// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import org.bson.BsonDocument;
import org.bson.Document;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real MongoDB that keeps a log of its changes. */
final class MongoReplicaSet implements AutoCloseable {
    private final Path folder = Files.createTempDirectory("mongod");
    private final int port = FreePorts.next();
    private final MongoClient client = MongoClients.create(uri());
    private ServerProcess server;

    MongoReplicaSet() throws Exception {
        Files.createDirectories(folder.resolve("data"));
        server = launch();
        try (MongoClient first =
                MongoClients.create("mongodb://127.0.0.1:" + port + "/?directConnection=true")) {
            first.getDatabase("admin")
                    .runCommand(
                            Document.parse(
                                    "{replSetInitiate: {_id: 'rs', members: [{_id: 0, host: '127.0.0.1:%d'}], settings: {electionTimeoutMillis: 200}}}"
                                            .formatted(port)));
        }
        awaitWrites();
    }

    private ServerProcess launch() throws Exception {
        return ServerProcess.start(
                folder,
                port,
                List.of(
                        TestTools.program("mongod", "mongodb").toString(),
                        "--port",
                        Integer.toString(port),
                        "--bind_ip",
                        "127.0.0.1",
                        "--dbpath",
                        folder.resolve("data").toString(),
                        "--wiredTigerCacheSizeGB",
                        "0.25",
                        "--replSet",
                        "rs",
                        "--oplogSize",
                        "100"));
    }

    private void awaitWrites() {
        ConnectorBroker.await(
                () -> {
                    client.getDatabase("other").getCollection("ready").insertOne(new Document());
                    return true;
                },
                () -> "mongod takes no writes");
    }

    String uri() {
        return "mongodb://127.0.0.1:" + port + "/?replicaSet=rs&serverSelectionTimeoutMS=2000";
    }

    MongoCollection<Document> items() {
        return client.getDatabase("shop").getCollection("item");
    }

    MongoCollection<BsonDocument> collection(String name) {
        return client.getDatabase("shop").getCollection(name, BsonDocument.class);
    }

    void kill() throws InterruptedException {
        server.kill();
    }

    void restart() throws Exception {
        server = launch();
        awaitWrites();
    }

    @Override
    public void close() throws Exception {
        client.close();
        server.kill();
        ServerProcess.delete(folder);
    }
}
