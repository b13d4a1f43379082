// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.SharedServer;

import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;

/** The first copy and the log give a value as the database holds it. */
@Tag("system")
class ExactValuesTest {
    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Pipelines pipelines = SHARED.server();

    @AfterEach
    void deleteConnectors() throws Exception {
        pipelines.deleteConnectors();
    }

    @Test
    void numbersInMySqlJsonAreThoseThatSelectReturns() throws Exception {
        String unsigned = "CAST(70000 AS UNSIGNED), CAST(4294967295 AS UNSIGNED), -70000, true";
        assertLogEqualsCopy(
                Store.MYSQL,
                "json_numbers",
                List.of(
                        "'{\"rate\": 0.0005, \"total\": 12345678.9}'",
                        "'[1e-7, 1e-15, -1.5e-16, 1e14, 1e15, 1234567890123456.7, 1e23, 1e300]'",
                        "'[0.0, -0.0, 5.0, 0.1, 1.7976931348623157e308, 2.2250738585072014e-308]'",
                        "'[9007199254740993, -9223372036854775808, 18446744073709551615]'",
                        "'[123456789012345678901234567890, 4294967295, 65535, -32768]'",
                        "'{\"\": {}, \"ü\": [[], {\"a\": [null, 2.5e-5]}], \"z\": false}'",
                        "'0.0005'",
                        "json_array(TIMESTAMP '2026-01-02 03:04:05', TIME '-10:00:00.5', DATE"
                                + " '2026-01-02')",
                        "json_array(x'00ff', CAST(repeat('a', 99) AS BINARY))",
                        "json_array(1.50, -0.0005, 0.00, 12345678901234567890.123456789012345678)",
                        "json_array(CAST(-1.5 AS DECIMAL(65, 30)), CAST(0.1 AS FLOAT))",
                        "json_array(" + unsigned + ")",
                        "json_array(repeat('x', 70000), " + unsigned + ")",
                        "json_object('a', repeat('x', 70000), 'b', CAST(70000 AS UNSIGNED))"));
        pipelines.connector(
                "json_numbers_copy",
                Store.MONGODB,
                "json_numbers.shop.json_numbers",
                "collection=json_numbers");
        var documents = pipelines.mongo().collection("json_numbers");
        var small = BsonDocument.parse("{'j.rate': 0.0005, 'j.total': 12345678.9}");
        pipelines.awaitEqual(() -> documents.countDocuments(small), 2L);
    }

    @Test
    @Tag("deep")
    void jsonOfMariaDbKeepsItsText() throws Exception {
        assertLogEqualsCopy(
                Store.MARIADB,
                "json_texts",
                List.of("'[0.0005, 1E300, 1.50]'", "'\\n{\"rate\": 0.0005}'", "'\\t[1, 2, 3, 4]'"));
    }

    /** The table is created while the connector runs, so that Debezium parses its statement. */
    private void assertLogEqualsCopy(Store store, String table, List<String> values)
            throws Exception {
        String create = "CREATE TABLE " + table + " (id serial PRIMARY KEY, j json)";
        pipelines.execute(store, create);
        String insert =
                "INSERT INTO " + table + " (j) VALUES (" + String.join("), (", values) + ")";
        pipelines.execute(store, insert);
        String topic = pipelines.capture(store, table);
        pipelines.broker.read(topic, values.size());
        pipelines.execute(store, "DROP TABLE " + table, create, insert);
        var records = pipelines.broker.read(topic, 2 * values.size());
        for (int i = 0; i < values.size(); i++) {
            assertThat(json(records.get(values.size() + i).value()))
                    .as(values.get(i))
                    .isEqualTo(json(records.get(i).value()));
        }
    }

    /** Returns the column's text without spaces, which only the first copy of MySQL has. */
    private static String json(String row) throws Exception {
        return JSON.readTree(row).path("j").asText().replace(" ", "").replaceAll("x{9,}", "x");
    }

    @Test
    void aDomainOverHstoreHasTheTextOfPostgres() throws Exception {
        pipelines.execute(
                Store.POSTGRESQL,
                """
                CREATE DOMAIN labels AS hstore;
                CREATE DOMAIN own_labels AS labels;
                CREATE TABLE labelled (id int PRIMARY KEY, plain labels, nested own_labels, t text);
                INSERT INTO labelled SELECT id, h, h, h::text FROM (VALUES (1, ''::hstore),
                  (2, hstore(ARRAY['z', 'ü', 'aa', 'b"c', ''], ARRAY[NULL, 'NULL', 'x, y=z', '\\', '']))
                ) v (id, h)
                """);
        String topic = pipelines.capture(Store.POSTGRESQL, "labelled");
        pipelines.broker.read(topic, 2);
        pipelines.execute(Store.POSTGRESQL, "UPDATE labelled SET id = id");
        for (var record : pipelines.broker.read(topic, 4)) {
            var row = JSON.readTree(record.value());
            assertThat(List.of(row.get("plain"), row.get("nested"))).containsOnly(row.get("t"));
        }
    }

    @Test
    void outputSettingsOfPostgresChangeNoValue() throws Exception {
        pipelines.execute(
                Store.POSTGRESQL,
                """
                CREATE TABLE styled (id int PRIMARY KEY, d float8, f float4, i interval, b bytea,
                  t timestamp, ds float8[], bs bytea[], r daterange, n interval[], m mood);
                INSERT INTO styled VALUES (1, 0.30000000000000004, 1.2345678,
                  '1 year 2 months 3 days 04:05:06', '\\x00ff5c', '2026-03-04 10:00',
                  '{0.30000000000000004}', ARRAY['\\x00ff'::bytea], '[2026-03-04,2026-04-03)',
                  '{1 year 3 days}', 'good');
                CREATE ROLE styled SUPERUSER LOGIN;
                ALTER ROLE styled SET extra_float_digits = 0;
                ALTER ROLE styled SET IntervalStyle = sql_standard;
                ALTER ROLE styled SET bytea_output = escape;
                ALTER ROLE styled SET DateStyle = 'SQL, DMY'
                """);
        String topic =
                pipelines.capture(
                        Store.POSTGRESQL,
                        "styled",
                        "database.user=styled",
                        "driver.options=-c bytea_output=escape -c mortise.own=kept",
                        "database.initial.statements=SELECT current_setting('mortise.own')");
        pipelines.broker.read(topic, 1);
        pipelines.execute(Store.POSTGRESQL, "UPDATE styled SET id = id");
        assertThat(pipelines.broker.read(topic, 2))
                .extracting(it -> it.value())
                .containsOnly(
                        """
                        {"id":1,"d":0.30000000000000004,"f":1.2345678,"i":"P1Y2M3DT4H5M6S",\
                        "b":"AP9c","t":"2026-03-04T10:00:00Z","ds":[0.30000000000000004],\
                        "bs":["AP8="],"r":"[2026-03-04,2026-04-03)","n":["1 year 3 days"],\
                        "m":"good"}\
                        """);
    }
}
