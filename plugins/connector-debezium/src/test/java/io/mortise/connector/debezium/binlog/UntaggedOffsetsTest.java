// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.binlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.MySqlServer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** An offset without tags gains exactly the tagged transactions that precede its position. */
@Tag("system")
class UntaggedOffsetsTest {
    private static final String FILE = "binlog.000002";

    @Test
    void offsetGainsTheTaggedTransactionsThatWereRead() throws Exception {
        try (var mysql = MySqlServer.mysql();
                Connection server = DriverManager.getConnection(mysql.url(""), "root", "");
                Statement sql = server.createStatement()) {
            for (String statement :
                    List.of(
                            "RESET BINARY LOGS AND GTIDS",
                            "CREATE DATABASE d",
                            "CREATE TABLE d.t (id int PRIMARY KEY)",
                            "SET gtid_next = 'AUTOMATIC:old'",
                            "INSERT INTO d.t VALUES (1)",
                            "FLUSH BINARY LOGS",
                            "SET gtid_next = 'AUTOMATIC:etl'",
                            "INSERT INTO d.t VALUES (2)",
                            "SET gtid_next = 'AUTOMATIC'",
                            "INSERT INTO d.t VALUES (3)",
                            "SET gtid_next = 'AUTOMATIC:etl'",
                            "INSERT INTO d.t VALUES (4)")) {
                sql.execute(statement);
            }
            String uuid;
            try (ResultSet row = sql.executeQuery("SELECT @@server_uuid")) {
                row.next();
                uuid = row.getString(1);
            }
            List<Long> begins = positions(sql, "Query", "Pos");
            List<Long> ends = positions(sql, "Xid", "End_log_pos");
            String two = uuid + ":1-2";
            String three = uuid + ":1-3";
            String old = "," + uuid + ":old:1-1";
            String etl = old + "," + uuid + ":etl:1-";

            assertThat(UntaggedOffsets.mayLackTags(server, two)).isTrue();
            assertThat(UntaggedOffsets.mayLackTags(server, two + old)).isFalse();
            assertThat(complete(server, two, FILE, begins.get(0))).hasValue(two + old);
            assertThat(complete(server, two, FILE, ends.get(0))).hasValue(two + etl + 1);
            assertThat(complete(server, two, FILE, begins.get(1))).hasValue(two + etl + 1);
            assertThat(complete(server, three, FILE, begins.get(2))).hasValue(three + etl + 1);
            assertThat(complete(server, three, FILE, ends.get(2))).hasValue(three + etl + 2);

            // These positions are of another server.
            assertThat(complete(server, two, FILE, ends.get(2))).isEmpty();
            assertThat(complete(server, three, FILE, begins.get(0))).isEmpty();
            assertThat(complete(server, two, FILE, begins.get(0) + 1)).isEmpty();
            assertThat(complete(server, two, "binlog.000009", begins.get(0))).isEmpty();
        }
    }

    private static Optional<String> complete(
            Connection server, String gtids, String file, long position) throws SQLException {
        return UntaggedOffsets.complete(server, gtids, file, position, _ -> true);
    }

    private static List<Long> positions(Statement sql, String type, String column)
            throws SQLException {
        List<Long> positions = new ArrayList<>();
        try (ResultSet events = sql.executeQuery("SHOW BINLOG EVENTS IN '" + FILE + "'")) {
            while (events.next()) {
                if (events.getString("Event_type").equals(type)) {
                    positions.add(events.getLong(column));
                }
            }
        }
        return positions;
    }
}
