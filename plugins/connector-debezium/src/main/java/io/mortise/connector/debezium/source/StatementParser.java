// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.relational.TableId;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the tokens of one statement of MySQL or MariaDB. Debezium's grammar cannot replace this: it
 * skips executable comments, and rejects statements such as MariaDB's CONVERT TABLE.
 */
abstract class StatementParser {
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

    /** The words that begin an element of a table other than a column. */
    static final Set<String> NOT_COLUMNS =
            Set.of(
                    "index",
                    "key",
                    "constraint",
                    "primary",
                    "unique",
                    "foreign",
                    "fulltext",
                    "spatial",
                    "check",
                    "partition");

    private static final Set<String> TABLE_MODIFIERS =
            Set.of("or", "replace", "temporary", "online", "offline", "ignore");

    private static final Pattern COMMENT_DELIMITER = Pattern.compile("/\\*M?!\\d*|\\*/");

    private final String sql;
    private final Matcher tokens;
    private final String database;

    /** The current token as it is written, or an empty string at the end of the statement. */
    private String token = "";

    /** The current token in lower case. */
    private String word = "";

    /**
     * @param database the session's default database
     */
    StatementParser(String sql, String database) {
        this.sql = sql;
        this.tokens = TOKEN.matcher(sql);
        this.database = database;
    }

    /** Advances to the first word, after MariaDB's prefix SET STATEMENT ... FOR. */
    final void begin() {
        next();
        if (accept("set") && accept("statement")) {
            skipTo(Set.of("for"));
            next();
        }
    }

    /** Returns a statement without the delimiters of its executable comments. */
    static String unwrapExecutableComments(String sql) {
        return TOKEN.matcher(sql)
                .replaceAll(it -> COMMENT_DELIMITER.matcher(it.group()).matches() ? " " : "$0");
    }

    /**
     * Advances past a statement's verb and its modifiers. If TABLE follows, advances to the table's
     * name and returns true.
     */
    final boolean acceptTableStatement() {
        do {
            next();
        } while (TABLE_MODIFIERS.contains(word));
        boolean found = accept("table") || accept("tables");
        if (found) {
            skipCondition();
        }
        return found;
    }

    /** Skips MariaDB's IF EXISTS or IF NOT EXISTS, and returns true if there was one. */
    final boolean skipCondition() {
        boolean found = accept("if");
        if (found) {
            accept("not");
            accept("exists");
        }
        return found;
    }

    /** Returns the index of the current token, or the statement's length at its end. */
    final int start() {
        return atEnd() ? sql.length() : tokens.start();
    }

    final String word() {
        return word;
    }

    final boolean atEnd() {
        return token.isEmpty();
    }

    final TableId tableName() {
        String first = name();
        return accept(".") ? new TableId(first, null, name()) : new TableId(database, null, first);
    }

    final String name() {
        String name = token;
        next();
        return name.length() > 2 && (name.startsWith("`") || name.startsWith("\""))
                ? name.substring(1, name.length() - 1).replace("``", "`")
                : name;
    }

    /** Advances to the first of these words that is not inside parentheses. */
    final void skipTo(Set<String> words) {
        while (!token.isEmpty() && !words.contains(word)) {
            skip();
        }
    }

    /** Skips a token, a whole parenthesis, or a dot and the name after it, which is no keyword. */
    final void skip() {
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

    final boolean accept(String expected) {
        boolean found = word.equals(expected);
        if (found) {
            next();
        }
        return found;
    }

    final void next() {
        token = "";
        while (token.isEmpty() && tokens.find()) {
            token = tokens.group(1) == null ? "" : tokens.group(1);
        }
        word = token.toLowerCase(Locale.ROOT);
    }
}
