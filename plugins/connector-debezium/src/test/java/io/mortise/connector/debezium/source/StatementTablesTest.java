// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementTablesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    [d.a] | /* x */ INSERT IGNORE INTO `a` SELECT * FROM b, c
                    [e.a`b] | REPLACE e . `a``b`(id) VALUES (1)
                    [d.größe] | INSERT /*!40000 IGNORE */ größe SET x = 1
                    [d.a] | UPDATE "a" SET x = 1, y = (SELECT 1 FROM b)
                    [d.a, e.b] | UPDATE LOW_PRIORITY a AS x, e.b y SET y.n = 1, x.n = 2
                    [d.a, d.b, d.c] | UPDATE a LEFT JOIN b ON f(a.n, b.n) = 'it\\'s, set' JOIN c USING (m, n) SET c.n = 1
                    [d.a, d.b, d.c] | UPDATE a JOIN b ON a.set = b.order AND a.n = 1. JOIN c SET c.n = 1
                    [d.a, d.b, d.c] | UPDATE (a, (b)) STRAIGHT_JOIN c SET c.n = 1
                    [d.a, d.b] | UPDATE a USE INDEX FOR ORDER BY (i, j) USE INDEX FOR JOIN (k), b SET b.n = 1
                    [d.a] | UPDATE (SELECT m, n FROM b WHERE (n > 0)) x JOIN a SET a.n = 1
                    [d.a] | DELETE QUICK FROM a WHERE n IN (SELECT n FROM b JOIN c USING (n))
                    [d.a] | DELETE FROM a ORDER BY m, n LIMIT 1
                    [d.a, d.b] | DELETE x, y.* FROM a x JOIN b y USING (n) WHERE n = 1
                    [d.a, d.b] | DELETE FROM x.*, y USING a x, b y
                    [d.a, d.x] | WITH x AS (SELECT 1) UPDATE a, x SET a.n = 1
                    [d.a] | SET STATEMENT max_statement_time = 1 FOR DELETE FROM a
                    [] | BEGIN
                    [] | CREATE TRIGGER t AFTER INSERT ON a FOR EACH ROW UPDATE b SET n = 1
                    """)
    void findsTheTables(String expected, String sql) {
        assertThat(StatementTables.of(sql, "d")).hasToString(expected);
    }

    @Test
    void skipsLineCommentsAndLongStrings() {
        String sql =
                "-- x\nUPDATE a # , b\nJOIN c ON n = '" + "\\'x".repeat(100_000) + "', e SET n = 1";
        assertThat(StatementTables.of(sql, "d")).hasToString("[d.a, d.c, d.e]");
    }
}
