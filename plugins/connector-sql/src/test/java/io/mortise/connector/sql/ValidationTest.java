// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.stream.Collectors;

/** Tests that unsupported SQL and settings are refused when a query is created. */
class ValidationTest {
    private static final String WINDOW = "window.size.ms=1000";
    private static final String COUNT = "SELECT count(*) FROM input";

    private static String faults(String sql, String... settings) {
        return new QueryConnector()
                .validate(QueryRun.settingsOf(sql, settings)).stream()
                        .map(it -> it.setting() + ": " + it.message())
                        .collect(Collectors.joining("\n"));
    }

    @Test
    void anUnknownAggregateIsNamed() {
        assertThat(faults("SELECT median(payload.v) FROM input", WINDOW))
                .contains("unknown function median");
    }

    @Test
    void onlyAQueryWithoutWhereAndWindowsEmitsEveryRecord() {
        var connector = new QueryConnector();
        assertThat(connector.emitsEveryRecord(QueryRun.settingsOf("SELECT key FROM input")))
                .isTrue();
        assertThat(
                        connector.emitsEveryRecord(
                                QueryRun.settingsOf("SELECT * FROM input WHERE key = 'a'")))
                .isFalse();
        assertThat(connector.emitsEveryRecord(QueryRun.settingsOf(COUNT, WINDOW))).isFalse();
    }

    /** The sign » marks the expected position. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "»DELETE FROM input",
                "»WITH a AS (SELECT 1) SELECT * FROM input",
                "SELECT »DISTINCT key FROM input",
                "SELECT TOP »3 key FROM input",
                "SELECT * »EXCEPT (key) FROM input",
                "SELECT key »INTO other FROM input",
                "SELECT * FROM »factory",
                "SELECT * FROM input »JOIN b ON true",
                "SELECT * FROM input», b",
                "SELECT * FROM input »ORDER BY key",
                "SELECT * FROM input »LIMIT 1",
                "SELECT * FROM input »UNION SELECT * FROM input",
                "SELECT * FROM input; »SELECT 1",
                "SELECT * FROM input WHERE key =»~ 'a'",
                "SELECT * FROM input WHERE payload.a »// 2 = 1",
                "SELECT * FROM input WHERE key = »'a",
                "SELECT * FROM input WHERE key IN »(SELECT 1)",
                "SELECT * FROM input WHERE »key REGEXP 'a'",
                "SELECT * FROM input WHERE »true XOR false",
                "SELECT * FROM input WHERE »key *= 'a'",
                "SELECT * FROM input WHERE key LIKE »'a!' ESCAPE '!'",
                "SELECT * FROM input WHERE »celsius > 3",
                "SELECT key, »now() FROM input",
                "SELECT »abs(1, 2) FROM input",
                "SELECT »abs(DISTINCT 1) FROM input",
                "SELECT »lag(key) OVER (ORDER BY key) FROM input",
                "SELECT »lag(DISTINCT key) OVER () FROM input",
                "SELECT »lag(key) OVER w FROM input",
                "SELECT »lag(key) FILTER (WHERE true) OVER () FROM input",
                "SELECT »sum(1) OVER () FROM input",
                "SELECT »sum(1) FILTER (WHERE true) OVER () FROM input",
                "SELECT lag(key, »101) FROM input",
                "SELECT »window_end, count(*) FROM input",
                "SELECT »lag(key) FROM input GROUP BY key",
                "SELECT »unnest(payload) FROM input",
                "SELECT key FROM input, »UNNEST(payload)",
                "SELECT key FROM input, UNNEST(»payload) AS key",
                "SELECT key FROM input, UNNEST(payload) AS t»(x)",
                "SELECT key FROM input, UNNEST(»lag(payload)) AS x",
                "SELECT key FROM input LEFT JOIN »UNNEST(payload) AS x ON true",
                "SELECT key FROM input CROSS JOIN UNNEST(payload) AS x »ON false",
                "SELECT * EXCLUDE (»payload.a) FROM input",
                "SELECT lookup(»key, 1) FROM input",
                "SELECT regexp_matches(key, »key) FROM input",
                "SELECT regexp_matches(key, »'(?=a)') FROM input",
                "SELECT regexp_matches(key, »'((a{999}[)]){999}){999}') FROM input",
                "SELECT format_time(1, »'yyyy-MM-dd') FROM input",
                "SELECT format_time(1, »'%Q') FROM input",
                "SELECT date_part('hour', 1, »'Mars/Base') FROM input",
                "SELECT »1 + 1 FROM input",
                "SELECT key, »payload.key FROM input",
                "SELECT »CAST(key AS DATE) AS d FROM input",
                "SELECT »key || 1 + 2 AS k FROM input",
                "SELECT »payload->'a' AS a FROM input",
                "SELECT key, »* FROM input"
            })
    void refusesUnsupportedSqlAtItsPosition(String marked) {
        assertThat(faults(marked.replace("»", "")))
                .startsWith("sql: line 1, column " + (marked.indexOf('»') + 1) + ": ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT »* FROM input",
                "SELECT »payload.a FROM input GROUP BY key",
                "SELECT sum(»count(*)) FROM input",
                "SELECT »count(DISTINCT key) FROM input",
                "SELECT »count(DISTINCT key) FILTER (WHERE true) FROM input",
                "SELECT count(*) FROM input WHERE »sum(1) > 1",
                "SELECT key FROM input GROUP BY »2",
                "SELECT key FROM input GROUP BY key »WITH ROLLUP"
            })
    void refusesInvalidGroupingAtItsPosition(String marked) {
        assertThat(faults(marked.replace("»", ""), WINDOW))
                .startsWith("sql: line 1, column " + (marked.indexOf('»') + 1) + ": ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM input a JOIN input b ON a.key = b.key",
                "SELECT key FROM input ORDER BY key LIMIT 3",
                "SELECT row_number() OVER (PARTITION BY key ORDER BY payload) FROM input",
                "SELECT * FROM (SELECT key FROM input) WHERE true"
            })
    void joinsAndTopNAreReferredToFlink(String sql) {
        assertThat(faults(sql)).contains("Apache Flink");
    }

    @Test
    void theNamesOfFunctionsAndClausesAreNotReserved() {
        assertThat(
                        faults(
                                "SELECT 1 AS exclude, 2 AS unnest, 3 lag, 4 AS client_id, 5 AS"
                                        + " first FROM input WHERE 2 * exclude + unnest + lag +"
                                        + " client_id + first > (partition)"))
                .isEmpty();
    }

    @Test
    void positionsCountLinesAndCharacters() {
        assertThat(faults("SELECT * -- it's all\nFROM input\n\n\n\nWHERE '😀' = nope"))
                .startsWith("sql: line 6, column 13: unknown column nope");
        assertThat(faults("SELECT *\nFROM input\nWHERE key = = 1"))
                .startsWith("sql: line 3, column ")
                .contains("syntax error");
        assertThat(faults("SELECT * FROM input", "output.key=key key"))
                .startsWith("output.key: line 1, column 5");
        assertThat(faults(COUNT, WINDOW, "window.time=ts"))
                .startsWith("window.time: line 1, column 1");
    }

    @Test
    void limitsTheSizeOfAQuery() {
        String select = "SELECT * FROM input WHERE ";
        assertThat(faults(select + "1 IN (" + "1,".repeat(8_000) + "1)")).isEmpty();
        assertThat(faults(select + " ".repeat(20_000) + "true")).contains("longer than 16384");
        assertThat(faults(select + "1+".repeat(7_000) + "1")).contains("nested too deeply");
        assertThat(
                        faults(
                                "SELECT 1 IN ("
                                        + "1,".repeat(3_000)
                                        + "1) AS a FROM input WHERE true IN ("
                                        + "a,".repeat(3_000)
                                        + "a)"))
                .contains("too often");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(_)",
                "abs(_)",
                "CASE WHEN _ THEN 1 END",
                "CASE WHEN true THEN _ END",
                "CAST(_ AS INT)",
                "payload[_]",
                "1 IN (_)",
                "trim(_)",
                "(SELECT _)",
                "(_",
                "abs(_",
                "[_"
            })
    void deepNestingEndsWithAFault(String template) {
        String nested = "nope";
        for (int depth = 1; depth <= 300; depth++) {
            nested = template.replace("_", nested);
            if (depth == 40 || depth == 300) {
                assertThat(faults("SELECT " + nested + " AS a FROM input"))
                        .startsWith("sql: line 1");
            }
        }
    }

    @Test
    void refusesSettingsThatWouldBeIgnored() {
        for (String setting :
                List.of(
                        "state.ttl.ms=1",
                        "window.gap.ms=1",
                        "window.max.ms=1",
                        "window.reconnect.ms=1",
                        "window.zone=UTC")) {
            assertThat(faults(COUNT, WINDOW, setting))
                    .startsWith(setting.replaceAll("=.*", ": applies only"));
        }
        assertThat(faults("SELECT * FROM input", "state.max.bytes=2000000")).contains("has state");
        assertThat(faults("SELECT * FROM input", "late.topic=late"))
                .startsWith("late.topic: applies only");
        assertThat(faults(COUNT, WINDOW, "failed.topic=f", "errors.tolerance=none"))
                .startsWith("failed.topic: applies only");
        assertThat(faults(COUNT, WINDOW, "late.topic=out")).startsWith("late.topic: must differ");
        assertThat(faults(COUNT, WINDOW, "window.advance.ms=1001")).contains("from 10 to 1000");
        assertThat(faults(COUNT, WINDOW, "window.advance.ms=9")).contains("from 10 to 1000");
    }
}
