// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.security.RegularExpressions;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Applies a request's query parameters to a list: filtering, sorting, pagination and column
 * selection.
 */
final class Listing {
    private static final int MAX_PER_PAGE = 500;

    private Listing() {}

    /** Applies {@code name}, {@code sort}, {@code page} and {@code columns}. */
    static Object of(Map<String, String> query, List<Map<String, @Nullable Object>> all) {
        return of(query, all, Function.identity());
    }

    /**
     * As {@link #of(Map, List)} for a long list. Its rows are created as they are written, so they
     * are never all in memory.
     */
    static <T> Object of(
            Map<String, String> query,
            List<T> all,
            Function<T, Map<String, @Nullable Object>> row) {
        String page = query.get("page");
        List<T> found = all;
        if (page != null && query.containsKey("name")) {
            Predicate<Map<String, @Nullable Object>> named = named(query);
            found = all.stream().filter(it -> named.test(row.apply(it))).toList();
        }
        List<T> sorted = sort(query, found, row);
        if (page == null) {
            return columns(query, sorted, row);
        }
        String pageSize = query.getOrDefault("page_size", "100");
        if (!page.matches("[1-9]\\d{0,8}") || !isSize(pageSize)) {
            throw new ApiException(
                    400,
                    "invalid_pagination_parameters",
                    "Invalid pagination parameters: page number "
                            + page
                            + ", page size "
                            + pageSize);
        }
        int number = Integer.parseInt(page);
        int size = Integer.parseInt(pageSize);
        int pages = (sorted.size() + size - 1) / size;
        if (number > Math.max(1, pages)) {
            throw new ApiException(
                    400,
                    "page_out_of_range",
                    "Page out of range, page: "
                            + number
                            + " page size: "
                            + size
                            + ", len: "
                            + sorted.size());
        }
        int from = (number - 1) * size;
        List<?> items =
                columns(query, sorted.subList(from, Math.min(sorted.size(), from + size)), row);
        return ManagementJson.object(
                "filtered_count", sorted.size(),
                "item_count", items.size(),
                "items", items,
                "page", number,
                "page_count", pages,
                "page_size", size,
                "total_count", all.size());
    }

    /**
     * Returns an object with only the members that the query's {@code columns} parameter selects.
     */
    static Object columns(Map<String, String> query, Map<String, @Nullable Object> object) {
        String columns = query.get("columns");
        return columns == null ? object : pick(object, columns.split(","));
    }

    private static <T> List<Object> columns(
            Map<String, String> query,
            List<T> list,
            Function<T, Map<String, @Nullable Object>> row) {
        return new AbstractList<>() {
            @Override
            public Object get(int index) {
                return columns(query, row.apply(list.get(index)));
            }

            @Override
            public int size() {
                return list.size();
            }
        };
    }

    private static boolean isSize(String text) {
        return text.matches("[1-9]\\d{0,2}") && Integer.parseInt(text) <= MAX_PER_PAGE;
    }

    private static Predicate<Map<String, @Nullable Object>> named(Map<String, String> query) {
        String name = query.get("name");
        if (name == null || name.isEmpty()) {
            return _ -> true;
        }
        boolean regex = "true".equals(query.get("use_regex"));
        try {
            Pattern pattern =
                    Pattern.compile(name, Pattern.CASE_INSENSITIVE | (regex ? 0 : Pattern.LITERAL));
            return object ->
                    RegularExpressions.find(pattern, String.valueOf(object.get("name")), false);
        } catch (PatternSyntaxException e) {
            throw ApiException.badRequest("'" + name + "' is not a valid regular expression");
        }
    }

    private static <T> List<T> sort(
            Map<String, String> query,
            List<T> list,
            Function<T, Map<String, @Nullable Object>> row) {
        String by = query.get("sort");
        List<T> sorted = new ArrayList<>(list);
        if (by != null && !by.isEmpty()) {
            String[] path = by.split("\\.");
            var keys = new IdentityHashMap<T, @Nullable Object>();
            list.forEach(it -> keys.put(it, find(row.apply(it), path)));
            sorted.sort((one, other) -> compare(keys.get(one), keys.get(other)));
        }
        if ("true".equals(query.get("sort_reverse"))) {
            Collections.reverse(sorted);
        }
        return sorted;
    }

    private static @Nullable Object find(Map<?, ?> object, String[] path) {
        Object value = object;
        for (String name : path) {
            value = value instanceof Map<?, ?> map ? map.get(name) : null;
        }
        return value;
    }

    /** Orders absent values first, then numbers, then all other values as text. */
    private static int compare(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Number first && other instanceof Number second) {
            return Double.compare(first.doubleValue(), second.doubleValue());
        } else if (one == null || other == null) {
            return Boolean.compare(one != null, other != null);
        } else if (one instanceof Number || other instanceof Number) {
            return one instanceof Number ? -1 : 1;
        }
        return one.toString().compareTo(other.toString());
    }

    private static Map<String, @Nullable Object> pick(Map<?, ?> object, String[] columns) {
        Map<String, @Nullable Object> picked = new LinkedHashMap<>();
        for (String column : columns) {
            int dot = column.indexOf('.');
            String name = dot < 0 ? column : column.substring(0, dot);
            Object value = object.get(name);
            if (dot < 0 && object.containsKey(name)) {
                picked.put(name, value);
            } else if (value instanceof Map<?, ?> inner) {
                merge(picked, name, pick(inner, new String[] {column.substring(dot + 1)}));
            }
        }
        return picked;
    }

    private static void merge(
            Map<String, @Nullable Object> picked, String name, Map<String, @Nullable Object> more) {
        Map<String, @Nullable Object> joined = new LinkedHashMap<>();
        if (picked.get(name) instanceof Map<?, ?> before) {
            before.forEach((key, value) -> joined.put(String.valueOf(key), value));
        }
        joined.putAll(more);
        picked.put(name, joined);
    }
}
