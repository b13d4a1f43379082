// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.debezium.client.TableDefinitions.Definition;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Collectors;

class AlterStatementTest {
    private static final List<Definition> COLUMNS =
            List.of(new Definition("n", "int", 0, ""), new Definition("e", "enum", 0, "utf8mb4"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    ALTER TABLE t ADD a int, ADD b text NULL DEFAULT NULL COMMENT 'not null' | ~~
                    ALTER TABLE t ADD INDEX i (a, b), DROP PRIMARY KEY, RENAME KEY i TO j, FORCE | ~~
                    ALTER TABLE t ADD CONSTRAINT c CHECK (a IS NOT NULL), DROP FOREIGN KEY f | ~~
                    ALTER TABLE t ALTER n SET DEFAULT 1, ALTER COLUMN n DROP DEFAULT | ~~
                    ALTER TABLE t ADD PARTITION (PARTITION p VALUES IN (1)) | ~~
                    ALTER TABLE t CHANGE n n bigint(20) NOT NULL, MODIFY e enum('a', 'b') | ~~
                    ALTER TABLE t CONVERT TO CHARACTER SET utf8mb4, ADD secret int DEFAULT 1 | ~~
                    ALTER TABLE t ADD IF NOT EXISTS n int DEFAULT 3, DROP COLUMN IF EXISTS x | ~~
                    ALTER TABLE t MODIFY e char(9) | d.t: column e was converted
                    RENAME USER a TO b | ~~
                    ALTER DATABASE d CHARACTER SET latin1 | ~~
                    /* c */ alter table o.`t 1` add `key` int not null | o.t 1: column key was added with a value
                    ALTER TABLE t ADD (a int, b decimal(5,2) DEFAULT 1), DROP c | d.t: column b was added with a value; d.t: column c was dropped
                    ALTER TABLE t ADD g int AS (n + 1) STORED | d.t: column g was added with a value
                    ALTER TABLE IF EXISTS t NOWAIT ADD COLUMN IF NOT EXISTS a int DEFAULT 0 | d.t: column a was added with a value
                    ALTER TABLE t CHANGE COLUMN n m int | d.t: column n was renamed to m
                    ALTER TABLE t MODIFY N varchar(9) | d.t: column n was converted
                    ALTER TABLE t DROP PARTITION p, modify | d.t: a partition was dropped, truncated or exchanged
                    ALTER IGNORE TABLE t ADD UNIQUE (n) | d.t: ALTER IGNORE can delete rows
                    ALTER TABLE t /*!50100 DROP n */ | d.t: column n was dropped
                    ALTER TABLE t CONVERT TABLE u TO PARTITION p VALUES IN (5) | d.t: a table was attached as a partition
                    ALTER TABLE u RENAME t | d.u: it was renamed; d.t: another table was renamed to it
                    RENAME TABLE t TO old, new TO t | d.old: another table was renamed to it; d.new: it was renamed; d.t: another table was renamed to it
                    """)
    void findsTheClausesThatChangeRows(String sql, String expected) {
        var changes =
                AlterStatement.changes(
                        sql, "d", (_, _) -> COLUMNS, (_, _, _, name) -> !name.equals("secret"));
        assertThat(
                        changes.stream()
                                .map(it -> it.table() + ": " + it.description())
                                .collect(Collectors.joining("; ")))
                .isEqualTo(expected);
    }
}
