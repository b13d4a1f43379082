// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColumnSpellingsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE raw (number int, ascii text, byte char(1) CHARACTER SET ascii)",
                "CREATE TABLE t (a char(1) CHARSET ascii COMMENT 'char byte', KEY number (a))",
                "CREATE TABLE t (LIKE number)",
                "ALTER TABLE t CHANGE text ascii int, CHANGE a raw text AFTER unicode",
                "ALTER TABLE t ADD INDEX clob (a), DROP number, RENAME COLUMN a TO raw",
                "CREATE PROCEDURE p(a char(1) ascii) SELECT 1",
                "ALTER TABLE t ADD (",
                ""
            })
    void namesAndOtherStatementsAreKept(String sql) {
        assertThat(ColumnSpellings.of(sql)).containsExactly(sql);
    }

    @Test
    void typesAreRewrittenInEveryKindOfClause() {
        assertThat(
                        ColumnSpellings.of(
                                "ALTER TABLE t MODIFY a varcharacter(3)ascii, CHANGE COLUMN b c"
                                        + " clob, ADD IF NOT EXISTS (d raw(2), e sql_tsi_year)"))
                .containsExactly(
                        "ALTER TABLE t MODIFY a VARCHAR(3) CHARACTER SET latin1, CHANGE COLUMN b c"
                                + " LONGTEXT, ADD IF NOT EXISTS (d VARBINARY(2), e YEAR)");
    }

    @Test
    void referenceSystemsAndExecutableCommentsChangeOnlyInLaterForms() {
        String sql = "ALTER TABLE t ADD p point NULL SRID 4326 /*!80023 INVISIBLE*/ COMMENT '*/'";
        assertThat(ColumnSpellings.of(sql))
                .containsExactly(
                        sql,
                        "ALTER TABLE t ADD p point NULL  /*!80023 INVISIBLE*/ COMMENT '*/'",
                        "ALTER TABLE t ADD p point NULL    INVISIBLE  COMMENT '*/'");
    }
}
