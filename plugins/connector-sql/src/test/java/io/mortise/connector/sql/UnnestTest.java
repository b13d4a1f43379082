// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.connector.PartialWriteException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** Tests records that have several rows. */
class UnnestTest {
    private static final String ITEMS = " FROM input, UNNEST(payload) AS item";

    @Test
    void nestedArraysGiveOneRowForEachInnerElement() throws Exception {
        var run =
                new QueryRun(
                        "SELECT item.n, v" + ITEMS + " CROSS JOIN UNNEST(ITEM.vs) v",
                        "output.value=n || ':' || v");
        run.send(
                1,
                "[{\"n\":1,\"vs\":[2,3]},{\"n\":4},null,{\"n\":5,\"vs\":[6]}]",
                "[]",
                "null",
                "{}");
        assertThat(run.values("out")).containsExactly("1:2", "1:3", "5:6");
        assertThat(run.rejections()).singleElement().asString().contains("an array for UNNEST");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    item + 0 AS a, lag(item) | state.ttl.ms=100000
                    sum(item), count(lag(item)) | state.ttl.ms=100000
                    sum(item), count(lag(item)) | window.size.ms=10000
                    sum(item), count(lag(item)) | window.gap.ms=10000
                    """)
    void aFailureInTheLastRowUndoesTheOthers(String columns, String setting) throws Exception {
        String sql = "SELECT " + columns + ITEMS;
        var clean = new QueryRun(sql, setting);
        var disturbed = new QueryRun(sql, setting);
        for (long time : List.of(1_000L, 2_000L, 30_000L)) {
            clean.send(time, "[1,2]");
            disturbed.send(time + 500, "[10,20,\"x\"]").send(time, "[1,2]", "[10,20,\"x\"]");
            assertThat(disturbed.state()).isEqualTo(clean.state());
        }
        assertThat(disturbed.rejections()).hasSize(6);
        assertThat(disturbed.end().values("out")).isNotEmpty().isEqualTo(clean.end().values("out"));
    }

    @Test
    void eachRowHasItsOwnTimeAndALateRecordIsCopiedOnce() throws Exception {
        var run =
                new QueryRun(
                        "SELECT count(*) AS n" + ITEMS,
                        "window.size.ms=1000",
                        "window.grace.ms=0",
                        "window.time=item",
                        "output.value=n");
        run.send(9_000, "[2500,1,2,3]", "[4,5,2600]");
        assertThat(run.end().values("out")).containsExactly("3", "2");
        assertThat(run.values("out.late")).containsExactly("[4,5,2600]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true | output.value=item | line1/temp null | 0
                    item > 0 OR payload IS NULL | output.key=level(2) | line1 null | 0
                    payload IS NOT NULL | output.key=item | | 0
                    true | output.key=concat(key, n) | | 1
                    true | output.key=payload[1] | | 1
                    """)
    void aTombstoneIsPassedOnIfItsKeyIsKnown(
            String condition, String setting, @Nullable String result, int warnings)
            throws Exception {
        var run = new QueryRun("SELECT item AS n" + ITEMS + " WHERE " + condition, setting);
        run.put(1, (byte[]) null);
        assertThat(run.send(1, "[]", "null", "").keyedResults())
                .isEqualTo(result == null ? List.of() : List.of(result));
        assertThat(run.warnings()).hasSize(warnings).allMatch(it -> it.contains("output.key"));
        assertThat(run.rejections()).isEmpty();
    }

    @Test
    void theFanOutOfOneRecordIsLimited() throws Exception {
        var run = new QueryRun("SELECT payload" + ITEMS).send(1, zeros(10_001), zeros(4_000));
        assertThat(run.records()).isEmpty();
        assertThat(run.rejections().getFirst()).contains("more than 10000 elements");
        assertThat(run.rejections().getLast()).contains("exceed 16 MB");
    }

    @Test
    void theWorkOfOneRecordIsLimited() throws Exception {
        var run = new QueryRun("SELECT item" + ITEMS + " WHERE contains(payload_text, 'x')");
        assertThat(run.send(1, zeros(10_000)).rejections())
                .singleElement()
                .asString()
                .contains("20000000 characters");
    }

    @Test
    void aBatchWithTooManyResultsIsSplit() throws Exception {
        var run = new QueryRun("SELECT *" + ITEMS);
        String large = zeros(2_700);
        assertThatThrownBy(() -> run.send(1, large, large, large, large))
                .isInstanceOf(PartialWriteException.class);
        assertThat(run.commit().send(1, large).records()).hasSize(4 * 2_700);
    }

    private static String zeros(int count) {
        return "[" + "0,".repeat(count - 1) + "0]";
    }
}
