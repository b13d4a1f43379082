// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * One page of a long list: the first items, by key, after the end of the previous page. Retains
 * only these items, however many are offered.
 */
public final class Page<T> {
    private static final int DEFAULT = 1_000;
    private static final int MOST = 10_000;

    private final String after;
    private final int limit;
    private final String search;
    private final TreeMap<String, T> items = new TreeMap<>();
    private boolean more;

    private Page(AdminCall.Query query, int usualLimit) {
        this.after = query.text("after");
        this.limit = (int) query.number("limit", usualLimit, 1, MOST);
        this.search = query.text("search").toLowerCase(Locale.ROOT);
    }

    /**
     * Creates a page from {@code ?limit=}, {@code ?after=} and {@code ?search=}, and refuses other
     * parameters.
     */
    public static <T> Page<T> of(AdminCall call) {
        return of(call.query("limit", "after", "search"));
    }

    /** Creates a page from a query that may have other parameters too. */
    public static <T> Page<T> of(AdminCall.Query query) {
        return new Page<>(query, DEFAULT);
    }

    /** Creates a page that holds the whole list unless the query has {@code ?limit=}. */
    public static <T> Page<T> orAll(AdminCall.Query query) {
        return new Page<>(query, Integer.MAX_VALUE);
    }

    public boolean searchStartsWith(String prefix) {
        return search.startsWith(prefix);
    }

    /** Returns true if the text contains the search term, ignoring case. */
    public boolean matches(String text) {
        return search.isEmpty() || text.toLowerCase(Locale.ROOT).contains(search);
    }

    /**
     * Returns true if an item with this key would be added. Call it first to avoid needless access
     * checks.
     */
    public boolean wants(String key) {
        return key.compareTo(after) > 0 && (!more || key.compareTo(items.lastKey()) < 0);
    }

    /**
     * Adds the item if it belongs on this page.
     *
     * @param key unique and not empty
     */
    public void offer(String key, T item) {
        if (!wants(key)) {
            return;
        }
        items.put(key, item);
        if (items.size() > limit) {
            items.pollLastEntry();
            more = true;
        }
    }

    /** Returns the items of this page, in order. */
    public Collection<T> items() {
        return items.values();
    }

    /**
     * Returns the response body.
     *
     * @param row converts an item to JSON, or returns null if the item no longer exists
     */
    public Map<String, Object> answer(String name, Function<T, @Nullable Object> row) {
        Map<String, Object> answer = new LinkedHashMap<>();
        List<Object> rows =
                items.values().stream().map(row).filter(java.util.Objects::nonNull).toList();
        answer.put(name, rows);
        answer.put("next", more ? items.lastKey() : null);
        return answer;
    }
}
