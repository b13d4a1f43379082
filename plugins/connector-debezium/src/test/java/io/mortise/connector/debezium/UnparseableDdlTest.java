// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.SharedServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;

/** A statement that Debezium cannot parse stops the capture only if it names a captured table. */
@Tag("system")
class UnparseableDdlTest {
    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private final Pipelines pipelines = SHARED.server();

    @AfterEach
    void deleteConnectors() throws Exception {
        pipelines.deleteConnectors();
    }

    @Test
    void statementsOfMySqlOnOtherObjectsAreSkipped() throws Exception {
        assertSkipped(
                Store.MYSQL,
                "calm_mysql",
                "CREATE DATABASE other",
                "CREATE TABLE other.jobs (id int PRIMARY KEY)",
                "ALTER TABLE other.jobs ADD COLUMN place POINT NULL SRID 4326",
                "ALTER TABLE other.jobs ADD COLUMN note VARCHAR(99) UNICODE",
                "ALTER DATABASE other /*!40100 DEFAULT CHARACTER SET latin1 */",
                "ALTER TABLE other.jobs SECONDARY_ENGINE = NULL, ADD calm_mysql year unsigned",
                "CREATE PROCEDURE other.p() SELECT 1 FROM shop.calm_mysql INTERSECT TABLE"
                        + " other.jobs");
    }

    @Test
    void statementsOfMariaDbOnOtherObjectsAreSkipped() throws Exception {
        pipelines.execute(Store.MARIADB, "CREATE TABLE addresses_before (a inet6)");
        assertSkipped(
                Store.MARIADB,
                "calm_mariadb",
                "CREATE TABLE addresses_during (a inet4)",
                "ALTER TABLE addresses_before ADD b inet6");
    }

    private void assertSkipped(Store store, String table, String... statements) throws Exception {
        String topic = capture(store, table);
        pipelines.execute(store, statements);
        pipelines.execute(store, "INSERT INTO " + table + " VALUES (2, 2)");
        pipelines.awaitValues(topic, 2);
        pipelines.restart(table);
        pipelines.execute(store, "INSERT INTO " + table + " VALUES (3, 3)");
        assertThat(pipelines.awaitValues(topic, 3))
                .extracting(it -> it.path("id").asInt())
                .containsExactly(1, 2, 3);
    }

    @Test
    void errorNamesTheStatementAndANewCopyResumes() throws Exception {
        String topic = capture(Store.MYSQL, "stopped");
        String statement = "ALTER TABLE stopped ADD y year unsigned";
        pipelines.execute(Store.MYSQL, statement, "INSERT INTO stopped VALUES (2, 2, 2026)");
        assertThat(awaitFailure("stopped"))
                .contains(
                        "shop.stopped",
                        statement,
                        "schema.history.internal.skip.unparseable.ddl=true",
                        "snapshot.mode=always");

        pipelines.broker.request(
                "PATCH", "/connectors/stopped", "{\"settings\": {\"snapshot.mode\": \"always\"}}");
        assertThat(pipelines.broker.read(topic, 3).getLast().value())
                .isEqualTo("{\"id\":2,\"n\":2,\"y\":2026}");
        pipelines.execute(Store.MYSQL, "INSERT INTO stopped VALUES (3, 3, 2027)");
        assertThat(pipelines.awaitValues(topic, 4).getLast().path("y").asInt()).isEqualTo(2027);
    }

    /** The old definition has as many columns as the new one, so only the values would differ. */
    @Test
    void skippedTableThatIsRenamedToACapturedOneStopsTheCapture() throws Exception {
        String topic = capture(Store.MYSQL, "swapped");
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE shadow LIKE swapped",
                "ALTER TABLE shadow DROP n, ADD y year unsigned",
                "INSERT INTO swapped VALUES (2, 2)");
        pipelines.awaitValues(topic, 2);
        pipelines.restart("swapped");
        pipelines.execute(
                Store.MYSQL,
                "RENAME TABLE swapped TO retired, shadow TO swapped",
                "INSERT INTO swapped VALUES (3, 2026)");
        assertThat(awaitFailure("swapped")).contains("shop.swapped", "schema isn't known");
        assertThat(pipelines.broker.read(topic, 2)).hasSize(2);
    }

    private String capture(Store store, String table) throws Exception {
        pipelines.execute(
                store,
                "CREATE TABLE " + table + " (id int PRIMARY KEY, n int)",
                "INSERT INTO " + table + " VALUES (1, 1)");
        String topic = pipelines.capture(store, table);
        pipelines.awaitValues(topic, 1);
        return topic;
    }

    private String awaitFailure(String connector) throws IOException {
        return pipelines.broker.awaitState(connector, "FAILED").path("lastError").asText();
    }
}
