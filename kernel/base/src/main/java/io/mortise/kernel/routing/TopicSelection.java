// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;

/** Determines the topics whose records an address filter can match. */
public final class TopicSelection {
    private TopicSelection() {}

    /** Returns the first level of a filter, which determines the topics that it can match. */
    public static String firstLevel(AddressFilter filter) {
        String text = filter.text();
        int slash = text.indexOf('/');
        return slash < 0 ? text : text.substring(0, slash);
    }

    /** Returns true if a level of a filter is a wildcard. */
    public static boolean isWildcard(String level) {
        return level.equals("+") || level.equals("#");
    }

    /** Returns true if the first level of a filter is a wildcard. */
    public static boolean beginsWithWildcard(AddressFilter filter) {
        char first = filter.text().charAt(0);
        return first == '+' || first == '#';
    }

    /** Returns true if records of {@code topic} may match {@code filter}. */
    public static boolean mayHold(Topic topic, AddressFilter filter) {
        String first = firstLevel(filter);
        if (topic.internal() || AddressMapping.isReserved(first)) {
            return false;
        }
        return isWildcard(first)
                || first.equals(topic.name())
                || topic.name().equals(TopicNames.CATCH_ALL);
    }
}
