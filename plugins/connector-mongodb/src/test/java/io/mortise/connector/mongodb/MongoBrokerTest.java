// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** From a client to MongoDB and back, through a broker. */
@Tag("system")
@Tag("no-rerun")
class MongoBrokerTest {
    private static final int ROUND = 20;

    @TempDir private Path data;

    @Test
    void recordsAreThereOnceThoughBrokerAndServerRestart() throws Exception {
        try (MongoServer server = new MongoServer(true)) {
            try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-mongodb")) {
                broker.topic("telemetry", 2);
                broker.connector("to-mongo", "connector-mongodb", "telemetry", sink(server));
                publish(broker, 0);
                awaitDocuments(server, ROUND);
                server.kill();
                publish(broker, 1);
                server.restart();
                awaitDocuments(server, 2 * ROUND);
                publish(broker, 2);
            }
            try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-mongodb")) {
                publish(broker, 3);
                awaitDocuments(server, 4 * ROUND);
                broker.produce("telemetry", "line1", "21.5");
                assertThat(broker.awaitState("to-mongo", "FAILED").path("lastError").asText())
                        .contains("its value is not a JSON object");
            }
            assertThat(server.collection("telemetry").distinct("n", Integer.class))
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, 4 * ROUND).boxed().toList());
            assertThat(server.collection("telemetry").countDocuments()).isEqualTo(4 * ROUND);
        }
    }

    @Test
    void changesAreThereOnceThoughBrokerAndServerRestart() throws Exception {
        try (MongoServer server = new MongoServer(true)) {
            insert(server, 0);
            try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-mongodb")) {
                broker.connector(
                        "from-mongo",
                        "connector-mongodb",
                        "",
                        """
                        {"type": "source", "connection.uri": "%s", "database": "shop",
                         "collection": "orders", "startup.mode": "copy_existing",
                         "publish.full.document.only": true}
                        """
                                .formatted(server.uri()));
                broker.read("shop.orders", ROUND);
                ConnectorBroker.await(
                        () -> !positions(broker).contains("copied"), () -> positions(broker));
                insert(server, 1);
                server.kill();
                server.restart();
                insert(server, 2);
                broker.read("shop.orders", 3 * ROUND);
            }
            insert(server, 3);
            try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-mongodb")) {
                assertThat(broker.read("shop.orders", 4 * ROUND))
                        .extracting(ConsumerRecord::value)
                        .containsExactlyInAnyOrderElementsOf(
                                IntStream.range(0, 4 * ROUND)
                                        .mapToObj(n -> "{\"_id\": " + n + "}")
                                        .toList());
            }
        }
    }

    private static String positions(ConnectorBroker broker) {
        try {
            return broker.request("GET", "/connectors/from-mongo/positions", null).toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void insert(MongoServer server, int round) {
        server.collection("orders")
                .insertMany(
                        IntStream.range(round * ROUND, (round + 1) * ROUND)
                                .mapToObj(n -> new BsonDocument("_id", new BsonInt32(n)))
                                .toList());
    }

    @Test
    void wrongSettingsAreNamed() throws Exception {
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-mongodb")) {
            assertThatThrownBy(() -> create(broker, "localhost", "databse"))
                    .hasMessageContaining("did you mean 'database'");
            assertThatThrownBy(() -> create(broker, "localhost", "database"))
                    .hasMessageContaining("must be like mongodb://USER:PASSWORD@HOST");
        }
    }

    private static void create(ConnectorBroker broker, String uri, String setting)
            throws IOException {
        broker.connector(
                "x",
                "connector-mongodb",
                "telemetry",
                "{\"connection.uri\": \"%s\", \"%s\": \"shop\"}".formatted(uri, setting));
    }

    private static String sink(MongoServer server) {
        return "{\"connection.uri\": \"%s\", \"database\": \"%s\"}"
                .formatted(server.uri(), MongoServer.DATABASE);
    }

    private static void publish(ConnectorBroker broker, int round) {
        for (int n = round * ROUND; n < (round + 1) * ROUND; n++) {
            broker.publish("telemetry/line" + n % 7, "{\"n\": " + n + "}");
        }
    }

    private static void awaitDocuments(MongoServer server, int count) {
        ConnectorBroker.await(
                () -> server.collection("telemetry").countDocuments() >= count,
                () -> "telemetry has " + server.documents("telemetry"));
    }

    @Test
    void aTrialShowsDocumentsWithoutAServer() throws Exception {
        try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-mongodb")) {
            broker.topic("t", 1);
            broker.publish("t/a", "{\"n\": 9007199254740993}");
            broker.publish("t/a", "21.5");
            JsonNode trial =
                    broker.request(
                            "POST",
                            "/connectors/try",
                            """
                            {"name": "c", "plugin": "connector-mongodb", "topics": ["t"], "settings":
                             {"connection.uri": "mongodb://127.0.0.1:%d", "database": "shop"}}
                            """
                                    .formatted(FreePorts.next()));
            assertThat(trial.findValuesAsText("action")).containsExactly("insert", "reject");
            assertThat(trial.at("/records/0/content").asText())
                    .contains("\"n\": 9007199254740993")
                    .containsPattern("\"_id\": \"t@\\p{XDigit}{16}#0#0\"");
        }
    }
}
