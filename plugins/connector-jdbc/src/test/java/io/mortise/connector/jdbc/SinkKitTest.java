// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.drivers.Drivers;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.ValueSample;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What every sink does, on each kind of database. */
@Tag("system")
@Tag("no-rerun")
class SinkKitTest {
    /** The kit on one of them. */
    abstract static class Kit extends SinkConnectorTck {
        private final SinkConnector sink = new JdbcSinkConnector(new Drivers(Path.of("none")));
        private final Kind kind;
        private TestDatabase database;

        Kit(Kind kind) {
            this.kind = kind;
        }

        @BeforeEach
        void prepare() throws Exception {
            database = TestDatabase.of(kind);
            database.execute(
                    "CREATE TABLE IF NOT EXISTS kit (id bigint, text varchar(100), amount"
                            + " decimal(40,10))");
        }

        @Override
        protected SinkConnector connector() {
            return sink;
        }

        /** Without a key, so that nothing but positions keeps a record from coming twice. */
        @Override
        protected Map<String, String> settings() {
            var settings = new HashMap<>(database.settings());
            settings.put("insert.mode", "insert");
            return settings;
        }

        @Override
        protected Collection<Long> arrived() throws Exception {
            return database.rows("SELECT id FROM kit WHERE id IS NOT NULL").stream()
                    .map(Long::valueOf)
                    .toList();
        }

        @Override
        protected SampleReader sampleReader() {
            return number -> {
                try (Connection connection = database.connect();
                        Statement select = connection.createStatement();
                        ResultSet row =
                                select.executeQuery(
                                        "SELECT text, amount FROM kit WHERE id = " + number)) {
                    row.next();
                    return new ValueSample(row.getString(1), row.getBigDecimal(2));
                }
            };
        }

        /** The sink's connection stays open, as it does behind a pooler. */
        @Override
        protected Savepoints savepoints() {
            List<String> tables = List.of("kit", "mortise_offsets");
            return () -> {
                for (String table : tables) {
                    database.execute(
                            "CREATE TABLE saved_%1$s AS SELECT * FROM %1$s".formatted(table));
                }
                return () -> {
                    for (String table : tables) {
                        database.execute("DELETE FROM " + table);
                        database.execute(
                                "INSERT INTO %1$s SELECT * FROM saved_%1$s".formatted(table));
                        database.execute("DROP TABLE saved_" + table);
                    }
                };
            };
        }

        @Override
        protected void away() throws Exception {
            database.kill();
        }

        @Override
        protected void back() throws Exception {
            database.start();
        }
    }

    @Nested
    class PostgreSql extends Kit {
        PostgreSql() {
            super(Kind.POSTGRESQL);
        }
    }

    @Nested
    class MySql extends Kit {
        MySql() {
            super(Kind.MYSQL);
        }

        @Override
        protected void away() throws Exception {
            TestDatabase.of(Kind.MYSQL).setOffline(true);
        }

        @Override
        protected void back() throws Exception {
            TestDatabase.of(Kind.MYSQL).setOffline(false);
        }
    }

    @Nested
    @Tag("deep")
    class MariaDb extends Kit {
        MariaDb() {
            super(Kind.MARIADB);
        }
    }
}
