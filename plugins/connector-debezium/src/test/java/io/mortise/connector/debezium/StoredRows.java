// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import io.mortise.connector.debezium.Pipelines.Store;

import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.json.JsonWriterSettings;
import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.TreeMap;

/** Reads a table, a collection or Parquet objects without any code of the connectors. */
final class StoredRows {
    private static final JsonWriterSettings PLAIN =
            JsonWriterSettings.builder()
                    .decimal128Converter((number, out) -> out.writeNumber(number.toString()))
                    .build();

    /** A value as its system prints it, and the name of its type in lower case. */
    record Cell(@Nullable String text, String type) {}

    private StoredRows() {}

    /** Returns the rows by the value of their column {@code id}. */
    static Map<String, Map<String, Cell>> read(Pipelines pipelines, Store store, String name)
            throws Exception {
        Map<String, Map<String, Cell>> rows = new TreeMap<>();
        switch (store) {
            case MONGODB -> {
                for (BsonDocument document : pipelines.mongo().collection(name).find()) {
                    Map<String, Cell> row = new HashMap<>();
                    document.forEach((field, value) -> row.put(field, cell(value)));
                    rows.put(row.get("id").text, row);
                }
            }
            case PARQUET ->
                    parquet(pipelines.minio().download(name + "/"))
                            .forEach(row -> rows.put(row.get("id").text, row));
            default -> {
                try (Connection connection = pipelines.connect(store)) {
                    select(connection, store, name)
                            .forEach(row -> rows.put(row.get("id").text, row));
                }
            }
        }
        return rows;
    }

    private static Cell cell(BsonValue value) {
        String text =
                switch (value.getBsonType()) {
                    case NULL -> null;
                    case STRING -> value.asString().getValue();
                    case OBJECT_ID -> value.asObjectId().getValue().toHexString();
                    case DOUBLE -> Double.toString(value.asDouble().getValue());
                    case BINARY -> HexFormat.of().formatHex(value.asBinary().getData());
                    case DATE_TIME ->
                            Instant.ofEpochMilli(value.asDateTime().getValue()).toString();
                    default ->
                            new BsonDocument("v", value)
                                    .toJson(PLAIN)
                                    .replaceAll("^\\{\"v\": |}$", "");
                };
        return new Cell(text, value.getBsonType().name().toLowerCase(Locale.ROOT));
    }

    /**
     * Applies the changes in the objects. An omitted field keeps its earlier value; a new row with
     * one counts as rejected.
     */
    private static Collection<Map<String, Cell>> parquet(List<byte[]> objects) throws Exception {
        var offline = new Properties();
        offline.setProperty("autoinstall_known_extensions", "false");
        offline.setProperty("autoload_known_extensions", "false");
        Map<Cell, Map<String, Cell>> byKey = new HashMap<>();
        for (byte[] object : objects) {
            Path file = Files.write(Files.createTempFile("matrix", ".parquet"), object);
            try (Connection connection = DriverManager.getConnection("jdbc:duckdb:", offline)) {
                for (Map<String, Cell> row : select(connection, Store.PARQUET, "'" + file + "'")) {
                    byKey.compute(row.get("_key"), (_, before) -> applied(before, row));
                }
            } finally {
                Files.delete(file);
            }
        }
        return byKey.values();
    }

    private static @Nullable Map<String, Cell> applied(
            @Nullable Map<String, Cell> before, Map<String, Cell> change) {
        if (change.get("_value").text == null) {
            return null;
        }
        String omitted = change.get("_omitted").text;
        if (omitted != null) {
            if (before == null) {
                return null;
            }
            for (String name : omitted.split(",", -1)) {
                change.put(name, before.get(name));
            }
        }
        return change;
    }

    private static List<Map<String, Cell>> select(Connection connection, Store store, String from)
            throws SQLException {
        Map<String, String> types = new LinkedHashMap<>();
        List<Map<String, Cell>> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (store == Store.POSTGRESQL || store == Store.PARQUET) {
                statement.execute("SET TimeZone = 'UTC'");
            }
            try (ResultSet none = statement.executeQuery("SELECT * FROM " + from + " LIMIT 0")) {
                ResultSetMetaData columns = none.getMetaData();
                for (int i = 1; i <= columns.getColumnCount(); i++) {
                    types.put(
                            columns.getColumnName(i),
                            columns.getColumnTypeName(i).toLowerCase(Locale.ROOT));
                }
            }
            var query = new StringJoiner(", ", "SELECT ", " FROM " + from);
            types.forEach((name, type) -> query.add(asText(store, name, type) + " AS " + name));
            try (ResultSet result = statement.executeQuery(query.toString())) {
                while (result.next()) {
                    Map<String, Cell> row = new HashMap<>();
                    for (var column : types.entrySet()) {
                        row.put(
                                column.getKey(),
                                new Cell(result.getString(column.getKey()), column.getValue()));
                    }
                    rows.add(row);
                }
            }
        }
        return rows;
    }

    /** The server makes the text, so that no driver interprets the value. */
    private static String asText(Store store, String name, String type) {
        if (type.matches(".*(blob|binary)|.*(geom.*|point|linestring|polygon)")
                && store != Store.POSTGRESQL) {
            return "lower(hex(" + name + "))";
        }
        if (store == Store.MYSQL || store == Store.MARIADB) {
            return "CAST("
                    + name
                    + (type.equals("float") ? " + 0e0" : type.equals("bit") ? " + 0" : "")
                    + " AS char)";
        }
        return switch (type) {
            case "bytea" -> "encode(" + name + ", 'hex')";
            case "bpchar" -> name;
            default -> (type.startsWith("_") ? "to_json(" + name + ")" : name) + "::text";
        };
    }
}
