// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Pattern;

/**
 * Caches the regular expressions of rules with a client's id or a user's name filled in, so that a
 * client with many addresses does not compile one for each. Thread-safe.
 */
final class PersonalRegexes {
    private static final int SLOTS = 1_024;

    /** Longer ids are not cached, which keeps the cache below a few MB. */
    private static final int MAX_ID_LENGTH = 256;

    private record Entry(String rule, String clientId, String user, Pattern regex) {}

    private static final AtomicReferenceArray<@Nullable Entry> CACHE =
            new AtomicReferenceArray<>(SLOTS);

    private PersonalRegexes() {}

    /** See {@link AccessRule#regex(String, String, String)}. */
    static Pattern of(String rule, String clientId, String user) {
        int slot = Math.floorMod(Objects.hash(rule, clientId, user), SLOTS);
        Entry known = CACHE.get(slot);
        if (known != null
                && known.rule.equals(rule)
                && known.clientId.equals(clientId)
                && known.user.equals(user)) {
            return known.regex;
        }
        Pattern regex = AccessRule.regex(rule, clientId, user);
        if (clientId.length() + user.length() <= MAX_ID_LENGTH) {
            CACHE.set(slot, new Entry(rule, clientId, user, regex));
        }
        return regex;
    }
}
