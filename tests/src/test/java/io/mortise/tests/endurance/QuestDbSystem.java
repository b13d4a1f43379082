// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** The tables of a QuestDB, which speaks PostgreSQL's protocol. */
final class QuestDbSystem extends ProcessSystem {
    QuestDbSystem(Path parent) throws Exception {
        super(parent.resolve("questdb"));
        List<String> command = new ArrayList<>();
        command.addAll(
                List.of(
                        "env",
                        "QDB_PG_NET_BIND_TO=127.0.0.1:" + port(),
                        "QDB_HTTP_ENABLED=false",
                        "QDB_HTTP_MIN_ENABLED=false",
                        "QDB_LINE_TCP_ENABLED=false",
                        "QDB_TELEMETRY_ENABLED=false"));
        command.addAll(java("questdb", "io.questdb.ServerMain", "-d", folder.toString()));
        start(command);
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port() + "/qdb", "admin", "quest");
    }

    @Override
    public void prepareSink(String place) throws SQLException {
        try (var connection = connect();
                var statement = connection.createStatement()) {
            statement.execute("CREATE TABLE " + place + " (id LONG, text VARCHAR)");
        }
    }

    @Override
    public List<String> read(String place) throws SQLException {
        List<String> texts = new ArrayList<>();
        try (var connection = connect();
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT text FROM " + place)) {
            while (rows.next()) {
                texts.add(rows.getString(1));
            }
        }
        return texts;
    }
}
