// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A part of a long list: the first items by key behind where the last part ended. Holds no more
 * than these, however many it is offered.
 */
final class Page<T> {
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

    /** As {@code ?limit=}, {@code ?after=} and {@code ?search=} ask, and no other parameter. */
    static <T> Page<T> of(AdminCall call) {
        return of(call.query("limit", "after", "search"));
    }

    /** The same of a query that has others, too. */
    static <T> Page<T> of(AdminCall.Query query) {
        return new Page<>(query, DEFAULT);
    }

    /** The same; without {@code ?limit=} the whole list. */
    static <T> Page<T> orAll(AdminCall.Query query) {
        return new Page<>(query, Integer.MAX_VALUE);
    }

    /** Whether it has what is searched for, in whichever case. */
    boolean matches(String text) {
        return search.isEmpty() || text.toLowerCase(Locale.ROOT).contains(search);
    }

    /** Whether an item of that key would be taken: asked first, it spares asking the rules. */
    boolean wants(String key) {
        return key.compareTo(after) > 0 && (!more || key.compareTo(items.lastKey()) < 0);
    }

    /**
     * Takes the item if it belongs here.
     *
     * @param key unique, never empty
     */
    void offer(String key, T item) {
        if (!wants(key)) {
            return;
        }
        items.put(key, item);
        if (items.size() > limit) {
            items.pollLastEntry();
            more = true;
        }
    }

    /**
     * The answer.
     *
     * @param row makes JSON of an item; null if it is gone meanwhile
     */
    Map<String, Object> answer(String name, Function<T, @Nullable Object> row) {
        Map<String, Object> answer = new LinkedHashMap<>();
        List<Object> rows =
                items.values().stream().map(row).filter(java.util.Objects::nonNull).toList();
        answer.put(name, rows);
        answer.put("next", more ? items.lastKey() : null);
        return answer;
    }
}
