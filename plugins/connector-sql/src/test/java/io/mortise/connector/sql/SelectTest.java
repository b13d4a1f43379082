// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import net.sf.jsqlparser.parser.CCJSqlParserConstants;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

/** Tests the behaviour without windows for which DuckDB is no reference. */
class SelectTest {
    private static QueryRun run(String sql, String json, String... settings) throws Exception {
        var run = new QueryRun(sql, settings);
        run.put(1_500, json);
        return run.commit();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    topic, key, mqtt_topic | no JSON | {"topic":"factory","key":"line1/temp","mqtt_topic":"factory/line1/temp"}
                    partition, offset, timestamp | {} | {"partition":2,"offset":7,"timestamp":1500}
                    level(2) a, level(-1) b, level(4) c | {} | {"a":"line1","b":"temp","c":null}
                    header('unit') a, header('none') b | {} | {"a":"°C","b":null}
                    payload * 2 AS a, payload.b | 21.5 | {"a":43.0,"b":null}
                    payload_text | ON | {"payload_text":"ON"}
                    payload.a | `` | {"a":null}
                    payload.a, payload.a.b, payload.A | {"a":{"b":[1]}} | {"a":{"b":[1]},"b":[1],"A":null}
                    payload.a[2].b.c, payload."@t".x | {"a":[0,{"b":{"c":5}}],"@t":{"x":1}} | {"c":5,"x":1}
                    payload.a.b | {"a":{"b":1},"a":{}} | {"b":null}
                    *, 3 AS a | {"a":1,"b":2} | {"b":2,"a":3}
                    payload | [0.12345678901234567890123,1e999,1e-999] | {"payload":[0.12345678901234567890123,1e999,1e-999]}
                    payload + 1 AS a | 18446744073709551614 | {"a":18446744073709551615}
                    payload | "\\ud800\\u0000" | {"payload":"\\ud800\\u0000"}
                    typeof(payload) a, typeof(payload.x) b | [] | {"a":"array","b":"null"}
                    format_time(parse_time(payload)) a | "2026-01-31T12:00:00+01:00" | {"a":"2026-01-31T11:00:00Z"}
                    format_time(payload) a | "2026-03-29T02:30:00+0200" | {"a":"2026-03-29T00:30:00Z"}
                    format_time(payload) a | "2026-03-29 02:30:00.25-02" | {"a":"2026-03-29T04:30:00.250Z"}
                    format_time(payload) a | "2026-03-29 02:30 +05:30" | {"a":"2026-03-28T21:00:00Z"}
                    floor(payload / 1000) a, payload / -1000 b | 1798543800623 | {"a":1798543800.0,"b":-1798543800.623}
                    """)
    void selects(String columns, String input, String result) throws Exception {
        assertThat(run("select " + columns + " from input;", input).values("out"))
                .containsExactly(result);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    payload.a | secret | not JSON
                    payload.a | {"a":1,"b":[ | not JSON
                    payload.a | {"a":1} {} | not JSON
                    payload > 3 | "secret" | cannot compare the types string and number
                    CAST(payload AS DOUBLE) | "secret" | cannot cast
                    parse_time(payload) | "2026-03-29 02:30:00" | with its offset from UTC
                    parse_time(payload) | "2026-02-30 02:30:00Z" | expected a time
                    sqrt(payload) | -1 | sqrt: a result is not a finite number
                    payload * payload | 18446744073709551615 | exceeds 128 bits
                    """)
    void rejectsWithoutQuotingThePayload(String expression, String input, String reason)
            throws Exception {
        String sql = "SELECT " + expression + " AS a FROM input";
        QueryRun run = run(sql, input);
        assertThat(run.records()).isEmpty();
        assertThat(run.rejections())
                .singleElement()
                .asString()
                .contains(reason)
                .doesNotContain("secret");
        assertThatThrownBy(() -> run(sql, input, "errors.tolerance=none"))
                .isInstanceOf(RejectedRecordException.class);
    }

    @Test
    void limitsWhatAMessageCanAllocate() throws Exception {
        String sql = "SELECT replace(payload, 'a', payload) FROM input";
        assertThat(run(sql, '"' + "a".repeat(100_000) + '"').rejections().getFirst())
                .contains("longer than");
        assertThat(run(sql, "[".repeat(5_000)).rejections().getFirst()).contains("exceeds a limit");
        assertThat(run(sql, "[" + "0,".repeat(200_000) + "0]").rejections().getFirst())
                .contains("200000 values");
    }

    @Test
    void everyKeywordOfTheParserCanNameAField() throws Exception {
        List<String> words =
                Stream.of(CCJSqlParserConstants.class.getFields())
                        .map(it -> it.getName())
                        .filter(it -> it.startsWith("K_"))
                        .map(it -> it.substring(2))
                        .toList();
        assertThat(words).contains("KEY", "SELECT");
        for (String word : words) {
            String sql =
                    "SELECT payload.# FROM input WHERE payload.# IN (1) AND payload.#.# IS NULL"
                            .replace("#", word);
            String json = "{\"" + word + "\":1}";
            assertThat(run(sql, json).values("out")).containsExactly(json);
        }
    }

    @Test
    void keywordsOfOtherDialectsCanNameColumns() throws Exception {
        String sql =
                "SELECT key k, offset - 1 AS high, timestamp::double precision AS value FROM input"
                        + " WHERE key ILIKE 'L%' AND high - 1 = 5 AND value > partition";
        assertThat(run(sql, "").values("out"))
                .containsExactly("{\"k\":\"line1/temp\",\"high\":6,\"value\":1500.0}");
    }

    @Test
    void starCopiesTheRecord() throws Exception {
        var run = new QueryRun("SELECT * FROM input WHERE level(3) = 'temp'");
        run.put(5, new byte[] {-1, 0});
        run.put(6, (byte[]) null);
        SourceRecord copy = run.commit().records().getFirst();
        assertThat(copy.value()).containsExactly(-1, 0);
        assertThat(copy.key()).asString(UTF_8).isEqualTo("line1/temp");
        assertThat(copy.timestampMillis()).isEqualTo(5);
        assertThat(copy.headers()).extracting(Header::name).containsExactly("unit");
        assertThat(run.records().get(1).value()).isNull();
    }

    @Test
    void keyAndConditionCanUseSelectedColumns() throws Exception {
        QueryRun run =
                run(
                        "SELECT payload.id FROM input WHERE id > 1",
                        "{\"id\":4}",
                        "output.key=level(2) || '/' || id");
        assertThat(run.records().getFirst().key()).asString(UTF_8).isEqualTo("line1/4");
    }
}
