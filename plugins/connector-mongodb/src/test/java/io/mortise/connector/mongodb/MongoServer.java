// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.connector.SinkConnectorTck.Savepoint;

import org.bson.BsonDocument;
import org.bson.Document;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** A real mongod on loopback: a replica set of one, or standing alone. */
final class MongoServer implements AutoCloseable {
    static final String DATABASE = "shop";

    private final Path folder = Files.createTempDirectory("mongod");
    private final int port = FreePorts.next();
    private final boolean replicated;
    private final MongoClient client;
    private ServerProcess process;

    MongoServer(boolean replicated) throws IOException, InterruptedException {
        this.replicated = replicated;
        process = launch();
        client = MongoClients.create(uri());
        if (replicated) {
            try (MongoClient first =
                    MongoClients.create(
                            "mongodb://127.0.0.1:" + port + "/?directConnection=true")) {
                first.getDatabase("admin")
                        .runCommand(
                                Document.parse(
                                        "{replSetInitiate: {_id: 'rs', members: [{_id: 0, host:"
                                                + " '127.0.0.1:"
                                                + port
                                                + "'}], settings: {electionTimeoutMillis: 200}}}"));
            }
        }
        awaitWrites();
    }

    private ServerProcess launch() throws IOException, InterruptedException {
        return launch(folder, port, replicated);
    }

    /** Starts a mongod without initiating its replica set. */
    static ServerProcess launch(Path folder, int port, boolean replicated)
            throws IOException, InterruptedException {
        Files.createDirectories(folder.resolve("data"));
        List<String> command = new ArrayList<>();
        command.add(TestTools.program("mongod", "mongodb").toString());
        command.addAll(List.of("--port", Integer.toString(port), "--bind_ip", "127.0.0.1"));
        command.addAll(List.of("--dbpath", folder.resolve("data").toString()));
        command.addAll(List.of("--wiredTigerCacheSizeGB", "0.25"));
        command.addAll(List.of("--setParameter", "diagnosticDataCollectionEnabled=false"));
        command.addAll(List.of("--setParameter", "enableTestCommands=1"));
        if (replicated) {
            command.addAll(List.of("--replSet", "rs", "--oplogSize", "16"));
        }
        return ServerProcess.start(folder, port, command);
    }

    private void awaitWrites() {
        ConnectorBroker.await(
                () -> {
                    database().getCollection("ready").insertOne(new Document());
                    return true;
                },
                () -> "mongod takes no writes");
    }

    /** The timeout keeps tests of outages short, but lets a new client connect under load. */
    String uri() {
        return "mongodb://127.0.0.1:"
                + port
                + "/?serverSelectionTimeoutMS=2000"
                + (replicated ? "&replicaSet=rs" : "");
    }

    MongoClient client() {
        return client;
    }

    MongoDatabase database() {
        return client.getDatabase(DATABASE);
    }

    MongoCollection<BsonDocument> collection(String name) {
        return database().getCollection(name, BsonDocument.class);
    }

    /** Its documents as relaxed extended JSON, in the order of their ids. */
    List<String> documents(String name) {
        List<String> found = new ArrayList<>();
        collection(name)
                .find()
                .sort(new Document("_id", 1))
                .forEach(document -> found.add(document.toJson()));
        return found;
    }

    /** Saves the documents of collections that are not empty. */
    Savepoint savepoint(String... collections) {
        Map<String, List<BsonDocument>> saved = new HashMap<>();
        for (String name : collections) {
            saved.put(name, collection(name).find().into(new ArrayList<>()));
        }
        return () ->
                saved.forEach(
                        (name, documents) -> {
                            collection(name).deleteMany(new BsonDocument());
                            collection(name).insertMany(documents);
                        });
    }

    /** As after a power failure of its machine. */
    void kill() throws InterruptedException {
        process.kill();
    }

    void restart() throws IOException, InterruptedException {
        process = launch();
        awaitWrites();
    }

    /** Holds the next getMore command of any client until the action has run. */
    Future<?> beforeNextGetMore(Runnable action) {
        String point = "waitAfterPinningCursorBeforeGetMoreBatch";
        MongoDatabase admin = client.getDatabase("admin");
        long entered =
                admin.runCommand(
                                new Document("configureFailPoint", point)
                                        .append("mode", "alwaysOn"))
                        .get("count", Number.class)
                        .longValue();
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        admin.runCommand(
                                new Document("waitForFailPoint", point)
                                        .append("timesEntered", entered + 1)
                                        .append("maxTimeMS", 60_000));
                        action.run();
                    } finally {
                        admin.runCommand(
                                new Document("configureFailPoint", point).append("mode", "off"));
                    }
                },
                Thread::startVirtualThread);
    }

    /** Writes until the oplog has lost what it had. */
    void forget() {
        MongoCollection<BsonDocument> oplog =
                client.getDatabase("local").getCollection("oplog.rs", BsonDocument.class);
        BsonDocument newest = oplog.find().sort(new Document("$natural", -1)).first();
        var filler = new Document("text", "x".repeat(8 << 20));
        ConnectorBroker.await(
                () -> {
                    collection("filler").drop();
                    filler.remove("_id");
                    database().getCollection("filler").insertOne(filler);
                    BsonDocument oldest = oplog.find().sort(new Document("$natural", 1)).first();
                    return oldest.getTimestamp("ts").compareTo(newest.getTimestamp("ts")) > 0;
                },
                () -> "the oplog forgets nothing");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        client.close();
        process.kill(); // nobody wants its data
        ServerProcess.delete(folder);
    }

    int port() {
        return port;
    }
}
