// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.StringJoiner;

/** A reader of Parquet that shares no code with the writer. */
public final class DuckDb {
    private DuckDb() {}

    /** The rows of a query in which $file is the object, with | between their cells. */
    public static List<String> query(Path folder, byte[] object, String sql) throws Exception {
        Path file = Files.write(Files.createTempFile(folder, "object", ".parquet"), object);
        var offline = new Properties();
        offline.setProperty("autoinstall_known_extensions", "false");
        offline.setProperty("autoload_known_extensions", "false");
        List<String> rows = new ArrayList<>();
        try (var connection = DriverManager.getConnection("jdbc:duckdb:", offline);
                var statement = connection.createStatement();
                var result = statement.executeQuery(sql.replace("$file", "'" + file + "'"))) {
            while (result.next()) {
                var row = new StringJoiner("|");
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(result.getString(i));
                }
                rows.add(row.toString());
            }
        }
        return rows;
    }
}
