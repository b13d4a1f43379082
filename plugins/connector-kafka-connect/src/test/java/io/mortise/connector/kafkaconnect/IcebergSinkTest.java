// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.testing.ApacheKafka;
import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Iceberg's sink with its catalog in PostgreSQL and its control topic in Mortise or Kafka. */
@Tag("deep")
final class IcebergSinkTest {
    @TempDir Path folder;

    @Test
    void worksWithMortiseAlone() throws Exception {
        int port = FreePorts.next();
        checkRestartAndReset(port, "127.0.0.1:" + port);
    }

    @Test
    void worksWithItsControlTopicInApacheKafka() throws Exception {
        try (var kafka = new ApacheKafka()) {
            checkRestartAndReset(FreePorts.next(), kafka.bootstrap());
        }
    }

    private void checkRestartAndReset(int port, String bootstrap) throws Exception {
        Path data = folder.resolve("data");
        ConnectorArchive.drop("iceberg-kafka-connect", data.resolve(Definitions.PLUGIN));
        try (var catalog = new PostgresServer()) {
            try (var broker = ConnectorBroker.start(data, port, Definitions.PLUGIN)) {
                broker.topic("events", 2);
                Definitions.create(broker, "lake", "events", settings(bootstrap, catalog));
                produce(broker, 0, 10);
                awaitRows(broker, catalog, 10);
            }
            try (var broker = ConnectorBroker.start(data, port, Definitions.PLUGIN)) {
                produce(broker, 10, 13);
                awaitRows(broker, catalog, 13);

                broker.request("POST", "/connectors/lake/pause", null);
                Definitions.await(
                        broker,
                        () -> broker.request("DELETE", "/connectors/lake/positions", null) != null);
                broker.request("POST", "/connectors/lake/resume", null);
                awaitRows(broker, catalog, 26);
            }
        }
    }

    private String settings(String bootstrap, PostgresServer catalog) {
        return """
        connector.class=org.apache.iceberg.connect.IcebergSinkConnector
        iceberg.tables=shop.events
        iceberg.tables.auto-create-enabled=true
        iceberg.catalog.type=jdbc
        iceberg.catalog.uri=%s
        iceberg.catalog.jdbc.user=%s
        iceberg.catalog.warehouse=%s
        iceberg.control.commit.interval-ms=1000
        iceberg.control.commit.timeout-ms=3000
        iceberg.kafka.bootstrap.servers=%s
        """
                .formatted(catalog.url(), catalog.user(), folder.resolve("lake"), bootstrap);
    }

    private static void produce(ConnectorBroker broker, int from, int to) throws Exception {
        for (int id = from; id < to; id++) {
            broker.produce("events", "key" + id, "{\"id\": " + id + "}");
        }
    }

    private static void awaitRows(ConnectorBroker broker, PostgresServer catalog, int count)
            throws Exception {
        broker.awaitState("lake", "RUNNING");
        Definitions.await(
                broker,
                () ->
                        broker.status("lake")
                                .path("lag")
                                .valueStream()
                                .allMatch(it -> it.path("lag").asLong() == 0));
        Definitions.await(
                broker,
                () -> {
                    TimeUnit.MILLISECONDS.sleep(200);
                    return rows(catalog) >= count;
                });
        assertThat(rows(catalog)).isEqualTo(count);
    }

    /** As the table's last snapshot counts them. */
    private static int rows(PostgresServer catalog) throws Exception {
        Path metadata =
                Path.of(catalog.rows("SELECT metadata_location FROM iceberg_tables").getFirst());
        return new ObjectMapper()
                .readTree(metadata.toFile()).findValues("total-records").stream()
                        .mapToInt(JsonNode::asInt)
                        .max()
                        .orElse(0);
    }
}
