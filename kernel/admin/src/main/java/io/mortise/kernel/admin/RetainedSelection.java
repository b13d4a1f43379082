// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.session.RetainedDirectory;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The retained messages that a request would delete. Their bounds are the highest offset in each
 * partition, so a message that replaces one of them after the preview is not covered. Blocks.
 *
 * @param allowed selects the addresses that the caller may clear
 */
public record RetainedSelection(
        RetainedDirectory retained,
        TenantId tenant,
        AddressFilter filter,
        Predicate<String> allowed) {
    private static final int MAX_EXAMPLES = 10;

    /** Returns what a deletion would discard. */
    public Loss preview() {
        var count = new LongAdder();
        List<String> examples = new ArrayList<>();
        Map<String, Long> ends = new HashMap<>();
        retained.each(
                tenant,
                filter,
                it -> {
                    if (allowed.test(it.address())) {
                        count.increment();
                        ends.merge(it.partition(), it.offset(), Math::max);
                        if (examples.size() < MAX_EXAMPLES) {
                            examples.add("'" + it.address() + "'");
                        }
                    }
                });
        if (examples.isEmpty()) {
            return Loss.NONE;
        }
        String finding =
                "retained messages: "
                        + String.join(", ", examples)
                        + (count.sum() > MAX_EXAMPLES
                                ? " and " + (count.sum() - MAX_EXAMPLES) + " more"
                                : "");
        return new Loss(
                count.sum(),
                0,
                List.of(finding),
                ends.entrySet().stream().map(it -> Loss.mark(it.getKey(), it.getValue())).toList());
    }

    /** Deletes the messages that lie within the request's bounds, and returns the loss. */
    public Loss delete(Guard guard) {
        ToLongFunction<String> limits = guard.limits();
        return Loss.of(
                retained.delete(
                        tenant,
                        filter,
                        it ->
                                allowed.test(it.address())
                                        && it.offset() <= limits.applyAsLong(it.partition())),
                List.of());
    }
}
