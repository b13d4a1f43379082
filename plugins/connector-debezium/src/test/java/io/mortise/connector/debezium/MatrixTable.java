// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.debezium.Pipelines.Store;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A table with every column type of a database, as the files in {@code matrix/} list them. */
final class MatrixTable {
    /** The ids of rows with a value that a sink may reject end with this digit. */
    private static final int MAY_BE_REJECTED = 9;

    private record Column(String name, Comparison comparison, String type, List<String> values) {}

    private final String name;
    private final List<Column> columns = new ArrayList<>();
    private int rows;

    MatrixTable(Store store, String name, boolean capture) throws IOException {
        this.name = name;
        load(store == Store.POSTGRESQL ? "postgresql" : "mysql");
        if (store == Store.MARIADB) {
            load("mariadb");
            if (!capture) {
                load("mariadb-polled");
            }
        }
    }

    private void load(String file) throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/matrix/" + file + ".txt")) {
            for (String line :
                    new String(in.readAllBytes(), UTF_8)
                            .lines()
                            .filter(it -> !it.startsWith("#"))
                            .toList()) {
                List<String> parts = List.of(line.split(" \\| ", -1));
                columns.add(
                        new Column(
                                parts.get(1).replace("\"", "").replaceFirst("\\W.*", "")
                                        + "_"
                                        + columns.size(),
                                Comparison.valueOf(parts.get(0).toUpperCase(Locale.ROOT)),
                                parts.get(1),
                                parts.subList(2, parts.size())));
            }
        }
    }

    Map<String, Comparison> comparisons() {
        Map<String, Comparison> all = new HashMap<>(Map.of("revision", Comparison.INTEGER));
        columns.forEach(it -> all.put(it.name, it.comparison));
        return all;
    }

    static boolean mayBeRejected(String id) {
        return Integer.parseInt(id) % 10 == MAY_BE_REJECTED;
    }

    String create() {
        return "CREATE TABLE "
                + name
                + " (id int PRIMARY KEY, revision int, "
                + each(it -> it.name + " " + it.type)
                + ")";
    }

    /**
     * Returns inserts of NULLs (first as id 10), ordinary values (20), defaults (30), and one row
     * for each other value.
     */
    String[] inserts() {
        List<String> inserts = new ArrayList<>();
        inserts.add(insert(0, MatrixTable::absent));
        inserts.add(insert(0, it -> it.values.getFirst()));
        inserts.add(insert(0, _ -> "DEFAULT"));
        for (Column column : columns) {
            for (String value : column.values.subList(1, column.values.size())) {
                inserts.add(
                        insert(
                                value.startsWith("?") ? MAY_BE_REJECTED : 0,
                                it ->
                                        it.equals(column)
                                                ? value.replaceFirst("^\\?", "")
                                                : absent(it)));
            }
        }
        return inserts.toArray(String[]::new);
    }

    private static String absent(Column column) {
        return column.type.contains("NOT NULL") ? "DEFAULT" : "NULL";
    }

    private String insert(int lastDigit, Function<Column, String> value) {
        rows++;
        return "INSERT INTO %s VALUES (%d, %d, %s)"
                .formatted(name, 10 * rows + lastDigit, rows, each(value));
    }

    private String each(Function<Column, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(", "));
    }
}
