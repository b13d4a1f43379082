// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.ShortStrings;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.spi.security.AccessRule;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;

/**
 * The address of a copy's routing key that may be only the beginning of the original's. Releases up
 * to 0.9.0 have stored at most 255 bytes of a key in a copy, without marking it. The rest is
 * unknown, so a denial applies to such a copy if it can match any continuation.
 *
 * @param prefix the text with which the original address begins
 */
record TruncatedKey(String prefix) {
    /** A shorter address cannot have a key of 252 bytes. */
    private static final int MIN_CHARACTERS = 63;

    private static final Pattern INCOMPLETE_ESCAPE = Pattern.compile("%[0-9A-F]*$");

    /** Returns null if the key of an address has a length that no truncation leaves. */
    static @Nullable TruncatedKey of(String address) {
        if (address.length() < MIN_CHARACTERS) {
            return null;
        }
        String key = Addresses.sharedKey(address);
        return ShortStrings.fits(key) && ShortStrings.mayBeTruncated(key.getBytes(UTF_8).length)
                ? new TruncatedKey(INCOMPLETE_ESCAPE.matcher(address).replaceFirst(""))
                : null;
    }

    /**
     * Returns false if a rule for a user matches no continuation that it does not match already.
     */
    boolean mayContinueInto(AccessRule rule, String user) {
        String pattern = rule.pattern().replace(AccessRule.USER_NAME, user);
        return switch (rule.patternType()) {
            case LITERAL, PREFIX -> pattern.startsWith(prefix);
            case FILTER -> mayContinueInto(pattern.split("/", -1));
            case REGEX -> !pattern.isEmpty();
        };
    }

    private boolean mayContinueInto(String[] filter) {
        String[] levels = prefix.split("/", -1);
        for (int i = 0; i < levels.length; i++) {
            if (i == filter.length) {
                return false;
            } else if (filter[i].equals("#")) {
                return true;
            }
            boolean isLast = i == levels.length - 1;
            if (!filter[i].equals("+")
                    && !(isLast ? filter[i].startsWith(levels[i]) : filter[i].equals(levels[i]))) {
                return false;
            }
        }
        return true;
    }
}
