// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.relational.TableId;

import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the tables that an INSERT, REPLACE, UPDATE or DELETE of MySQL or MariaDB can change. */
final class StatementTables {
    /**
     * Matches the next token as group 1, or text to skip. The server executes the content of a
     * comment that begins with an exclamation mark, so only its delimiters are skipped.
     */
    private static final Pattern TOKEN =
            Pattern.compile(
                    """
                    \\s++ | /\\*M?!\\d*+ | \\*/ | /\\*.*?\\*/ | (?:--\\s|\\#)[^\\n]*+
                    | ( [\\w$\\x{80}-\\x{FFFF}]++ | (?:`[^`]*+`)++
                      | '(?:[^'\\\\]++|\\\\.)*+' | "(?:[^"\\\\]++|\\\\.)*+" | . )
                    """,
                    Pattern.COMMENTS | Pattern.DOTALL);

    private static final Set<String> CHANGES = Set.of("insert", "replace", "update", "delete");
    private static final Set<String> MODIFIERS =
            Set.of("low_priority", "high_priority", "delayed", "quick", "ignore", "into");
    private static final Set<String> BEFORE_TABLE = Set.of(",", "join", "straight_join");
    private static final Set<String> AFTER_TABLES =
            Set.of("set", "where", "order", "limit", "returning");
    private static final Set<String> QUERIES = Set.of("select", "with", "values", "table");

    private final String sql;
    private final Matcher tokens;
    private final String database;
    private final Set<TableId> tables = new LinkedHashSet<>();

    /** The current token as it is written, or an empty string at the end of the statement. */
    private String token = "";

    /** The current token in lower case. */
    private String word = "";

    private StatementTables(String sql, String database) {
        this.sql = sql;
        this.tokens = TOKEN.matcher(sql);
        this.database = database;
    }

    /**
     * Returns the target of an INSERT or REPLACE, or all joined tables of an UPDATE or DELETE,
     * including those that it only reads. Returns no table for other statements.
     *
     * @param database the session's default database
     */
    static Set<TableId> of(String sql, String database) {
        return new StatementTables(sql, database).statement();
    }

    private Set<TableId> statement() {
        next();
        if (accept("set") && accept("statement")) {
            skipTo(Set.of("for"));
            next();
        }
        if (accept("with")) {
            skipTo(Set.of("update", "delete", "select"));
        }
        String verb = word;
        if (!CHANGES.contains(verb)) {
            return tables;
        }
        do {
            next();
        } while (MODIFIERS.contains(word));
        switch (verb) {
            case "update" -> joinedTables();
            case "delete" -> deletion();
            default -> table();
        }
        return tables;
    }

    /** The targets of a DELETE with several tables may be aliases, so only its join is read. */
    private void deletion() {
        if (accept("from")) {
            table();
            skipTo(Set.of("using", "where"));
            if (accept("using")) {
                tables.clear();
                joinedTables();
            }
        } else {
            skipTo(Set.of("from"));
            next();
            joinedTables();
        }
    }

    private void joinedTables() {
        boolean tableFollows = true;
        while (!token.isEmpty() && !AFTER_TABLES.contains(word)) {
            if (!tableFollows) {
                // An index hint can contain FOR JOIN or FOR ORDER BY.
                tableFollows = !accept("for") && BEFORE_TABLE.contains(word);
                skip();
            } else if (QUERIES.contains(word)) {
                skipTo(Set.of(")"));
                tableFollows = false;
            } else if (!accept("(")) {
                table();
                tableFollows = false;
            }
        }
    }

    private void table() {
        String first = name();
        tables.add(
                accept(".")
                        ? new TableId(first, null, name())
                        : new TableId(database, null, first));
    }

    private String name() {
        String name = token;
        next();
        return name.length() > 2 && (name.startsWith("`") || name.startsWith("\""))
                ? name.substring(1, name.length() - 1).replace("``", "`")
                : name;
    }

    /** Advances to the first of these words that is not inside parentheses. */
    private void skipTo(Set<String> words) {
        while (!token.isEmpty() && !words.contains(word)) {
            skip();
        }
    }

    /** Skips a token, a whole parenthesis, or a dot and the name after it, which is no keyword. */
    private void skip() {
        int depth = 0;
        do {
            switch (word) {
                case "(" -> depth++;
                case ")" -> depth--;
                default -> {}
            }
            // A number such as 1. also ends with a dot, but no name follows it directly.
            if (word.equals(".")
                    && tokens.end() < sql.length()
                    && Character.isLetter(sql.charAt(tokens.end()))) {
                next();
            }
            next();
        } while (depth > 0 && !token.isEmpty());
    }

    private boolean accept(String expected) {
        boolean found = word.equals(expected);
        if (found) {
            next();
        }
        return found;
    }

    private void next() {
        token = "";
        while (token.isEmpty() && tokens.find()) {
            token = tokens.group(1) == null ? "" : tokens.group(1);
        }
        word = token.toLowerCase(Locale.ROOT);
    }
}
