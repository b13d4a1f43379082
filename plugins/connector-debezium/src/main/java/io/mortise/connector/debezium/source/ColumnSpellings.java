// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites the columns in a CREATE TABLE or ALTER TABLE of MySQL or MariaDB whose spelling
 * Debezium's grammar rejects or misreads. All other text is kept as it is.
 */
final class ColumnSpellings extends StatementParser {
    /** The names that the grammar lacks. Those from VARCHAR2 on are of MariaDB's Oracle mode. */
    private static final List<Synonym> SYNONYMS =
            List.of(
                    new Synonym("(national|nchar)\\s+varcharacter", "NVARCHAR"),
                    new Synonym("long\\s+(char(acter)?\\s+varying|varcharacter)", "MEDIUMTEXT"),
                    new Synonym("varcharacter", "VARCHAR"),
                    new Synonym("sql_tsi_year", "YEAR"),
                    new Synonym("varchar2", "VARCHAR"),
                    new Synonym("raw", "VARBINARY"),
                    new Synonym("clob", "LONGTEXT"),
                    new Synonym("number(?=\\s*\\()", "DECIMAL"),
                    new Synonym("number", "DOUBLE"));

    private static final Map<String, String> CHARSETS =
            Map.of("ascii", "latin1", "unicode", "ucs2", "byte", "binary");

    /** The tokens that can continue a type without affecting its spelling. */
    private static final Set<String> TYPE_PARTS = Set.of("(", "varchar", "varying", "binary");

    private static final Set<String> CLAUSE_END = Set.of(",", ")");
    private static final Set<String> QUERIES = Set.of("like", "select");

    private final String sql;
    private final boolean omitSrid;
    private final StringBuilder rewritten = new StringBuilder();

    /** The index in {@link #sql} up to which {@link #rewritten} is complete. */
    private int copied;

    private record Synonym(Pattern spelling, String type) {
        Synonym(String spelling, String type) {
            this(Pattern.compile(spelling + "\\b", Pattern.CASE_INSENSITIVE), type);
        }
    }

    private ColumnSpellings(String sql, boolean omitSrid) {
        super(sql, "");
        this.sql = sql;
        this.omitSrid = omitSrid;
    }

    /**
     * Returns the distinct forms of a statement, the one with the fewest changes first. The later
     * ones omit spatial reference systems, which each value repeats, and unwrap executable
     * comments.
     */
    static List<String> of(String sql) {
        return Stream.of(
                        new ColumnSpellings(sql, false),
                        new ColumnSpellings(sql, true),
                        new ColumnSpellings(unwrapExecutableComments(sql), true))
                .map(ColumnSpellings::statement)
                .distinct()
                .toList();
    }

    private String statement() {
        begin();
        String verb = word();
        if ((verb.equals("create") || verb.equals("alter")) && acceptTableStatement()) {
            tableName();
            if (verb.equals("alter")) {
                clauses();
            } else if (accept("(")) {
                columns();
            }
        }
        return rewritten.append(sql, copied, sql.length()).toString();
    }

    private void clauses() {
        if (accept("wait") || word().equals("nowait")) {
            next();
        }
        do {
            boolean change = accept("change");
            if (change || accept("add") || accept("modify")) {
                accept("column");
                skipCondition();
                if (change) {
                    next();
                }
                if (accept("(")) {
                    columns();
                } else {
                    column();
                }
            }
            skipTo(Set.of(","));
        } while (accept(","));
    }

    private void columns() {
        do {
            column();
            skipTo(CLAUSE_END);
        } while (accept(","));
    }

    private void column() {
        if (NOT_COLUMNS.contains(word()) || QUERIES.contains(word())) {
            return;
        }
        next();
        boolean labels = word().equals("enum") || word().equals("set");
        typeName();
        typeAttributes(labels);
        while (omitSrid && !atEnd() && !CLAUSE_END.contains(word())) {
            int start = start();
            if (accept("srid") || (accept("ref_system_id") && accept("="))) {
                if (word().matches("\\d+")) {
                    replace(start, start() + word().length(), "");
                }
            } else {
                skip();
            }
        }
    }

    private void typeName() {
        for (Synonym synonym : SYNONYMS) {
            Matcher found = synonym.spelling.matcher(sql).region(start(), sql.length());
            if (found.lookingAt()) {
                replace(found.start(), found.end(), synonym.type);
                return;
            }
        }
        next();
    }

    /** BINARY only selects a collation, but Debezium loses the labels of a type that has it. */
    private void typeAttributes(boolean labels) {
        while (true) {
            int end = start() + word().length();
            if (CHARSETS.containsKey(word())) {
                replace(start(), end, " CHARACTER SET " + CHARSETS.get(word()));
            } else if (labels && word().equals("binary")) {
                replace(start(), end, "");
            } else if (accept("char") || accept("character")) {
                if (accept("set")) {
                    next();
                }
            } else if (accept("charset")) {
                next();
            } else if (TYPE_PARTS.contains(word())) {
                skip();
            } else {
                return;
            }
        }
    }

    /** Replaces a range of the statement, and advances to the first token after it. */
    private void replace(int start, int end, String text) {
        rewritten.append(sql, copied, start).append(text);
        copied = end;
        while (start() < end) {
            next();
        }
    }
}
