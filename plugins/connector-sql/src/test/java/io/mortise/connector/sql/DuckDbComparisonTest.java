// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.testing.Seeds;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Compares the results of generated queries with DuckDB's. {@code mortise.seed} selects other
 * queries.
 */
@Tag("no-rerun")
class DuckDbComparisonTest {
    private static final int QUERIES = Boolean.getBoolean("mortise.deep") ? 2_000 : 160;
    private static final long SEED = Seeds.choose(DuckDbComparisonTest.class, 1);
    private static final int MESSAGES = 60;
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final Random random = new Random(SEED);
    private final QueryGenerator generator = new QueryGenerator(random);
    private final List<String> messages =
            Stream.generate(generator::message).limit(MESSAGES).toList();
    private final List<String> differences = new ArrayList<>();
    private int comparedRows;

    @Test
    void generatedQueriesHaveTheSameResults() throws Exception {
        try (Connection database = DriverManager.getConnection("jdbc:duckdb:")) {
            load(database);
            for (int i = 0; i < QUERIES; i++) {
                if (i % 4 == 0) {
                    compareWindows(database);
                } else {
                    compareSelection(database);
                }
            }
        }
        assertThat(differences).as("seed %d", SEED).isEmpty();
        assertThat(comparedRows).isGreaterThan(10 * QUERIES);
    }

    /** Returns distinct times that are out of order by less than 500 ms. */
    private static long time(int message) {
        return 10_000 + 100L * (message ^ 3);
    }

    private void load(Connection database) throws SQLException {
        try (var statement = database.createStatement()) {
            statement.execute("SET autoinstall_known_extensions = false; SET threads = 1");
            statement.execute("SET ieee_floating_point_ops = false"); // Division by zero is NULL.
            var rows = new StringJoiner(",");
            for (int i = 0; i < MESSAGES; i++) {
                rows.add("(%d, '%s')".formatted(time(i), messages.get(i).replace("'", "''")));
            }
            statement.execute(
                    "CREATE TABLE input AS SELECT t, from_json(j, '%s') AS payload FROM (VALUES %s) v(t, j)"
                            .formatted(QueryGenerator.STRUCTURE, rows));
        }
    }

    private void compareSelection(Connection database) throws Exception {
        String sql =
                generator.expand(
                        "SELECT #I AS i, #N AS n, #T AS s, #B AS b, ln(abs(#N) + 2) + log10(abs(#I)"
                                + " + 1) + exp(payload.mixed) AS e FROM input WHERE #B",
                        random.nextInt(1, 4));
        compare(sql, results(sql), expected(database, sql + " ORDER BY rowid"));
    }

    private void compareWindows(Connection database) throws Exception {
        int size = 500 * random.nextInt(1, 6);
        int advance = random.nextBoolean() ? size : 100 * random.nextInt(2, 6);
        String sql =
                generator.expand(
                        "SELECT window_start, #G AS g, count(*) AS c, count(#T) AS k, sum(#X) AS s,"
                            + " avg(#X) AS a, min(#T) AS lo, max(#N) AS hi, last(payload.s) AS l"
                            + " FROM input WHERE #B GROUP BY window_start, g HAVING count(*) > 1 OR"
                            + " max(#I) #C #P",
                        2);
        String joined =
                sql.replace("last(payload.s)", "arg_max(payload.s, t)")
                        .replace(
                                "FROM input",
                                "FROM input JOIN range(0, 20000, %d) w(window_start) ON t >= window_start AND t < window_start + %d"
                                        .formatted(advance, size));
        List<JsonNode> actual =
                results(
                        sql,
                        "window.size.ms=" + size,
                        "window.advance.ms=" + advance,
                        "window.grace.ms=500");
        List<JsonNode> expected = expected(database, joined);
        Comparator<JsonNode> order =
                Comparator.comparing(
                        row ->
                                row.path("window_start")
                                        + " "
                                        + row.path("g").toString().replaceAll("\\.0$", ""));
        actual.sort(order);
        expected.sort(order);
        compare(joined, actual, expected);
    }

    /** Runs a query, which restarts from its stored state at random. */
    private List<JsonNode> results(String sql, String... settings) throws Exception {
        assertThat(new QueryConnector().validate(QueryRun.settingsOf(sql, settings)))
                .as(sql)
                .isEmpty();
        var run = new QueryRun(sql, settings);
        for (int i = 0; i < MESSAGES; i++) {
            if (random.nextInt(8) == 0) {
                run.commit().put(time(i), messages.get(i));
                run.restart();
            }
            run.put(time(i), messages.get(i));
        }
        assertThat(run.rejections()).as(sql).isEmpty();
        List<JsonNode> rows = new ArrayList<>();
        for (String value : run.end().values("out")) {
            rows.add(MAPPER.readTree(value));
        }
        return rows;
    }

    private static List<JsonNode> expected(Connection database, String sql) {
        try (var statement = database.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            List<JsonNode> rows = new ArrayList<>();
            while (result.next()) {
                var row = MAPPER.createObjectNode();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.set(
                            result.getMetaData().getColumnLabel(i),
                            MAPPER.valueToTree(result.getObject(i)));
                }
                rows.add(row);
            }
            return rows;
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }

    private void compare(String sql, List<JsonNode> actual, List<JsonNode> expected) {
        if (actual.size() != expected.size()) {
            differences.add(
                    "%n%s%n  has %d rows, not %d".formatted(sql, actual.size(), expected.size()));
            return;
        }
        for (int i = 0; i < actual.size(); i++) {
            comparedRows++;
            if (!actual.get(i).equals((a, b) -> same(a, b) ? 0 : 1, expected.get(i))) {
                differences.add(
                        "%n%s%n  has %s%n  not %s".formatted(sql, actual.get(i), expected.get(i)));
                return;
            }
        }
    }

    /**
     * Integers must be equal. Doubles may differ in their last digits, as those of two math
     * libraries do.
     */
    private static boolean same(JsonNode a, JsonNode b) {
        if (a.isIntegralNumber() && b.isIntegralNumber()) {
            return a.bigIntegerValue().equals(b.bigIntegerValue());
        }
        return a.isNumber() && b.isNumber()
                ? Math.abs(a.doubleValue() - b.doubleValue()) <= 1e-14 * Math.abs(b.doubleValue())
                : a.equals(b);
    }
}
