// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafkaconnect.camel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the columns to which an INSERT or MERGE assigns its parameters. The query is parsed here,
 * because not every driver describes parameters. The pattern of the setting {@code query} admits no
 * comments and no quoted names. Immutable.
 *
 * <p>A parameter is followed through parentheses, casts and the aliases of a MERGE's source, but
 * not through other expressions, whose results the query computes.
 */
final class QueryTargets {
    private static final Pattern TOKEN = Pattern.compile("'[^']*+'|:@\\w++|[\\w.]++|\\S");
    private static final String PARAMETER = ":@";

    /**
     * A parameter that is assigned to a column.
     *
     * @param column the column's name, or null if the query lists no columns
     * @param index the position in the list of values, counted from 0
     * @param count the length of that list
     */
    record Target(String parameter, @Nullable String column, int index, int count) {}

    private final List<String> tokens;

    /** The parameters by the lower-case names under which a subquery returns them. */
    private final Map<String, String> aliases = new HashMap<>();

    private final List<Target> targets = new ArrayList<>();
    private final String table;

    QueryTargets(String query) {
        tokens = TOKEN.matcher(query).results().map(MatchResult::group).toList();
        int tableIndex = Math.max(find(0, "INTO"), 0) + 1;
        table = token(tableIndex);
        findAliases();
        if (is(0, "INSERT")) {
            findInserted(tableIndex + 1);
        }
        for (int i = 1; i < tokens.size(); i++) {
            if (is(i, "INSERT")) {
                findInserted(i + 1);
            } else if (is(i, "SET")) {
                findUpdated(i + 1);
            }
        }
    }

    String table() {
        return table;
    }

    List<Target> targets() {
        return List.copyOf(targets);
    }

    /** Reads {@code SELECT value [AS] name} and {@code (VALUES (values)) [AS] table (names)}. */
    private void findAliases() {
        for (int i = 0; i < tokens.size(); i++) {
            if (is(i, "SELECT")) {
                for (List<String> item : items(i + 1)) {
                    addAlias(item.getLast(), withoutAlias(item));
                }
            } else if (is(i, "(") && is(i + 1, "VALUES") && is(i + 2, "(")) {
                int name = afterGroup(i) + (is(afterGroup(i), "AS") ? 1 : 0);
                List<List<String>> values = items(i + 3);
                List<List<String>> names = is(name + 1, "(") ? items(name + 2) : List.of();
                for (int j = 0; j < Math.min(names.size(), values.size()); j++) {
                    addAlias(names.get(j).getLast(), values.get(j));
                }
            }
        }
    }

    private void addAlias(String name, List<String> value) {
        String parameter = parameter(value);
        if (parameter != null) {
            aliases.put(unqualified(name), parameter);
        }
    }

    /** Reads {@code [(columns)]}, followed by {@code VALUES (values), ...} or a SELECT. */
    private void findInserted(int start) {
        boolean listsColumns = is(start, "(") && !is(start + 1, "SELECT");
        List<List<String>> columns = listsColumns ? items(start + 1) : List.of();
        int values = find(start, "VALUES");
        int select = find(start, "SELECT");
        if (select >= 0 && (values < 0 || select < values)) {
            addRow(columns, items(select + 1).stream().map(QueryTargets::withoutAlias).toList());
        } else if (values >= 0 && !is(values + 1, "(")) {
            addRow(columns, items(values + 1));
        } else if (values >= 0) {
            int row = values;
            do {
                addRow(columns, items(row + 2));
                row = afterGroup(row + 1);
            } while (is(row, ",") && is(row + 1, "("));
        }
    }

    private void addRow(List<List<String>> columns, List<List<String>> values) {
        for (int i = 0; i < values.size(); i++) {
            String parameter = parameter(values.get(i));
            if (parameter != null) {
                String column = i < columns.size() ? unqualified(columns.get(i).getLast()) : null;
                targets.add(new Target(parameter, column, i, values.size()));
            }
        }
    }

    /** Reads {@code column = value, ...}. */
    private void findUpdated(int start) {
        for (List<String> item : items(start)) {
            if (item.size() > 2) {
                addRow(List.of(item.subList(0, 1)), List.of(item.subList(2, item.size())));
            }
        }
    }

    /** Returns the name of the parameter that an expression passes on unchanged, or null. */
    private @Nullable String parameter(List<String> value) {
        int start = 0;
        while (start < value.size() - 1 && value.get(start).matches("(?i)\\(|CAST")) {
            start++;
        }
        String rest = String.join(" ", value.subList(start + 1, value.size()));
        if (!rest.matches("(?i)(\\) ?|(AS|: :) [\\w ]++(\\( [\\d ,]++\\) ?)?)*+")) {
            return null;
        }
        String name = value.get(start);
        return name.startsWith(PARAMETER)
                ? name.substring(PARAMETER.length())
                : aliases.get(unqualified(name));
    }

    private static List<String> withoutAlias(List<String> item) {
        int last = item.size() - 1;
        if (last > 1 && item.get(last - 1).equalsIgnoreCase("AS")) {
            return item.subList(0, last - 1);
        }
        boolean hasAlias =
                last > 0
                        && item.get(last).matches("\\w+")
                        && item.get(last - 1).matches("\\)|(:@)?[\\w.]+");
        return hasAlias ? item.subList(0, last) : item;
    }

    private static String unqualified(String name) {
        return name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    }

    /** Returns the comma-separated items up to the end of the enclosing group or clause. */
    private List<List<String>> items(int start) {
        List<List<String>> items = new ArrayList<>();
        int itemStart = start;
        for (int i = start; ; i = afterGroup(i)) {
            boolean ends = token(i).matches("(?i)|\\)|FROM|WHEN|WHERE|UNION|RETURNING");
            if (ends || is(i, ",")) {
                if (i > itemStart) {
                    items.add(tokens.subList(itemStart, i));
                }
                itemStart = i + 1;
            }
            if (ends) {
                return items;
            }
        }
    }

    /** Returns the index after a token, or after the parentheses or the CASE that it opens. */
    private int afterGroup(int start) {
        int depth = 0;
        int i = start;
        do {
            depth += is(i, "(") || is(i, "CASE") ? 1 : is(i, ")") || is(i, "END") ? -1 : 0;
            i++;
        } while (depth > 0 && i < tokens.size());
        return i;
    }

    private int find(int start, String word) {
        for (int i = start; i < tokens.size(); i++) {
            if (is(i, word)) {
                return i;
            }
        }
        return -1;
    }

    private boolean is(int index, String word) {
        return token(index).equalsIgnoreCase(word);
    }

    /** Returns a token, or an empty string after the end of the query. */
    private String token(int index) {
        return index < tokens.size() ? tokens.get(index) : "";
    }
}
