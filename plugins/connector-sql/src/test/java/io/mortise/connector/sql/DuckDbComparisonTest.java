// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.Seeds;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.IntStream;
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

    private static final String AGGREGATES =
            "count(*) AS c, count(#T) AS k, sum(#X) AS s, avg(#X) AS a, min(#T) AS lo, max(#N) AS"
                + " hi, sum(#X) FILTER (WHERE #B) AS part, round(stddev(payload.mixed), 9) AS dev,"
                + " round(stddev_pop(payload.i), 9) AS pop, first(payload.s) AS f, last(payload.s)"
                + " AS l";
    private static final String GRACE = "window.grace.ms=500";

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
                switch (i % 10) {
                    case 0, 1 -> compareWindows(database);
                    case 2 -> compareSessions(database);
                    case 3 -> compareHistories(database);
                    case 4 -> compareRunning(database);
                    default -> compareSelection(database);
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
            // Division by zero is NULL.
            statement.execute("SET ieee_floating_point_ops = false");
            statement.execute("SET error_on_division_by_zero = false");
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
        compare(
                sql,
                rows(run(sql, Collections.nCopies(MESSAGES, 0)).values("out")),
                expected(database, sql + " ORDER BY rowid"));
    }

    private void compareWindows(Connection database) throws Exception {
        int size = 500 * random.nextInt(1, 6);
        int advance = random.nextBoolean() ? size : 100 * random.nextInt(2, 6);
        String sql =
                generator.expand(
                        "SELECT window_start, #G AS g, "
                                + AGGREGATES
                                + " FROM input"
                                + source()
                                + " WHERE #B GROUP BY window_start, g HAVING count(*) > 1 OR"
                                + " max(#I) #C #P",
                        2);
        String joined =
                sql.replace(
                        "FROM input",
                        "FROM input JOIN range(0, 20000, %d) w(window_start) ON t >= window_start AND t < window_start + %d"
                                .formatted(advance, size));
        compareGroups(
                database,
                joined,
                rows(
                        run(
                                        sql,
                                        skewed(),
                                        "window.size.ms=" + size,
                                        "window.advance.ms=" + advance,
                                        GRACE)
                                .values("out")));
    }

    /** Sometimes adds an UNNEST, which repeats or drops messages. */
    private String source() {
        return random.nextInt(3) == 0 ? " CROSS JOIN UNNEST(payload.list) AS item" : "";
    }

    private void compareSessions(Connection database) throws Exception {
        int gap = 100 * random.nextInt(1, 15);
        String columns = generator.expand(AGGREGATES, 1);
        String group = generator.expand("#G", 0);
        String from = " FROM input" + source() + generator.expand(" WHERE #B", 1);
        String reference =
                """
                WITH marked AS (SELECT *, %s AS g, t - lag(t) OVER (PARTITION BY g ORDER BY t) AS pause %s),
                numbered AS (SELECT *, count(*) FILTER (WHERE pause >= %d) OVER (PARTITION BY g ORDER BY t) AS n FROM marked)
                SELECT min(t) AS window_start, max(t) + %d AS window_end, g, %s FROM numbered GROUP BY g, n
                """
                        .formatted(group, from, gap, gap, columns);
        String sql =
                "SELECT window_start, window_end, "
                        + group
                        + " AS g, "
                        + columns
                        + from
                        + " GROUP BY g";
        compareGroups(
                database,
                reference,
                rows(run(sql, skewed(), "window.gap.ms=" + gap, GRACE).values("out")));
    }

    /** The messages of one key share a partition, as they do in the broker. */
    private void compareHistories(Connection database) throws Exception {
        String value = generator.expand(random.nextBoolean() ? "#N" : "#T", 1);
        String where = generator.expand(" (#B) OR c", 1);
        String lags =
                generator.expand(
                        "lag(#N) OVER w AS a, CASE WHEN #B THEN lag(#I, 3, -9) OVER w END AS b", 1);
        String sql =
                "SELECT timestamp AS g, %s, latest(%s) OVER w AS l, changed(%s) OVER w AS c FROM input WHERE %s"
                        .formatted(lags, value, value, where)
                        .replace("OVER w", "OVER (PARTITION BY payload.big)");
        String reference =
                """
                SELECT t AS g, %s, last_value(%s IGNORE NULLS) OVER w AS l,
                  row_number() OVER w = 1 OR (%s) IS DISTINCT FROM lag(%s) OVER w AS c
                FROM input WINDOW w AS (PARTITION BY payload.big ORDER BY rowid) QUALIFY %s
                """
                        .formatted(lags, value, value, value, where);
        Map<String, Integer> byKey = new HashMap<>();
        List<Integer> partitions = new ArrayList<>(skewed());
        for (int i = 0; i < MESSAGES; i++) {
            int proposed = partitions.get(i);
            partitions.set(
                    i,
                    byKey.computeIfAbsent(
                            MAPPER.readTree(messages.get(i)).path("big").asText(""),
                            _ -> proposed));
        }
        compareGroups(database, reference, rows(run(sql, partitions).values("out")));
    }

    /** Compares what compaction would leave of the output. */
    private void compareRunning(Connection database) throws Exception {
        String sql =
                generator.expand(
                        "SELECT #G AS g, "
                                + AGGREGATES
                                + " FROM input"
                                + source()
                                + " WHERE #B GROUP BY g HAVING count(*) % 3 > 0",
                        1);
        Map<String, String> table = new HashMap<>();
        for (SourceRecord result : run(sql, skewed(), "output.key=json_array(g)").records()) {
            table.compute(
                    Texts.decode(result.key(), "key"),
                    (_, _) -> Texts.decode(result.value(), "value"));
        }
        compareGroups(database, sql, rows(table.values()));
    }

    private void compareGroups(Connection database, String reference, List<JsonNode> actual) {
        List<JsonNode> expected =
                expected(
                        database,
                        reference
                                .replace("last(payload.s)", "arg_max(payload.s, t)")
                                .replace("first(payload.s)", "arg_min(payload.s, t)"));
        Comparator<JsonNode> order =
                Comparator.comparing(
                        row ->
                                row.path("window_start")
                                        + " "
                                        + row.path("g").toString().replaceAll("\\.0$", ""));
        actual.sort(order);
        expected.sort(order);
        compare(reference, actual, expected);
    }

    /**
     * Returns a partition for each message. Of 1 to 8 partitions, the higher ones get few or none.
     */
    private List<Integer> skewed() {
        int count = random.nextInt(1, 9);
        return Stream.generate(() -> (int) (count * Math.pow(random.nextDouble(), 3)))
                .limit(MESSAGES)
                .toList();
    }

    /**
     * Runs a query that reads its partitions in bursts, and restarts from its stored state at
     * random. A further partition may stay empty.
     */
    private QueryRun run(String sql, List<Integer> partitions, String... settings)
            throws Exception {
        int count = Math.min(8, Collections.max(partitions) + random.nextInt(1, 3));
        var run = new QueryRun(sql, settings).partitions(count);
        List<Integer> unread = new ArrayList<>(IntStream.range(0, MESSAGES).boxed().toList());
        while (!unread.isEmpty()) {
            int partition = random.nextInt(count);
            List<Integer> burst =
                    unread.stream()
                            .filter(it -> partitions.get(it) == partition)
                            .limit(random.nextInt(12))
                            .toList();
            for (int i : burst) {
                byte[] message = messages.get(i).getBytes(UTF_8);
                if (random.nextInt(8) == 0) {
                    run.commit().put(partition, i, time(i), message);
                    run.restart();
                }
                run.put(partition, i, time(i), message);
            }
            unread.removeAll(burst);
        }
        assertThat(run.rejections()).as(sql).isEmpty();
        assertThat(run.idle(2_000, true).increments()).as(sql).isEmpty();
        return run;
    }

    private static List<JsonNode> rows(Collection<String> values) throws IOException {
        List<JsonNode> rows = new ArrayList<>();
        for (String value : values) {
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
