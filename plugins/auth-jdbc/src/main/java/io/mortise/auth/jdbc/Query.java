// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A statement in which each placeholder has been replaced by a JDBC parameter.
 *
 * @param parameters the placeholder of each parameter, in order
 */
record Query(String sql, List<Placeholder> parameters) {
    /** A value of the login that a query can use. */
    enum Placeholder {
        USERNAME,
        CLIENTID,
        PASSWORD,
        PEERHOST,
        CERT_COMMON_NAME,
        CERT_SUBJECT;

        @Override
        public String toString() {
            return "${" + name().toLowerCase(Locale.ROOT) + "}";
        }
    }

    /** A placeholder, which may be the whole content of a pair of quotes. */
    private static final String PLACEHOLDER =
            "(?<quote>['\"]?)(?<placeholder>\\$\\{[^}]*})\\k<quote>(?!['\"])";

    private static final String COMMON = "|(?<comment>--[^\\n]*|(?s:/\\*.*?\\*/))|\\?\\??";
    private static final Pattern POSTGRESQL_TOKEN =
            Pattern.compile(PLACEHOLDER + COMMON + "|'(?:[^']++|'')*+'|\"[^\"]*+\"");
    private static final Pattern MYSQL_TOKEN =
            Pattern.compile(
                    PLACEHOLDER
                            + COMMON
                            + "|'(?:[^'\\\\]++|''|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`");

    private static final Pattern PLAIN_COLUMN_LIST =
            Pattern.compile("(?i)\\s*SELECT\\s([\\w\\s,.`\"]+?)\\sFROM\\s");

    Query {
        parameters = List.copyOf(parameters);
    }

    /**
     * Parses a query with placeholders.
     *
     * @param mySql true if backslashes and backticks have their meaning in MySQL
     * @throws IllegalArgumentException with a predicate that describes the fault
     */
    static Query parse(String template, boolean mySql) {
        List<Placeholder> parameters = new ArrayList<>();
        var tokens = (mySql ? MYSQL_TOKEN : POSTGRESQL_TOKEN).matcher(template);
        var sql = new StringBuilder();
        int end = 0;
        while (tokens.find()) {
            sql.append(template, end, tokens.start()).append(translate(tokens, parameters));
            end = tokens.end();
        }
        return new Query(sql.append(template, end, template.length()).toString(), parameters);
    }

    private static String translate(MatchResult token, List<Placeholder> parameters) {
        String placeholder = token.group("placeholder");
        if (placeholder != null) {
            parameters.add(placeholder(placeholder));
            return "?";
        } else if (token.group().equals("?")) {
            throw new IllegalArgumentException(
                    "has a '?': use a placeholder such as ${username}, or '??' for PostgreSQL's"
                            + " operator");
        } else if (token.group("comment") == null && token.group().contains("${")) {
            throw new IllegalArgumentException(
                    "has a placeholder inside a longer quoted text: write CONCAT('text',"
                            + " ${username})");
        }
        return token.group();
    }

    private static Placeholder placeholder(String text) {
        for (Placeholder each : Placeholder.values()) {
            if (each.toString().equals(text)) {
                return each;
            }
        }
        throw new IllegalArgumentException(
                "cannot use " + text + ": use one of " + List.of(Placeholder.values()));
    }

    boolean uses(Placeholder placeholder) {
        return parameters.contains(placeholder);
    }

    /** Returns true if all placeholders of the statement are among these. */
    boolean usesOnly(Placeholder... placeholders) {
        return List.of(placeholders).containsAll(parameters);
    }

    /**
     * Returns true if the statement selects a plain list of columns that lacks this one. Only the
     * database knows the columns of other statements.
     */
    boolean evidentlyLacks(String column) {
        var list = PLAIN_COLUMN_LIST.matcher(sql);
        return list.lookingAt() && !list.group(1).toLowerCase(Locale.ROOT).contains(column);
    }
}
