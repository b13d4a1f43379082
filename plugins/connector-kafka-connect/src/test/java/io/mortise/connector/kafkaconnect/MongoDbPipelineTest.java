// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** MongoDB's own connectors, there and back, and Debezium's for it. */
@Tag("deep")
final class MongoDbPipelineTest {
    private static final String PLUGIN = "connector-kafka-connect";

    @TempDir Path folder;

    private static String json(String... pairs) throws Exception {
        Map<String, String> all = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            all.put(pairs[i], pairs[i + 1]);
        }
        return new ObjectMapper().writeValueAsString(all);
    }

    private ServerProcess launch(int port) throws Exception {
        Path data = Files.createDirectories(folder.resolve("mongo"));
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
                        data.toString(),
                        "--wiredTigerCacheSizeGB",
                        "0.25",
                        "--replSet",
                        "rs"));
    }

    @Test
    void documentsGoThereAndBack() throws Exception {
        Path plugins = folder.resolve("data").resolve(PLUGIN);
        ConnectorArchive.drop("mongo-kafka-connect", plugins);
        ConnectorArchive.drop("debezium-connector-mongodb", plugins);
        int port = FreePorts.next();
        String uri = "mongodb://127.0.0.1:" + port + "/?replicaSet=rs";
        try (ServerProcess _ = launch(port);
                MongoClient first =
                        MongoClients.create(
                                "mongodb://127.0.0.1:" + port + "/?directConnection=true")) {
            first.getDatabase("admin")
                    .runCommand(
                            Document.parse(
                                    "{replSetInitiate: {_id: 'rs', members: [{_id: 0, host: '127.0.0.1:%d'}]}}"
                                            .formatted(port)));
            try (MongoClient client = MongoClients.create(uri);
                    ConnectorBroker broker =
                            ConnectorBroker.start(folder.resolve("data"), PLUGIN)) {
                var items = client.getDatabase("shop").getCollection("item");
                items.insertOne(new Document("_id", 0));
                carry(broker, uri);
                broker.topic("in", 1);
                ConnectorBroker.await(
                        () ->
                                broker.status("changes").path("state").asText().equals("RUNNING")
                                        && broker.read("db.shop.item", 1).size() == 1,
                        () -> "nothing came");
                broker.produce("in", null, "{\"_id\": 7, \"text\": \"seven\"}");
                ConnectorBroker.await(
                        () -> items.countDocuments(new Document("_id", 7)) == 1,
                        () -> {
                            try {
                                return broker.status("sink").toString();
                            } catch (Exception e) {
                                return e.toString();
                            }
                        });
                assertThat(broker.read("own.shop.item", 2))
                        .anyMatch(it -> it.value().contains("seven"));
                assertThat(broker.read("db.shop.item", 2).getLast().value()).contains("seven");
                applyChange(broker, client, uri);
            }
        }
    }

    /** Debezium's sink takes the changes of relational databases. */
    private static void applyChange(ConnectorBroker broker, MongoClient client, String uri)
            throws Exception {
        Schema key = SchemaBuilder.struct().field("id", Schema.INT32_SCHEMA).build();
        Schema row =
                SchemaBuilder.struct()
                        .field("id", Schema.INT32_SCHEMA)
                        .field("text", Schema.STRING_SCHEMA)
                        .optional()
                        .build();
        Schema change =
                SchemaBuilder.struct()
                        .name("db.shop.rows.Envelope")
                        .field("before", row)
                        .field("after", row)
                        .field("op", Schema.STRING_SCHEMA)
                        .build();
        broker.topic("rows", 1);
        broker.produce(
                "rows",
                withSchema(new Struct(key).put("id", 8)),
                withSchema(
                        new Struct(change)
                                .put("op", "c")
                                .put("after", new Struct(row).put("id", 8).put("text", "eight"))));
        broker.connector(
                "apply",
                PLUGIN,
                "rows",
                json(
                        "connector.class",
                        "io.debezium.connector.mongodb.MongoDbSinkConnector",
                        "mongodb.connection.string",
                        uri,
                        "sink.database",
                        "copy"));
        var copies = client.getDatabase("copy").getCollection("rows");
        Definitions.await(broker, () -> copies.countDocuments(new Document("text", "eight")) == 1);
    }

    private static String withSchema(Struct value) {
        try (var converter = new JsonConverter()) {
            converter.configure(Map.of(), false);
            return new String(converter.fromConnectData("rows", value.schema(), value), UTF_8);
        }
    }

    private static void carry(ConnectorBroker broker, String uri) throws Exception {
        broker.connector(
                "sink",
                PLUGIN,
                "in",
                json(
                        "connector.class", "com.mongodb.kafka.connect.MongoSinkConnector",
                        "connection.uri", uri,
                        "database", "shop",
                        "collection", "item"));
        broker.connector(
                "source",
                PLUGIN,
                "",
                json(
                        "connector.class",
                        "com.mongodb.kafka.connect.MongoSourceConnector",
                        "connection.uri",
                        uri,
                        "database",
                        "shop",
                        "collection",
                        "item",
                        "topic.prefix",
                        "own",
                        "startup.mode",
                        "copy_existing",
                        "poll.await.time.ms",
                        "200"));
        broker.connector(
                "changes",
                PLUGIN,
                "",
                json(
                        "connector.class", "io.debezium.connector.mongodb.MongoDbConnector",
                        "mongodb.connection.string", uri,
                        "collection.include.list", "shop.item",
                        "topic.prefix", "db"));
    }
}
