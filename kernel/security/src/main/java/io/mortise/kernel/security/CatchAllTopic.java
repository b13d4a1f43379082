// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.PatternType;

import java.util.regex.Pattern;

/**
 * Relates rules to the catch-all topic, whose addresses do not begin with its name. Repeats the
 * parts of the address mapping that it needs, because this package is below {@code routing}.
 */
final class CatchAllTopic {
    static final String NAME = "mqtt";

    private static final Pattern BEGINS_WITH_TOPIC =
            Pattern.compile("(?!\\.\\.?(?:/|\\z))[a-zA-Z0-9._-]{1,249}+(?:/|\\z)");

    /** The first levels whose messages are never stored. */
    private static final Pattern RESERVED =
            Pattern.compile("\\$(?:SYS|share|delayed|exclusive|queue|replay)(?:/|\\z)");

    private static final Pattern INTERNAL =
            Pattern.compile("__mortise|__consumer_offsets|__transaction_state|__share_group_state");

    private CatchAllTopic() {}

    /** Returns true if an address is always stored here, because its first level names no topic. */
    static boolean holds(String address) {
        return !BEGINS_WITH_TOPIC.matcher(address).lookingAt()
                && !RESERVED.matcher(address).lookingAt();
    }

    /**
     * Returns true if addresses that begin with a text can be stored here. This includes those of
     * ordinary topics, whose messages are diverted while the topic cannot be created.
     */
    static boolean mayHold(String beginning) {
        return !RESERVED.matcher(beginning).lookingAt() && !INTERNAL.matcher(beginning).lookingAt();
    }

    /**
     * Returns true if a rule that matches {@link #NAME} means this topic. A wildcard, or an
     * expression that lists its exceptions, also matches the name, but is about addresses.
     */
    static boolean isNamedBy(AccessRule rule) {
        return rule.patternType() == PatternType.PREFIX || rule.pattern().contains(NAME);
    }
}
