// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.SharedServer;

import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;

/** Changes that Debezium cannot take from a database's log are reported, and harm no other row. */
@Tag("system")
class IncompleteLogTest {
    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private final Pipelines pipelines = SHARED.server();

    @AfterEach
    void deleteConnectors() throws Exception {
        pipelines.deleteConnectors();
    }

    private void postgres(String... statements) throws Exception {
        pipelines.execute(Store.POSTGRESQL, statements);
    }

    /** Captures a table, and waits for the first copy of its only row. */
    private String capture(Store store, String table, String... more) throws Exception {
        String topic = pipelines.capture(store, table, more);
        pipelines.broker.read(topic, 1);
        return topic;
    }

    private String captureTolerating(Store store, String table, String... more) throws Exception {
        return capture(
                store,
                table,
                Stream.concat(Stream.of("errors.tolerance=all"), Stream.of(more))
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    POSTGRESQL | lost_a | SELECT 1 | TRUNCATE lost_a | was truncated
                    MYSQL | lost_b | SELECT 1 | TRUNCATE lost_b | was truncated
                    MYSQL | lost_c | SET binlog_format = STATEMENT | DELETE FROM lost_c | as a statement
                    """)
    void eachLossStopsTheConnectorUntilItIsCleared(
            Store store, String table, String session, String loss, String reason)
            throws Exception {
        String insert = "INSERT INTO " + table + " VALUES (%d)";
        pipelines.execute(
                store, "CREATE TABLE " + table + " (id int PRIMARY KEY)", insert.formatted(0));
        String topic = capture(store, table);
        for (int number = 1; number <= 2; number++) {
            pipelines.execute(store, session, loss);
            pipelines.execute(store, insert.formatted(number));
            String error = "warnings.cleared=" + number;
            assertThat(pipelines.broker.awaitState(table, "FAILED").toString())
                    .contains(table, reason, error);
            pipelines.broker.request("POST", "/connectors/" + table + "/restart", null);
            assertThat(pipelines.broker.awaitState(table, "FAILED").toString()).contains(error);
            assertThat(pipelines.broker.read(topic, number)).hasSize(number);

            pipelines.broker.request(
                    "PATCH",
                    "/connectors/" + table,
                    "{\"settings\": {\"warnings.cleared\": \"" + number + "\"}}");
            assertThat(pipelines.broker.read(topic, number + 1).getLast().value())
                    .isEqualTo("{\"id\":" + number + "}");
        }
    }

    @Test
    void aNewMongoDbSourceUnwrapsItsKeysAlsoAfterARestart() throws Exception {
        var documents = pipelines.mongo().collection("keyed");
        documents.insertOne(BsonDocument.parse("{_id: 1}"));
        String topic = capture(Store.MONGODB, "keyed");
        pipelines.restart("keyed");
        documents.insertOne(BsonDocument.parse("{_id: 2}"));
        assertThat(pipelines.broker.read(topic, 2))
                .allSatisfy(it -> assertThat(it.key()).startsWith("{\"_id\": "));
    }

    @Test
    void aMongoDbSourceThatHasWrittenDebeziumsKeysKeepsThem() throws Exception {
        var documents = pipelines.mongo().collection("older");
        documents.insertOne(BsonDocument.parse("{_id: 1}"));
        String topic = capture(Store.MONGODB, "older", "unwrap=false");
        pipelines.broker.request(
                "PATCH", "/connectors/older", "{\"settings\": {\"unwrap\": \"true\"}}");
        pipelines.restart("older");
        documents.insertOne(BsonDocument.parse("{_id: 2}"));
        assertThat(pipelines.broker.read(topic, 2))
                .allSatisfy(it -> assertThat(it.key()).startsWith("{\"id\":"));
    }

    private void assertReported(String connector, int count, String... reasons) throws Exception {
        pipelines.awaitRejected(connector, count);
        assertThat(pipelines.broker.status(connector).path("lastRejected").toString())
                .contains(reasons);
    }

    private void createPartitioned(String table) throws Exception {
        postgres(
                "CREATE TABLE " + table + " (id int PRIMARY KEY) PARTITION BY RANGE (id)",
                "CREATE TABLE " + table + "_1 PARTITION OF " + table + " DEFAULT",
                "INSERT INTO " + table + " VALUES (1)");
    }

    @Test
    void aPartitionedTableBringsItsChanges() throws Exception {
        createPartitioned("parts");
        String topic = capture(Store.POSTGRESQL, "parts");
        postgres("INSERT INTO parts VALUES (2)");
        assertThat(pipelines.broker.read(topic, 2).getLast().value()).isEqualTo("{\"id\":2}");
    }

    @Test
    @Tag("deep")
    void aPublicationThatHidesAPartitionedTableIsReported() throws Exception {
        createPartitioned("hidden");
        postgres("CREATE PUBLICATION hidden FOR TABLE hidden");
        captureTolerating(Store.POSTGRESQL, "hidden", "publication.name=hidden");
        assertReported("hidden", 1, "publish_via_partition_root");
    }

    @Test
    @Tag("deep")
    void aTableThatLeavesThePublicationIsReported() throws Exception {
        postgres("CREATE TABLE again (id int PRIMARY KEY)", "INSERT INTO again VALUES (1)");
        String topic = captureTolerating(Store.POSTGRESQL, "again");
        // Debezium updates the publication once more when it begins to read the log.
        postgres("INSERT INTO again VALUES (2)");
        pipelines.broker.read(topic, 2);
        postgres("DROP TABLE again", "CREATE TABLE again (id int PRIMARY KEY)");
        assertReported("again", 2, "[public.again]", "mortise_again", "it was replaced");
    }

    @Test
    @Tag("deep")
    void theFirstCopyStaysBelowTheLimitOfAFetchOrNamesIt() throws Exception {
        for (String table : new String[] {"fitting", "exceeding"}) {
            postgres(
                    "CREATE TABLE "
                            + table
                            + " AS SELECT repeat('x', 1000) FROM generate_series(1, 3000)");
        }
        pipelines.broker.read(
                pipelines.capture(Store.POSTGRESQL, "fitting", "driver.maxResultBuffer=2M"), 3000);
        pipelines.capture(Store.POSTGRESQL, "exceeding", "driver.maxResultBuffer=500K");
        pipelines.awaitEqual(
                () ->
                        pipelines
                                .broker
                                .status("exceeding")
                                .toString()
                                .contains("snapshot.fetch.size"),
                true);
    }

    @Test
    void aDeletionWithoutItsKeyDeletesNoOtherRow() throws Exception {
        assertDeletionIsRejected("keyless", "unwrap=true");
    }

    @Test
    @Tag("deep")
    void theTombstoneOfADeletionWithoutItsKeyIsRejectedToo() throws Exception {
        assertDeletionIsRejected("keyless_events", "unwrap=false");
    }

    private void assertDeletionIsRejected(String table, String unwrap) throws Exception {
        postgres(
                "CREATE TABLE " + table + " (id int PRIMARY KEY, u int NOT NULL UNIQUE)",
                "ALTER TABLE " + table + " REPLICA IDENTITY USING INDEX " + table + "_u_key",
                "INSERT INTO " + table + " VALUES (1, 7)");
        String topic = captureTolerating(Store.POSTGRESQL, table, unwrap);
        postgres("DELETE FROM " + table, "INSERT INTO " + table + " VALUES (2, 8)");
        assertThat(pipelines.broker.read(topic, 2).get(1).value()).contains("\"u\":8");
        assertReported(table, unwrap.endsWith("true") ? 1 : 2, "REPLICA IDENTITY");
    }

    @ParameterizedTest
    @Tag("deep")
    @ValueSource(booleans = {false, true})
    void generatedColumnsAndDeferrableKeysAreReported(boolean excluded) throws Exception {
        String table = "derived_" + excluded;
        postgres(
                "CREATE TABLE "
                        + table
                        + " (id int PRIMARY KEY DEFERRABLE, twice int GENERATED ALWAYS AS (2 * id)"
                        + " STORED)",
                "ALTER TABLE " + table + " REPLICA IDENTITY FULL",
                "INSERT INTO " + table + " VALUES (1)");
        String topic =
                captureTolerating(
                        Store.POSTGRESQL,
                        table,
                        "column.exclude.list=" + (excluded ? ".*twice" : "none"));
        postgres("UPDATE " + table + " SET id = 2");
        pipelines.broker.read(topic, 3);
        assertReported(table, excluded ? 1 : 2, "deferrable", excluded ? table : "[twice]");
    }

    @Test
    void changesThatMySqlLogsInAnotherFormAreReported() throws Exception {
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE forms (id int PRIMARY KEY, j json)",
                "CREATE TABLE uncaptured LIKE forms",
                "INSERT INTO forms VALUES (1, json_object('a', 1, 'b', repeat('x', 100)))",
                "INSERT INTO uncaptured SELECT * FROM forms");
        String topic = captureTolerating(Store.MYSQL, "forms");
        for (String table : new String[] {"uncaptured", "forms"}) {
            pipelines.execute(
                    Store.MYSQL,
                    "SET binlog_row_value_options = PARTIAL_JSON",
                    "UPDATE " + table + " SET j = json_set(j, '$.a', 2)",
                    "SET binlog_format = STATEMENT",
                    "/* a comment */ INSERT INTO `" + table + "` VALUES (2, NULL)");
        }
        pipelines.execute(
                Store.MYSQL,
                "SET binlog_format = STATEMENT",
                "UPDATE uncaptured u JOIN forms f USING (id) SET f.j = '1' WHERE id = 2");
        pipelines.execute(
                Store.MYSQL,
                "XA START 'x'",
                "INSERT INTO forms VALUES (3, NULL)",
                "XA END 'x'",
                "XA PREPARE 'x'",
                "XA ROLLBACK 'x'",
                "INSERT INTO forms VALUES (4, NULL)");
        pipelines.broker.read(topic, 3);
        assertReported(
                "forms",
                4,
                "PARTIAL_JSON",
                "a change of shop.forms",
                "joins [shop.forms]",
                "XA transaction");
    }

    @ParameterizedTest
    @Tag("deep")
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void deletionsFromAJoinAndLoadsAreReportedAsStatements(Store store, @TempDir Path folder)
            throws Exception {
        String table = "joined_" + store.name().toLowerCase(Locale.ROOT);
        pipelines.execute(
                store,
                "CREATE TABLE " + table + " (id int PRIMARY KEY)",
                "INSERT INTO " + table + " VALUES (1)",
                "CREATE TABLE doomed AS SELECT 1 AS id");
        captureTolerating(store, table);
        pipelines.execute(
                store,
                "SET binlog_format = STATEMENT",
                "DELETE t FROM doomed JOIN " + table + " t USING (id)");
        assertReported(table, 1, "joins [shop." + table + "]");
        // MySQL loads no files unless it is started with secure_file_priv.
        if (store == Store.MARIADB) {
            Path rows = Files.writeString(folder.resolve("rows"), "2\n");
            pipelines.execute(
                    store,
                    "SET binlog_format = STATEMENT",
                    "LOAD DATA INFILE '" + rows + "' INTO TABLE " + table);
            assertReported(table, 2, "LOAD DATA");
        }
    }

    @Test
    @Tag("deep")
    void theLostOffsetOfATimeIsReportedOnce() throws Exception {
        postgres(
                "CREATE TABLE offsets (id int PRIMARY KEY, a timetz, b timetz[], c time)",
                "INSERT INTO offsets VALUES (1, '10:30+02', '{10:30+02}')");
        String topic = capture(Store.POSTGRESQL, "offsets");
        postgres("UPDATE offsets SET c = '01:00'");
        assertThat(pipelines.broker.read(topic, 2).getLast().value())
                .contains("\"a\":\"08:30:00Z\"", "\"b\":[\"10:30:00+02\"]");
        assertReported("offsets", 1, "column a of public.offsets is a timetz");
    }

    @ParameterizedTest
    @Tag("deep")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    grid_numeric | numeric(4,2) | 1.5 | [1.50] | schemas.enable=true
                    grid_enum | mood | good | ["good"] | schemas.enable=true
                    grid_bytea | bytea | a | ["YQ=="] | schemas.enable=true
                    grid_date | date | 1970-01-03 | [2] | time.precision.mode=connect
                    """)
    void aNestedArrayThatDebeziumConvertsStopsTheConnector(
            String table, String type, String element, String json, String mode) throws Exception {
        postgres(
                "CREATE TABLE " + table + " (id int PRIMARY KEY, a " + type + "[] DEFAULT '{}')",
                "INSERT INTO " + table + " VALUES (1, '{" + element + "}')");
        String topic = capture(Store.POSTGRESQL, table, mode);
        postgres("UPDATE " + table + " SET a = a", "UPDATE " + table + " SET a = NULL");
        var records = pipelines.broker.read(topic, 3);
        assertThat(records.get(0).value()).contains("\"a\":" + json);
        assertThat(records.get(1).value()).contains("\"a\":" + json);
        assertThat(records.get(2).value()).contains("\"a\":null");
        postgres("UPDATE " + table + " SET a = '{{" + element + "}}'");
        assertThat(pipelines.broker.awaitState(table, "FAILED").toString())
                .contains(table + ".a", "several dimensions");
    }

    @Test
    @Tag("deep")
    void anArrayWithoutASchemaArrivesAsText() throws Exception {
        postgres(
                "CREATE TABLE spans (id int PRIMARY KEY, a interval[], b xml[])",
                "INSERT INTO spans VALUES (1, '{{01:00:00}}', '{<a/>}')");
        String topic = capture(Store.POSTGRESQL, "spans", "schemas.enable=true");
        postgres("UPDATE spans SET a = a");
        assertThat(pipelines.broker.read(topic, 2))
                .allSatisfy(
                        it ->
                                assertThat(it.value())
                                        .contains("\"a\":\"{{01:00:00}}\",\"b\":\"{<a/>}\""));
    }

    @Test
    @Tag("deep")
    void compressedChangesOfMariaDbAreReported() throws Exception {
        pipelines.execute(
                Store.MARIADB,
                "CREATE TABLE zipped (id int PRIMARY KEY, a text)",
                "INSERT INTO zipped VALUES (1, '')");
        captureTolerating(Store.MARIADB, "zipped");
        pipelines.execute(
                Store.MARIADB,
                "SET GLOBAL log_bin_compress = ON",
                "UPDATE zipped SET a = repeat('x', 1000)",
                "SET GLOBAL log_bin_compress = OFF");
        assertReported("zipped", 1, "log_bin_compress");
    }

    @Test
    void rareValuesOfMySqlAreExactOrReported() throws Exception {
        assertRareValues(Store.MYSQL, "rare_mysql");
    }

    @Test
    @Tag("deep")
    void rareValuesOfMariaDbAreExactOrReported() throws Exception {
        assertRareValues(Store.MARIADB, "rare_mariadb");
    }

    private void assertRareValues(Store store, String table) throws Exception {
        String values =
                "'b\\\\c', 'it''s, b', 'a,b\\\\c', '0000-01-02', '0000-12-31 10:00:00.5',"
                        + " '1582-10-10 01:00')";
        pipelines.execute(
                store,
                "CREATE TABLE "
                        + table
                        + " (id int PRIMARY KEY, e enum('😀', 'b\\\\c'), f enum('it''s, b'),"
                        + " s set('a', 'x', 'b\\\\c'), d date, t datetime(1), u datetime)",
                "INSERT INTO " + table + " VALUES (1, " + values);
        String topic = capture(store, table);
        pipelines.execute(
                store,
                "INSERT INTO " + table + " VALUES (2, " + values,
                "UPDATE " + table + " SET u = u + INTERVAL 1 SECOND WHERE id = 2");
        assertThat(pipelines.broker.read(topic, 3))
                .allSatisfy(
                        record ->
                                assertThat(record.value())
                                        .contains(
                                                "\"e\":\"b\\\\c\"",
                                                "\"f\":\"it's, b\"",
                                                "\"s\":\"a,b\\\\c\"",
                                                "\"d\":\"0000-01-02Z\"",
                                                "\"t\":\"0000-12-31T10:00:00.5Z\"",
                                                "\"u\":\"1582-10-10T01:00:0"));
        assertThat(pipelines.broker.status(table).path("rejected").asLong()).isZero();

        pipelines.execute(
                store,
                "INSERT INTO " + table + " (id, e, d, t) VALUES (3, 1, '2026-00-05', '0000-00-00')",
                "DELETE FROM " + table + " WHERE id = 3");
        assertThat(pipelines.broker.read(topic, 5).get(3).value())
                .contains("\"d\":\"2026-00-05\"", "\"t\":\"0000-00-00T00:00:00.0\"");
        assertReported(table, 1, "emoji");
    }

    @Test
    @Tag("deep")
    void keysOfMongoDbThatDifferFromTheIdCauseAWarning() throws Exception {
        var output = new ByteArrayOutputStream();
        var handler = new StreamHandler(output, new SimpleFormatter());
        Logger logger = Logger.getLogger("io.mortise.connector.debezium.source.DebeziumTask");
        logger.addHandler(handler);
        try {
            pipelines.mongo().collection("wrapped").insertOne(BsonDocument.parse("{_id: 1}"));
            capture(Store.MONGODB, "wrapped", "unwrap.key=false");
        } finally {
            logger.removeHandler(handler);
            handler.close();
        }
        assertThat(output.toString(UTF_8)).contains("Connector wrapped", "unwrap.key=true");
    }

    @Test
    void aNegativeTimeInsideJsonKeepsItsSign() throws Exception {
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE signs (id int PRIMARY KEY, j json)",
                "INSERT INTO signs VALUES (1, NULL)");
        String topic = capture(Store.MYSQL, "signs");
        pipelines.execute(
                Store.MYSQL,
                "UPDATE signs SET j = json_array(TIME '-130:01:02.5', TIME '-00:00:01', TIME"
                        + " '10:00:00')");
        assertThat(pipelines.broker.read(topic, 2).getLast().value().replace("\\", ""))
                .contains("[\"-130:01:02.500000\",\"-00:00:01.000000\",\"10:00:00.000000\"]");
    }

    @Test
    @Tag("deep")
    void aCascadingForeignKeyOfMariaDbIsReported() throws Exception {
        pipelines.execute(
                Store.MARIADB,
                "CREATE TABLE parent (id int PRIMARY KEY)",
                "CREATE TABLE child (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES parent (id)"
                        + " ON DELETE CASCADE)",
                "INSERT INTO parent VALUES (1)",
                "INSERT INTO child VALUES (1)");
        capture(Store.MARIADB, "child");
        assertReported("child", 1, "[shop.child]", "CASCADE");
    }

    @Test
    @Tag("deep")
    void anIntervalThatTheDriverCannotReadIsNamedAsTheCause() throws Exception {
        postgres("CREATE TABLE eons AS SELECT interval '2562047788:00:00' AS length");
        pipelines.capture(Store.POSTGRESQL, "eons");
        assertThat(pipelines.broker.awaitState("eons", "FAILED").toString())
                .contains("an interval of more than");
    }

    @Test
    @Tag("deep")
    void aSessionWithMinimalRowImagesStopsTheConnector() throws Exception {
        pipelines.execute(
                Store.MYSQL,
                "CREATE TABLE minimal (id int PRIMARY KEY, a int, b int)",
                "INSERT INTO minimal VALUES (1, 1, 1)");
        capture(Store.MYSQL, "minimal");
        pipelines.execute(
                Store.MYSQL, "SET binlog_row_image = MINIMAL", "UPDATE minimal SET a = 2");
        assertThat(pipelines.broker.awaitState("minimal", "FAILED").toString())
                .contains("binlog_row_image=FULL");
    }

    @Test
    @Tag("deep")
    void aDomainOverAnEnumIsNamedAsTheCause() throws Exception {
        postgres("CREATE DOMAIN feeling AS mood", "CREATE TABLE felt (id int PRIMARY KEY)");
        try {
            pipelines.capture(Store.POSTGRESQL, "felt");
            assertThat(pipelines.broker.awaitState("felt", "FAILED").toString())
                    .contains("domain over an enum");
        } finally {
            postgres("DROP DOMAIN feeling");
        }
    }
}
