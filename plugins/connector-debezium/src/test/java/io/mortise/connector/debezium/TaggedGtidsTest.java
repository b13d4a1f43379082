// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.debezium.Pipelines.Store;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Transactions with tagged GTIDs are captured exactly once, across restarts. */
@Tag("system")
@Tag("no-rerun")
class TaggedGtidsTest {
    private static final String TAGGED = "SET gtid_next = 'AUTOMATIC:etl'";
    private static final String UNTAGGED = "SET gtid_next = 'AUTOMATIC'";
    private static final String OTHER_SERVER = "11111111-2222-3333-4444-555555555555";

    @Test
    void captureResumesAfterTaggedTransactions() throws Exception {
        try (var pipelines = new Pipelines()) {
            assertResumes(pipelines, "orders");
            // The server now has tags before the first copy. The filter must match each of them.
            assertResumes(pipelines, "filtered", "gtid.source.includes=[-0-9a-f]{36}");
        }
    }

    private static void assertResumes(Pipelines pipelines, String table, String... settings)
            throws Exception {
        String insert = "INSERT INTO " + table + " (id) VALUES (%d)";
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE " + table + " (id int PRIMARY KEY)",
                insert.formatted(1));
        String topic = pipelines.capture(Store.MYSQL, table, settings);
        pipelines.awaitValues(topic, 1);
        String otherServer = OTHER_SERVER.replace("5555", "%04d".formatted(table.length()));
        pipelines.execute(
                Store.MYSQL,
                TAGGED,
                insert.formatted(2),
                "ALTER TABLE " + table + " ADD n int",
                // The first transaction of this server has a tag, and the second has none.
                "SET gtid_next = '" + otherServer + ":first:5'",
                insert.formatted(3),
                "SET gtid_next = '" + otherServer + ":1'",
                insert.formatted(4),
                TAGGED,
                insert.formatted(5));
        pipelines.awaitValues(topic, 5);

        pipelines.broker.request("POST", "/connectors/" + table + "/pause", null);
        pipelines.broker.awaitState(table, "PAUSED");
        pipelines.execute(
                Store.MYSQL,
                "SET gtid_next = 'AUTOMATIC:while_" + table + "'",
                insert.formatted(6),
                TAGGED,
                insert.formatted(7),
                UNTAGGED,
                "FLUSH BINARY LOGS",
                insert.formatted(8));
        pipelines.broker.request("POST", "/connectors/" + table + "/resume", null);
        pipelines.awaitValues(topic, 8);
        pipelines.restart(table);
        pipelines.execute(Store.MYSQL, insert.formatted(9));

        List<JsonNode> rows = pipelines.awaitValues(topic, 9);
        assertThat(rows)
                .extracting(it -> it.path("id").asInt())
                .containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9);
        assertThat(rows.getLast().has("n")).isTrue();
        pipelines.deleteConnectors();
    }
}
