// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DdlTablesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    CREATE OR REPLACE TABLE IF NOT EXISTS `o`.`a b` (x int REFERENCES r (x), y int) | [o.a b]
                    /*!40000 ALTER ONLINE TABLE a ADD x int, RENAME COLUMN y TO z */ | [d.a]
                    ALTER TABLE a ADD x inet6, RENAME TO o.b | [d.a, o.b]
                    ALTER TABLE a RENAME b | [d.a, d.b]
                    ALTER TABLE a EXCHANGE PARTITION p WITH TABLE b | [d.a, d.b]
                    SET STATEMENT x=1 FOR ALTER TABLE a CONVERT TABLE b TO PARTITION p | [d.a, d.b]
                    RENAME TABLES a WAIT 1 TO b, c TO a | [d.a, d.b, d.c]
                    DROP TABLE IF EXISTS a, o.b | [d.a, o.b]
                    TRUNCATE a | [d.a]
                    TRUNCATE TABLE a | [d.a]
                    CREATE UNIQUE INDEX i ON a (x) | [d.a]
                    DROP INDEX i ON a | [d.a]
                    CREATE TRIGGER t AFTER INSERT ON a FOR EACH ROW SET @x = 1 | []
                    ALTER DATABASE d READ ONLY = 0 | []
                    RENAME USER a TO b | []
                    """)
    void findsTheTablesThatAStatementChanges(String sql, String tables) {
        assertThat(DdlTables.of(sql, "d")).hasToString(tables);
    }
}
