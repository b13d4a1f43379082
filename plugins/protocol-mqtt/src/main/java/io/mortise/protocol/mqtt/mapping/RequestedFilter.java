// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.mqtt.mapping;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.ReplayStart;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A Topic Filter as a client wrote it, split into the broker's filter and the options that a prefix
 * selects.
 *
 * @param exclusive true for {@code $exclusive/filter}
 * @param replay the start in {@code $replay/START/filter}, or null
 */
public record RequestedFilter(
        AddressFilter filter, boolean exclusive, @Nullable ReplayStart replay) {
    static final String QUEUE = "$queue/";
    private static final String EXCLUSIVE = "$exclusive/";
    private static final String SHARE = "$share/";
    private static final String REPLAY = "$replay/";
    private static final List<String> PREFIXES = List.of(QUEUE, EXCLUSIVE, SHARE, REPLAY);

    /** Parses a Topic Filter. Returns null if it is invalid or combines two prefixes. */
    public static @Nullable RequestedFilter parse(String text) {
        if (text.startsWith(QUEUE)) {
            return hasPrefix(text, QUEUE.length()) ? null : of(SHARE + text, false, null);
        }
        if (text.startsWith(EXCLUSIVE)) {
            return hasPrefix(text, EXCLUSIVE.length())
                    ? null
                    : of(text.substring(EXCLUSIVE.length()), true, null);
        }
        if (text.startsWith(REPLAY)) {
            int end = text.indexOf('/', REPLAY.length());
            ReplayStart start =
                    end < 0 ? null : ReplaySyntax.parse(text.substring(REPLAY.length(), end));
            return start == null || hasPrefix(text, end + 1)
                    ? null
                    : of(text.substring(end + 1), false, start);
        }
        return of(text, false, null);
    }

    /**
     * Returns the length of the prefix that precedes the filter itself, such as {@code
     * $share/group/}, or 0 if there is none.
     */
    public static int prefixLength(String text) {
        for (String prefix : PREFIXES) {
            if (text.startsWith(prefix)) {
                boolean hasArgument = prefix.equals(SHARE) || prefix.equals(REPLAY);
                int end = hasArgument ? text.indexOf('/', prefix.length()) + 1 : 0;
                return Math.max(end, prefix.length());
            }
        }
        return 0;
    }

    private static boolean hasPrefix(String text, int index) {
        return PREFIXES.stream().anyMatch(prefix -> text.startsWith(prefix, index));
    }

    private static @Nullable RequestedFilter of(
            String filter, boolean exclusive, @Nullable ReplayStart replay) {
        return AddressFilter.fault(filter) == null
                ? new RequestedFilter(new AddressFilter(filter), exclusive, replay)
                : null;
    }
}
