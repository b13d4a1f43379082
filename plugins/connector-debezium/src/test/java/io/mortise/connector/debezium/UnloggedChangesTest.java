// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.SharedServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** DDL that changes rows, and text that cannot be decoded, raise an alarm until it is cleared. */
@Tag("system")
class UnloggedChangesTest {
    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private final Pipelines pipelines = SHARED.server();

    @AfterEach
    void deleteConnectors() throws Exception {
        pipelines.deleteConnectors();
    }

    /** Returns the table and the cause that each alarm names. */
    private List<String> alarms() throws IOException {
        List<String> causes = new ArrayList<>();
        for (JsonNode alarm : pipelines.broker.request("GET", "/health", null).path("alarms")) {
            if (alarm.path("name").asText().equals("source-incomplete")) {
                causes.add(
                        alarm.path("message")
                                .asText()
                                .replaceFirst(
                                        "connector '\\w+': .*? of (\\S+) .*? because (.*?)( and the"
                                                + " log|;).*snapshot.mode=always.*",
                                        "$1: $2"));
            }
        }
        return causes;
    }

    private void awaitAlarms(String... expected) {
        pipelines.awaitEqual(() -> Set.copyOf(alarms()), Set.of(expected));
    }

    private void post(String connector, String action) throws IOException {
        pipelines.broker.request("POST", "/connectors/" + connector + "/" + action, null);
    }

    private void clear(String connector, int number) throws IOException {
        pipelines.broker.request(
                "PATCH",
                "/connectors/" + connector,
                "{\"settings\": {\"warnings.cleared\": \"" + number + "\"}}");
    }

    @Test
    void ddlOfPostgresIsReportedUntilItIsCleared() throws Exception {
        pipelines.execute(
                Store.POSTGRESQL,
                """
                CREATE TABLE ddl (id int PRIMARY KEY, a int, b int, c int, v varchar(5));
                CREATE TABLE ddl_calm (id int PRIMARY KEY, v varchar(5));
                ALTER TABLE ddl_calm ADD early int DEFAULT 1;
                CREATE TABLE ddl_swapped (id int PRIMARY KEY);
                CREATE TABLE ddl_moved (id int PRIMARY KEY);
                CREATE TABLE ddl_parts (id int PRIMARY KEY) PARTITION BY LIST (id);
                CREATE TABLE part_1 PARTITION OF ddl_parts FOR VALUES IN (1);
                CREATE TABLE part_2 PARTITION OF ddl_parts FOR VALUES IN (2);
                CREATE TABLE ddl_grown (id int PRIMARY KEY) PARTITION BY LIST (id);
                CREATE TABLE grown_1 PARTITION OF ddl_grown FOR VALUES IN (1);
                CREATE TABLE part_3 AS SELECT 3 AS id;
                ALTER TABLE part_3 ADD PRIMARY KEY (id);
                INSERT INTO ddl VALUES (1, 1, 1, 1)
                """);
        String topic =
                pipelines.capture(
                        Store.POSTGRESQL,
                        "ddl",
                        "table.include.list=public.ddl.*",
                        "column.exclude.list=.*secret");
        pipelines.broker.read(topic, 1);
        post("ddl", "pause");
        pipelines.execute(
                Store.POSTGRESQL,
                "ALTER TABLE ddl_calm ADD n int, ADD secret int DEFAULT 1, ALTER v TYPE text",
                "ALTER TABLE ddl_calm ALTER n SET DEFAULT 1",
                "CREATE TABLE grown_2 PARTITION OF ddl_grown FOR VALUES IN (2)",
                "ALTER TABLE ddl RENAME a TO renamed",
                "ALTER TABLE ddl ALTER b TYPE int USING b * 100, DROP c",
                "ALTER TABLE ddl ADD r float8 DEFAULT random()",
                "DROP TABLE ddl_swapped; CREATE TABLE ddl_swapped (id int PRIMARY KEY)",
                "ALTER TABLE ddl_moved RENAME TO elsewhere",
                "DROP TABLE part_1",
                "TRUNCATE part_2",
                "ALTER TABLE ddl_parts ATTACH PARTITION part_3 FOR VALUES IN (3)");
        String[] expected = {
            "public.ddl: column a was renamed to renamed",
            "public.ddl: column b was converted",
            "public.ddl: column c was dropped",
            "public.ddl: column r was added with a value",
            "public.ddl_moved: it was renamed or attached to another table",
            "public.ddl_swapped: it was replaced",
            "public.ddl_parts: a partition was dropped or detached",
            "public.ddl_parts: a partition was truncated or rewritten",
            "public.ddl_parts: a table was attached as a partition"
        };
        post("ddl", "resume");
        awaitAlarms(expected);
        post("ddl", "pause");
        awaitAlarms();
        post("ddl", "resume");
        awaitAlarms(expected);

        clear("ddl", expected.length);
        pipelines.execute(Store.POSTGRESQL, "INSERT INTO ddl (id) VALUES (2)");
        pipelines.broker.read(topic, 2);
        awaitAlarms();
        pipelines.execute(
                Store.POSTGRESQL,
                "VACUUM FULL ddl_calm",
                "ALTER TABLE ddl ADD paid boolean NOT NULL DEFAULT true");
        awaitAlarms("public.ddl: column paid was added with a value");
        assertThat(pipelines.broker.awaitState("ddl", "RUNNING").path("lastError").asText())
                .contains("public.ddl", "paid", "snapshot.mode=always", "warnings.cleared=10");
    }

    @Test
    void ddlAndCharacterSetsOfMySqlAreReportedUntilTheyAreCleared() throws Exception {
        assertReportedUntilCleared(Store.MYSQL, "ddl_mysql");
    }

    @Test
    @Tag("deep")
    void ddlAndCharacterSetsOfMariaDbAreReportedUntilTheyAreCleared() throws Exception {
        assertReportedUntilCleared(Store.MARIADB, "ddl_mariadb");
    }

    private void assertReportedUntilCleared(Store store, String table) throws Exception {
        pipelines.execute(
                store,
                "CREATE TABLE "
                        + table
                        + " (id int PRIMARY KEY, a int, v varchar(5), d decimal(5,2), t"
                        + " datetime(3), j json) PARTITION BY RANGE (id) (PARTITION p VALUES LESS"
                        + " THAN (0), PARTITION q VALUES LESS THAN (9))",
                "INSERT INTO " + table + " (id) VALUES (1)");
        String topic =
                pipelines.capture(
                        store,
                        table,
                        "table.include.list=shop." + table + ".*",
                        "include.schema.changes=false");
        pipelines.broker.read(topic, 1);
        String text = "CREATE TABLE " + table + "_%s (id int PRIMARY KEY, v varchar(9)) %s";
        String insert = "INSERT INTO " + table + "_%s VALUES (%d, 'Müller')";
        pipelines.broker.topic(topic + "_collated", 1);
        pipelines.execute(
                store,
                "ALTER TABLE "
                        + table
                        + " ADD n int DEFAULT NULL, MODIFY v text, MODIFY a bigint, MODIFY d"
                        + " decimal(9,2), MODIFY t datetime(6)",
                text.formatted("plain", "CHARACTER SET latin1"),
                text.formatted("unicode", "COLLATE utf8mb4_unicode_ci"),
                text.formatted("collated", "COLLATE latin1_swedish_ci"),
                text.formatted("korean", "CHARACTER SET euckr"),
                insert.formatted("plain", 1),
                insert.formatted("unicode", 1),
                insert.formatted("collated", 1),
                "INSERT INTO " + table + "_korean VALUES (1, '똠')",
                "INSERT INTO " + table + " (id) VALUES (2)",
                "ALTER TABLE " + table + " ADD paid boolean DEFAULT true, RENAME COLUMN a TO b",
                "ALTER TABLE " + table + " MODIFY d decimal(9,1), MODIFY t datetime",
                "ALTER TABLE " + table + " DROP PARTITION p");
        String name = "shop." + table;
        String partition = name + ": a partition was dropped, truncated or exchanged";
        String[] expected = {
            name + "_korean: Debezium cannot decode its character set euckr",
            name + ": column paid was added with a value",
            name + ": column a was renamed to b",
            name + ": column d was converted",
            name + ": column t was converted",
            partition
        };
        awaitAlarms(expected);
        assertThat(pipelines.broker.status(table).path("lastError").asText())
                .contains(name, "warnings.cleared=1", "1 more");
        assertThat(pipelines.broker.read(topic + "_collated", 1).getFirst().value())
                .contains("Müller");

        // The restart reads the last statements again, because no record follows them.
        clear(table, expected.length);
        awaitAlarms();
        pipelines.execute(
                store,
                "INSERT INTO " + table + "_korean VALUES (2, '똠')",
                "ALTER TABLE " + table + "_collated CONVERT TO CHARACTER SET utf8mb4",
                insert.formatted("collated", 2),
                "ALTER TABLE " + table + " TRUNCATE PARTITION q");
        assertThat(pipelines.broker.read(topic + "_collated", 2).getLast().value())
                .contains("Müller");
        awaitAlarms(partition);
    }
}
