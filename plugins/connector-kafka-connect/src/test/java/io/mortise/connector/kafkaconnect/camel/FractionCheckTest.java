// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafkaconnect.camel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.kafkaconnect.camel.FractionCheck.Column;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;

class FractionCheckTest {
    private static final List<Column> COLUMNS =
            List.of(new Column("ID", 0, false), new Column("PRICE", 2, false));

    private static FractionCheck check(String sql) {
        var query = new QueryTargets(sql);
        assertThat(query.table()).isEqualTo("shop.t");
        return new FractionCheck(query, () -> COLUMNS);
    }

    private static Map<String, Object> row(String n, String p) {
        return Map.of("n", new BigDecimal(n), "p", new BigDecimal(p));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO shop.t VALUES (:@n, :@p)",
                "insert atomic into shop.t(price,id) values((:@p),cast(:@n as decimal(9, 3)))",
                "INSERT INTO shop.t (price, id) VALUES (f('a,'')', 1), :@n), (:@p::double, 2)",
                "INSERT INTO shop.t (id, price) SELECT :@n, :@p AS p FROM dual WHERE :@p = 1",
                "MERGE INTO shop.t USING (SELECT CAST(:@n AS DOUBLE PRECISION) a, :@p AS b FROM"
                    + " dual) s ON t.id = s.a WHEN MATCHED THEN UPDATE SET t.price = s.b WHEN NOT"
                    + " MATCHED THEN INSERT (id) VALUES (s.a)",
                "MERGE INTO shop.t USING (VALUES (:@p, :@n)) AS s (b, a) ON id = a WHEN NOT MATCHED"
                        + " THEN INSERT VALUES (a, s.B)",
                "MERGE INTO shop.t USING u ON 1 = 1 WHEN MATCHED THEN UPDATE SET x = CASE WHEN y ="
                        + " 1 THEN 2 END, id = :@n, price = :@p"
            })
    void numberThatItsColumnWouldRoundIsRefused(String sql) throws Exception {
        FractionCheck check = check(sql);
        assertThat(check.refusal(row("2.00", "1.250"))).isNull();
        assertThat(check.refusal(row("1.5", "1"))).contains("column ID", "member n");
        assertThat(check.refusal(row("1e3", "1e-999999999"))).contains("column PRICE");
        assertThat(check.refusal(Map.of("n", " 15e-1", "p", "text"))).contains("column ID");
    }

    @Test
    void resultOfAnExpressionIsNotChecked() throws Exception {
        assertThat(
                        check("INSERT INTO shop.t VALUES (CAST(:@n AS REAL) * 10, ROUND(:@p, 2))")
                                .refusal(row("1.5", "1.255")))
                .isNull();
    }

    @Test
    void valuesThatDoNotMatchTheColumnsFailTheTask() {
        assertThatThrownBy(() -> check("INSERT INTO shop.t VALUES (:@p)").refusal(row("1", "1.5")))
                .hasMessageContaining("list its columns");
    }

    @Test
    void everyPrefixOfAQueryIsParsed() {
        String sql =
                "MERGE INTO t USING (VALUES (:@p, (1))) s (b, a) ON 1 = 1 WHEN MATCHED THEN UPDATE"
                        + " SET a = (SELECT b c) INSERT (a) VALUES (:@p), (b)";
        for (int end = 0; end <= sql.length(); end++) {
            assertThat(new QueryTargets(sql.substring(0, end)).targets()).hasSizeLessThan(4);
        }
    }
}
