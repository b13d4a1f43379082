// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_LIVE;
import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_ONCE;
import static io.mortise.tests.cluster.History.Guarantee.STORED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.STORED_ONCE;

import io.mortise.connector.jdbc.PostgresServer;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;

/** A Kafka producer, and the JDBC sink as the consumer. The table's rows are its deliveries. */
final class JdbcSinkWorkload {
    private static final String NAME = "sink";

    private JdbcSinkWorkload() {}

    static Workload create(
            ClusterProcesses cluster, Topics topics, PostgresServer postgres, Path directory)
            throws Exception {
        topics.create(NAME, 1);
        // Without a unique key, a record that is written twice yields two rows.
        postgres.execute(
                "CREATE TABLE sink (arrival serial, id text NOT NULL, n integer NOT NULL)");
        Path config =
                Files.writeString(
                        directory.resolve("sink.json"),
                        """
                        {
                          "topics": "%s",
                          "connection.url": "%s",
                          "connection.user": "%s",
                          "insert.mode": "insert",
                          "pk.fields": "id"
                        }
                        """
                                .formatted(NAME, postgres.url(), postgres.user()));
        cluster.node(cluster.awaitActive())
                .command(
                        "connector",
                        "create",
                        NAME,
                        "--plugin",
                        "connector-jdbc",
                        "--config",
                        config.toString());
        return new Workload(
                NAME,
                new KafkaWorkloads(cluster, topics).idempotentProducer(NAME, 1),
                (loop, recorder) -> readRows(postgres, loop, recorder),
                STORED_IN_ORDER,
                STORED_ONCE,
                DELIVERED_IN_ORDER,
                DELIVERED_ONCE,
                DELIVERED_LIVE);
    }

    private static void readRows(PostgresServer postgres, ClientLoop loop, Recorder recorder)
            throws Exception {
        try (Connection connection = postgres.connect();
                PreparedStatement query =
                        connection.prepareStatement(
                                "SELECT n FROM sink ORDER BY arrival OFFSET ?")) {
            loop.repeat(
                    () -> {
                        query.setInt(1, recorder.deliveryCount());
                        try (ResultSet rows = query.executeQuery()) {
                            while (rows.next()) {
                                recorder.delivered(Recorder.valueOf(rows.getInt(1)));
                            }
                        }
                    });
        }
    }
}
