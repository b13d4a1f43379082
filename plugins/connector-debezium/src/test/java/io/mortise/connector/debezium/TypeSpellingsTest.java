// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.debezium.Pipelines.Store;
import io.mortise.connector.testing.SharedServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Every spelling of a type in {@code matrix/spellings.txt} gives the value that SELECT returns. */
@Tag("system")
@Tag("no-rerun")
class TypeSpellingsTest {
    @RegisterExtension
    static final SharedServer<Pipelines> SHARED =
            new SharedServer<>(Pipelines.class, Pipelines::new);

    private static final Pattern ALTERNATIVES = Pattern.compile("\\{(.*?)}");

    private final Pipelines pipelines = SHARED.server();

    private record Column(String name, Comparison comparison, String type, String value) {
        String definition() {
            return name + " " + type;
        }
    }

    @AfterEach
    void deleteConnectors() throws Exception {
        pipelines.deleteConnectors();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void columnsFromBeforeAndDuringTheCaptureHaveTheirValues(Store store) throws Exception {
        List<Column> columns = spellings(store);
        String name = "spelled_" + store.name().toLowerCase(Locale.ROOT);
        List<String> tables = List.of(name, name + "_created", name + "_altered");
        String create = "CREATE TABLE %s (id int PRIMARY KEY, %s)";
        String definitions = each(columns, Column::definition);
        pipelines.execute(store, create.formatted(name, definitions), insert(name, 0, columns));
        for (String table : tables.subList(1, tables.size())) {
            pipelines.broker.topic(name + ".shop." + table, 1);
        }
        String topic = pipelines.capture(store, name, "table.include.list=shop." + name + ".*");
        pipelines.awaitValues(topic, 1);
        pipelines.execute(
                store,
                create.formatted(tables.get(1), definitions),
                "CREATE TABLE " + tables.get(2) + " (id int PRIMARY KEY)",
                "ALTER TABLE "
                        + tables.get(2)
                        + " "
                        + each(columns, it -> "ADD " + it.definition()));
        for (int id = 1; id <= 2; id++) {
            if (id == 2) {
                pipelines.restart(name); // The definitions now come from the schema history.
            }
            List<String> differences = new ArrayList<>();
            for (String table : tables) {
                pipelines.execute(store, insert(table, id, columns));
                differences.addAll(differences(store, name, table, columns));
            }
            assertThat(differences).isEmpty();
        }
    }

    @Test
    void keysAndModifiedColumnsHaveTheirValues() throws Exception {
        String topic = captureKeyTable(Store.MYSQL, "respelled");
        pipelines.execute(
                Store.MYSQL,
                "ALTER TABLE respelled MODIFY id integer unsigned NOT NULL, ADD s serial",
                "SET sql_mode = 'REAL_AS_FLOAT'",
                "ALTER TABLE respelled ADD r real",
                "INSERT INTO respelled VALUES (3232235777, 18446744073709551614, 0.1)");
        assertThat(pipelines.awaitValues(topic, 2).getLast())
                .hasToString("{\"id\":3232235777,\"s\":18446744073709551614,\"r\":0.1}");
        assertThat(pipelines.broker.read(topic, 2).getLast().key())
                .isEqualTo("{\"id\":3232235777}");
    }

    @Test
    void typesOfOracleModeHaveTheirValuesOrAreReported() throws Exception {
        String topic = captureKeyTable(Store.MARIADB, "oracle_mode", "errors.tolerance=all");
        pipelines.execute(
                Store.MARIADB,
                "SET sql_mode = ORACLE",
                "ALTER TABLE oracle_mode ADD (n number, d number(5,2), v varchar2(4), r raw(2), c"
                        + " clob, t date)",
                "INSERT INTO oracle_mode VALUES (2, 47.070713912, 1.25, 'ü', x'ff00', 'ü',"
                        + " '2026-03-29 10:30:00')");
        assertThat(pipelines.awaitValues(topic, 2).getLast().toString())
                .startsWith(
                        "{\"id\":2,\"n\":47.070713912,\"d\":1.25,\"v\":\"ü\",\"r\":\"/wA=\",\"c\":\"ü\"");
        pipelines.awaitRejected("oracle_mode", 1);
        assertThat(pipelines.broker.status("oracle_mode").toString())
                .contains("column t of shop.oracle_mode is published without its time");
    }

    /** Captures a table that has only a key, and waits for the copy of its one row. */
    private String captureKeyTable(Store store, String table, String... more) throws Exception {
        pipelines.execute(
                store,
                "CREATE TABLE " + table + " (id int PRIMARY KEY)",
                "INSERT INTO " + table + " VALUES (1)");
        String topic = pipelines.capture(store, table, more);
        pipelines.awaitValues(topic, 1);
        return topic;
    }

    private List<String> differences(
            Store store, String connector, String table, List<Column> columns) throws Exception {
        var stored = StoredRows.read(pipelines, store, table);
        List<JsonNode> rows = pipelines.awaitValues(connector + ".shop." + table, stored.size());
        assertThat(rows.stream().map(it -> it.path("id").asText()))
                .containsExactlyElementsOf(stored.keySet());
        List<String> differences = new ArrayList<>();
        for (JsonNode row : rows) {
            var cells = Objects.requireNonNull(stored.get(row.path("id").asText()));
            for (Column column : columns) {
                String selected = Objects.requireNonNull(cells.get(column.name)).text();
                String captured = text(row.path(column.name), column.comparison);
                if (!column.comparison
                        .normalize(selected)
                        .equals(column.comparison.normalize(captured))) {
                    differences.add(
                            "%s, row %s, %s: %s instead of %s"
                                    .formatted(
                                            table,
                                            row.path("id"),
                                            column.type,
                                            captured,
                                            selected));
                }
            }
        }
        return differences;
    }

    private static String text(JsonNode value, Comparison comparison) {
        if (comparison == Comparison.BYTES) {
            try {
                return HexFormat.of().formatHex(value.binaryValue());
            } catch (IOException notBase64) {
                return value.toString();
            }
        }
        return value.isTextual() ? value.asText() : value.toString();
    }

    private static String insert(String table, int id, List<Column> columns) {
        return "INSERT INTO %s VALUES (%d, %s)".formatted(table, id, each(columns, Column::value));
    }

    private static String each(List<Column> columns, Function<Column, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(", "));
    }

    private static List<Column> spellings(Store store) throws IOException {
        List<Column> columns = new ArrayList<>();
        try (InputStream in =
                TypeSpellingsTest.class.getResourceAsStream("/matrix/spellings.txt")) {
            for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                String[] parts = line.split(" \\| ", -1);
                if (parts[0].equals("both") || parts[0].equalsIgnoreCase(store.name())) {
                    var comparison = Comparison.valueOf(parts[1].toUpperCase(Locale.ROOT));
                    for (String type : expand(parts[2]).toList()) {
                        columns.add(new Column("c" + columns.size(), comparison, type, parts[3]));
                    }
                }
            }
        }
        return columns;
    }

    private static Stream<String> expand(String pattern) {
        Matcher group = ALTERNATIVES.matcher(pattern);
        if (!group.find()) {
            return Stream.of(pattern);
        }
        String before = pattern.substring(0, group.start());
        String after = pattern.substring(group.end());
        return Stream.of(group.group(1).split("/", -1)).flatMap(it -> expand(before + it + after));
    }
}
