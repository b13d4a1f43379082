// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import java.util.Arrays;
import java.util.List;

/**
 * A pattern that matches addresses (MQTT 5.0, section 4.7). The segment {@code +} matches any one
 * segment, and a final {@code #} matches zero or more segments. A filter that begins with a
 * wildcard does not match addresses that begin with {@code $}.
 *
 * <p>A filter of the form {@code $share/group/filter} denotes a shared subscription: each message
 * that matches the inner filter is delivered to one of the group's subscribers (MQTT 5.0, section
 * 4.8.2).
 *
 * @param text the filter as the client wrote it
 */
public record AddressFilter(String text) {
    private static final String SHARE = "$share/";

    /**
     * Validates the filter.
     *
     * @throws IllegalArgumentException if {@link #fault(String)} reports a problem
     */
    public AddressFilter {
        String fault = fault(text);
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
    }

    /** Returns true if this filter denotes a shared subscription. */
    public boolean shared() {
        return text.startsWith(SHARE);
    }

    /** Returns the inner filter of a shared subscription, or this filter if it is not shared. */
    public AddressFilter within() {
        return shared() ? new AddressFilter(text.substring(groupEnd(text) + 1)) : this;
    }

    private static int groupEnd(String text) {
        return text.indexOf('/', SHARE.length());
    }

    /** Returns the segments, including wildcards. A segment may be empty, as in {@code a//b}. */
    public List<String> segments() {
        return Arrays.asList(text.split("/", -1));
    }

    /** Returns the reason why the text is not a valid filter, or null if it is valid. */
    public static @org.jspecify.annotations.Nullable String fault(String text) {
        if (text.startsWith(SHARE)) {
            int end = groupEnd(text);
            String group = text.substring(SHARE.length(), Math.max(end, SHARE.length()));
            if (group.isEmpty() || group.indexOf('+') >= 0 || group.indexOf('#') >= 0) {
                return "in filter '"
                        + text
                        + "', $share/ must be followed by a group name and a filter";
            }
            return fault(text, end + 1);
        }
        return fault(text, 0);
    }

    private static @org.jspecify.annotations.Nullable String fault(String whole, int from) {
        String text = whole.substring(from);
        if (text.isEmpty() || text.indexOf('\0') >= 0) {
            return "a filter must not be empty or contain NUL";
        }
        int length = text.length();
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c != '+' && c != '#') {
                continue;
            }
            boolean opens = i == 0 || text.charAt(i - 1) == '/';
            boolean closes = i == length - 1 || text.charAt(i + 1) == '/';
            if (!opens || !closes || (c == '#' && i != length - 1)) {
                return "in filter '"
                        + whole
                        + "', a wildcard is not a whole segment, or # is not the last segment";
            }
        }
        return null;
    }

    @Override
    public String toString() {
        return text;
    }
}
