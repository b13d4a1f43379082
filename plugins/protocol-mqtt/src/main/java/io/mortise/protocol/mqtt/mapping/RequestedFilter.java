// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.mqtt.mapping;

import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A Topic Filter as a client wrote it, split into the broker's filter and the options that a prefix
 * selects.
 *
 * @param exclusive true for {@code $exclusive/filter}
 */
public record RequestedFilter(AddressFilter filter, boolean exclusive) {
    static final String QUEUE = "$queue/";
    private static final String EXCLUSIVE = "$exclusive/";
    private static final String SHARE = "$share/";
    private static final List<String> PREFIXES = List.of(QUEUE, EXCLUSIVE, SHARE);

    /** Parses a Topic Filter. Returns null if it is invalid or combines two prefixes. */
    public static @Nullable RequestedFilter parse(String text) {
        if (text.startsWith(QUEUE)) {
            return hasPrefix(text, QUEUE.length()) ? null : of(SHARE + text, false);
        }
        if (text.startsWith(EXCLUSIVE)) {
            return hasPrefix(text, EXCLUSIVE.length())
                    ? null
                    : of(text.substring(EXCLUSIVE.length()), true);
        }
        return of(text, false);
    }

    private static boolean hasPrefix(String text, int index) {
        return PREFIXES.stream().anyMatch(prefix -> text.startsWith(prefix, index));
    }

    private static @Nullable RequestedFilter of(String filter, boolean exclusive) {
        return AddressFilter.fault(filter) == null
                ? new RequestedFilter(new AddressFilter(filter), exclusive)
                : null;
    }
}
