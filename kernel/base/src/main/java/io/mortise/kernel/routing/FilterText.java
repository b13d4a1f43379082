// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

/** Matches one filter against one address. For many filters, use {@link SubscriptionIndex}. */
public final class FilterText {
    private FilterText() {}

    /** Returns true if the filter matches the address according to MQTT 5.0, section 4.7. */
    public static boolean matches(String filter, String address) {
        if (address.startsWith("$") && (filter.startsWith("+") || filter.startsWith("#"))) {
            return false;
        }
        int at = 0;
        int in = 0;
        while (true) {
            int levelEnd = end(filter, at);
            if (levelEnd == at + 1 && filter.charAt(at) == '#') {
                return true;
            }
            int segmentEnd = end(address, in);
            boolean any = levelEnd == at + 1 && filter.charAt(at) == '+';
            if (!any && !same(filter, at, levelEnd, address, in, segmentEnd)) {
                return false;
            }
            boolean lastLevel = levelEnd == filter.length();
            if (segmentEnd == address.length()) {
                return lastLevel || filter.startsWith("/#", levelEnd);
            }
            if (lastLevel) {
                return false;
            }
            at = levelEnd + 1;
            in = segmentEnd + 1;
        }
    }

    private static int end(String text, int from) {
        int slash = text.indexOf('/', from);
        return slash < 0 ? text.length() : slash;
    }

    private static boolean same(String a, int from, int to, String b, int begin, int end) {
        return to - from == end - begin && a.regionMatches(from, b, begin, to - from);
    }
}
