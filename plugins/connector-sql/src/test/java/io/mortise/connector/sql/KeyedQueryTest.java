// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.PublisherHeaders;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.IntStream;

/** Tests histories, running aggregates and tables, where DuckDB is no reference. */
class KeyedQueryTest {
    private static final String DELTA = "SELECT payload - lag(payload) AS d FROM input";
    private static final String TOTALS =
            "SELECT sum(payload[2]) AS s FROM input GROUP BY payload[1] HAVING s > 0";

    @Test
    void aTextInLagCostsNoLaterReading() throws Exception {
        var run = new QueryRun(DELTA).send(1, "\"unavailable\"", "5", "\"unavailable\"", "7");
        assertThat(run.values("out")).containsExactly("{\"d\":null}", "{\"d\":null}", "{\"d\":2}");
        assertThat(run.rejections()).hasSize(1);
        assertThat(run.increments()).containsExactly("discarded_values");
        assertThatThrownBy(
                        () ->
                                new QueryRun(DELTA, "errors.tolerance=none")
                                        .send(1, "\"unavailable\"", "5"))
                .hasMessageContaining("an earlier record of this key");
    }

    @Test
    void changedComparesValuesOfAnyTypeAndSize() throws Exception {
        String text = "\"t\":\"" + "x".repeat(5_000) + '"';
        var run = new QueryRun("SELECT changed(payload) AS c FROM input", "output.value=c");
        run.send(
                1,
                "null",
                "null",
                "1",
                "1.0",
                "\"1\"",
                "{\"a\":1," + text + "}",
                "{" + text + ",\"a\":1}",
                "{" + text + "}");
        assertThat(String.join(" ", run.values("out")))
                .isEqualTo("true false true false true true false true");
    }

    @Test
    void anEditKeepsTheHistoryOfUnchangedCalls() throws Exception {
        var run = new QueryRun("SELECT lag(payload) a, latest(payload) b FROM input").send(1, "1");
        run = run.edit("SELECT lag(-payload) c, lag(payload) a FROM input");
        assertThat(run.send(2, "2").values("out")).containsExactly("{\"c\":null,\"a\":1}");
        assertThat(run.state()).hasSize(2);
    }

    @Test
    void anEditThatAcceptsNoRowKeepsAllHistories() throws Exception {
        String sql = "SELECT * FROM input WHERE changed(payload)";
        var run = new QueryRun(sql).send(1, "\"shut\"");
        run = run.edit("SELECT * FROM input WHERE changed(round(payload))").send(2, "\"shut\"");
        assertThat(run.rejections()).hasSize(1);
        assertThat(run.edit(sql).send(2, "\"shut\"").records()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    lag(payload.kwh) | GROUP BY payload.meter | 1
                    lag(payload.kwh) | GROUP BY key, payload.meter | 1
                    lag(payload.kwh) | GROUP BY key | 0
                    lag(payload.kwh) | GROUP BY upper(level(2)) | 0
                    lag(payload.kwh) | GROUP BY level(1) | 1
                    lag(payload.kwh) | '' | 0
                    lag(payload.kwh) OVER (PARTITION BY key) | GROUP BY payload.meter | 0
                    payload.kwh | GROUP BY payload.meter | 0
                    """)
    void groupsThatMayShareAHistoryAreRefused(String argument, String groups, int faults) {
        var settings = QueryRun.settingsOf("SELECT sum(" + argument + ") FROM input " + groups);
        assertThat(new QueryConnector().validate(settings))
                .hasSize(faults)
                .allMatch(it -> it.message().contains("PARTITION BY"));
    }

    @Test
    void keysExpireByTheTimeOfTheRecords() throws Exception {
        var run =
                new QueryRun(
                        "SELECT * FROM input WHERE changed(1) OVER (PARTITION BY payload)",
                        "state.ttl.ms=1000");
        run.send(1_000, "1", "2").idle(60_000, true).restart();
        run.send(2_000, "1").send(2_001, "2");
        assertThat(run.values("out")).containsExactly("1", "2", "2");
        assertThat(run.send(3_001, "3").idle(1_200, true).state()).hasSize(2);
    }

    @Test
    void theTimeOfOtherKeysExpiresNoActiveKey() throws Exception {
        var run = new QueryRun(TOTALS, "state.ttl.ms=1000", "output.value=s");
        for (int i = 0; i < 10; i++) {
            run.send(900_000, "[1,1]").idle(400, true).send(400L * i, "[2,1]");
        }
        assertThat(run.keyedResults()).endsWith("1 10", "2 10");
    }

    @Test
    void wrongClocksDoNotKeepABacklogFromExpiring() throws Exception {
        var run =
                new QueryRun(
                        "SELECT last('" + "x".repeat(1_000) + "') FROM input GROUP BY payload",
                        "state.ttl.ms=1000",
                        "state.max.bytes=1048576");
        run.put(999_999, "-1");
        for (int i = 0; i < 3_000; i++) {
            run.put(i % 100 == 0 ? 1 : 100L * i, Integer.toString(i));
        }
        assertThat(run.commit().records()).hasSize(3_001);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    payload_text::BIGINT > lag(payload_text)::BIGINT | off | 2 | 3
                    payload <> lag(payload) | 0 | "on" | "off"
                    payload.v > lag(payload).v | {"v":"off"} | {"v":2} | {"v":3}
                    payload - lag(payload) > 0 | 1e999 | 2 | 3
                    """)
    void noValueInLagRejectsLaterRecords(String condition, String bad, String second, String third)
            throws Exception {
        var run =
                new QueryRun("SELECT * FROM input WHERE payload_text <> 'off' AND " + condition)
                        .send(1, bad, second, third);
        assertThat(run.values("out")).containsExactly(third);
        assertThat(run.rejections()).isEmpty();
        assertThat(run.increments()).containsExactly("discarded_values");
    }

    @Test
    void lagIsNotBlamedForAFaultOfTheRecord() throws Exception {
        var run =
                new QueryRun("SELECT sqrt(payload) FROM input WHERE payload < lag(payload)")
                        .send(1, "9", "-1", "4");
        assertThat(run.values("out")).containsExactly("{\"sqrt\":2.0}");
        assertThat(run.rejections()).hasSize(1);
    }

    @Test
    void aFullStateNamesItsRemedies() throws Exception {
        String sql =
                "SELECT lag('" + "x".repeat(1_000) + "') OVER (PARTITION BY payload) FROM input";
        String limit = "state.max.bytes=1048576";
        var run = new QueryRun(sql, limit).send(1, numbers(0, 900));
        assertThatThrownBy(() -> run.send(5_000, numbers(900, 1_800)))
                .hasMessageContainingAll("state.max.bytes", "state.ttl.ms");
        assertThat(run.edit(sql).send(5_000, numbers(900, 1_800)).state()).hasSize(1_800);
        assertThat(
                        run.edit(sql, limit, "state.ttl.ms=1000")
                                .send(5_000, numbers(900, 1_800))
                                .idle(1_200, true)
                                .state())
                .hasSize(900);
    }

    private static String[] numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toArray(String[]::new);
    }

    @Test
    void aGroupThatLeavesHavingIsDeletedOnce() throws Exception {
        var run =
                new QueryRun(TOTALS, "output.value=s").send(1, "[7,-1]").send(1, "[7,2]", "[7,2]");
        run.restart();
        run.send(1, "[7,-5]").send(1, "[7,-1]").send(1, "[7,9]");
        assertThat(run.keyedResults()).containsExactly("7 3", "7 null", "7 6");
    }

    @Test
    void theResultOfAForgottenGroupStaysUntilItBeginsAgain() throws Exception {
        var run =
                new QueryRun(TOTALS, "output.value=s", "state.ttl.ms=1000")
                        .send(1, "[7,1]", "[8,1]");
        run.idle(2_000, true).send(5_000, "[7,-1]");
        assertThat(run.keyedResults()).containsExactly("7 1", "8 1", "7 null");
        assertThat(run.state()).doesNotContainKey("r[8]");
        run.restart();
        run.send(5_000, "[8,-1]", "[9,-1]").send(5_000, "[8,0]").send(5_000, "[7,3]", "[8,3]");
        assertThat(run.keyedResults())
                .containsExactly("7 1", "8 1", "7 null", "8 null", "7 2", "8 2");
    }

    @Test
    void aGroupThatBeginsAgainDeletesNoRowOfAnotherGroup() throws Exception {
        var run = new QueryRun(TOTALS, "output.value=s", "state.ttl.ms=1000").send(1, "[7,1]");
        run.idle(2_000, true).send(5_000, "[8,-1]").send(5_000, "[\"7\",2]").send(5_000, "[7,-1]");
        assertThat(run.keyedResults()).containsExactly("7 1", "7 2");
    }

    @Test
    void forgottenRowsTakeLittleStateInTheFormatOfHistories() throws Exception {
        var run = new QueryRun("SELECT count(*) FROM input GROUP BY payload", "state.ttl.ms=1000");
        run.send(1, numbers(0, 2_000)).send(5_000, "-1").idle(1_200, true);
        assertThat(run.state().keySet())
                .filteredOn(it -> !it.startsWith("h#"))
                .containsOnly("layout", "r[-1]");
        assertThat(run.state().entrySet())
                .filteredOn(it -> it.getKey().startsWith("h#"))
                .hasSize(64)
                .allMatch(it -> it.getValue().matches("0\\[\"[^\"]{1,172}\"]"));
    }

    @Test
    void twoGroupsNeverShareAKey() throws Exception {
        var run = new QueryRun(TOTALS, "output.value=s").send(1, "[7,1]");
        run.restart();
        assertThat(run.send(1, "[\"7\",2]").keyedResults()).containsExactly("7 1");
        assertThat(run.values("out.failed")).singleElement().asString().contains("another group");
    }

    @Test
    void theErrorOfASharedKeyNamesBothGroups() throws Exception {
        var run = new QueryRun(TOTALS, "errors.tolerance=none").send(1, "[7,1]");
        run.restart();
        assertThatThrownBy(() -> run.send(1, "[\"7\",2]"))
                .hasMessageContaining(
                        "for the group [\"7\"]: its key '7' is that of another group, [7];");
    }

    @Test
    void aRunningAggregateSurvivesANewKeyButNoNewAggregate() throws Exception {
        var run = new QueryRun("SELECT count(*) AS n FROM input").send(1, "1");
        assertThat(run.allowsEdit("SELECT count(*), sum(payload) FROM input")).isFalse();
        assertThat(
                        run.edit("SELECT count(*) AS n FROM input", "output.key='x'")
                                .send(1, "1")
                                .keyedResults())
                .containsExactly("x {\"n\":2}", "all null");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    7 | 7.0
                    0 | parse_json('0.0')
                    {"id":7} | '7'
                    {"id":7} | '{"id": 7}'
                    {"_id": {"$oid": "65f1c0ffee0123456789abcd"}} | '65f1c0ffee0123456789abcd'
                    {"_id": {"$oid": "65f1"}} | '{"_id":{"$oid":"65f1"}}'
                    "a/b" | 'a/b'
                    {not JSON | '{not JSON'
                    {"id":18446744073709551615} | 18446744073709551615
                    {"plant":"a","id":7} | 'a', '7'
                    {"schema":{"type":"struct"},"payload":{"id":7}} | 7
                    """)
    void aTableKeyIsFoundByItsValues(String stored, String arguments) throws Exception {
        var run =
                new QueryRun(
                        "SELECT lookup('t', "
                                + arguments
                                + ").a.b[1].c, lookup('t', 8) AS other FROM input");
        run.putRow(stored, "{\"a\":{\"b\":[{\"c\":1}]}}");
        assertThat(run.send(1, "").values("out")).containsExactly("{\"c\":1,\"other\":null}");
    }

    @Test
    void aValueThatChangeCaptureLeftOutIsNeverAResult() throws Exception {
        var run =
                new QueryRun(
                        "SELECT coalesce(lookup('t', 7)[payload_text], lookup('t', 7)) AS v FROM"
                                + " input");
        run.putRow("7", "{\"site\":1,\"notes\":\"__debezium_unavailable_value\"}");
        assertThat(run.send(1, "site", "notes", "all").values("out")).containsExactly("{\"v\":1}");
        assertThat(run.rejections()).hasSize(2).allMatch(it -> it.contains("REPLICA IDENTITY"));
    }

    @Test
    void aCopyDoesNotRevealThePublisher() throws Exception {
        var run = new QueryRun("SELECT * FROM input WHERE username() = 'ann'");
        byte[] ann = "ann".getBytes(UTF_8);
        run.put(
                new SinkRecord(
                        "in",
                        "in",
                        0,
                        0,
                        0,
                        null,
                        ann,
                        List.of(
                                new Header("unit", ann),
                                new Header(PublisherHeaders.USER_NAME, ann))));
        assertThat(run.commit().records().getFirst().headers())
                .extracting(Header::name)
                .containsExactly("unit");
    }
}
