// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.traffic.Rates;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The order of a list: by name, or by the figure that {@code ?sort=} names, highest first. */
public final class ListOrder<T> {
    private final @Nullable ToDoubleFunction<T> figure;

    /**
     * Reads the order from a query, and refuses an unknown one.
     *
     * @param figures the figures of this list, in addition to those of its rates
     */
    public ListOrder(
            AdminCall.Query query,
            Function<T, Rates> rates,
            Map<String, ToDoubleFunction<T>> figures) {
        Map<String, ToDoubleFunction<T>> all = new TreeMap<>(figures);
        all.put("messagesIn", it -> rates.apply(it).messagesIn());
        all.put("messagesOut", it -> rates.apply(it).messagesOut());
        all.put("rate", it -> rates.apply(it).messagesIn() + rates.apply(it).messagesOut());
        String name = query.text("sort");
        this.figure = all.get(name);
        if (figure == null && !name.isEmpty() && !name.equals("name")) {
            throw AdminCall.invalid(
                    "'sort' must be name or one of " + String.join(", ", all.keySet()));
        }
    }

    /**
     * Returns the key of an item in a {@link Page}. Items with equal figures are ordered by name.
     */
    public String key(T item, String name) {
        return figure == null
                ? name
                : HexFormat.of()
                                .toHexDigits(
                                        Long.MAX_VALUE
                                                - Math.round(figure.applyAsDouble(item) * 1_000))
                        + name;
    }
}
