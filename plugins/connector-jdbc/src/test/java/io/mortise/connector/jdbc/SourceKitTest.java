// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.drivers.Drivers;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What every source does, on each kind of database. */
@Tag("system")
@Tag("no-rerun")
class SourceKitTest {
    /** The kit on one of them. */
    abstract static class Kit extends SourceConnectorTck {
        private final SourceConnector source =
                new JdbcSourceConnector(new Drivers(Path.of("none")));
        private final Kind kind;
        private TestDatabase database;

        Kit(Kind kind) {
            this.kind = kind;
        }

        @BeforeEach
        void prepare() throws Exception {
            database = TestDatabase.of(kind);
            database.execute(
                    "CREATE TABLE IF NOT EXISTS given (id bigint PRIMARY KEY, text varchar(100),"
                            + " amount decimal(30,6))");
        }

        @Override
        protected SourceConnector connector() {
            return source;
        }

        @Override
        protected Map<String, String> settings() {
            var settings = new HashMap<>(database.settings());
            settings.put("table.whitelist", "given");
            settings.put("poll.interval.ms", "10");
            settings.put("timestamp.delay.interval.ms", "0");
            return settings;
        }

        @Override
        protected void give(List<Long> numbers) throws Exception {
            database.execute(
                    "INSERT INTO given (id) VALUES "
                            + numbers.stream()
                                    .map(it -> "(" + it + ")")
                                    .collect(Collectors.joining(",")));
        }

        @Override
        protected SampleWriter sampleWriter() {
            return (number, sample) -> {
                try (Connection connection = database.connect();
                        PreparedStatement insert =
                                connection.prepareStatement("INSERT INTO given VALUES (?, ?, ?)")) {
                    insert.setLong(1, number);
                    insert.setString(2, sample.text());
                    insert.setBigDecimal(3, sample.amount());
                    insert.executeUpdate();
                }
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
