// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import java.util.Collection;
import java.util.Set;

/** The limits for the groups of one user. */
public final class GroupNames {
    /** The maximum number of groups of one user. */
    public static final int MAX_GROUPS = 256;

    /** The maximum length of a group's name, in characters. */
    public static final int MAX_LENGTH = 255;

    private GroupNames() {}

    /**
     * Validates a user's groups and returns an immutable copy.
     *
     * @throws IllegalArgumentException if there are too many, or a name is empty, too long, {@code
     *     *}, or has a control character
     */
    public static Set<String> copyOf(Collection<String> groups) {
        Set<String> copy = Set.copyOf(groups);
        if (copy.size() > MAX_GROUPS) {
            throw new IllegalArgumentException(
                    "a user can be in at most " + MAX_GROUPS + " groups, not " + copy.size());
        }
        copy.forEach(GroupNames::checkName);
        return copy;
    }

    /** Returns true if a group can have this name. */
    public static boolean isValid(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_LENGTH
                && !name.equals("*")
                && name.chars().noneMatch(Character::isISOControl);
    }

    static void checkName(String name) {
        if (!isValid(name)) {
            throw new IllegalArgumentException(
                    "a group's name must have 1 to "
                            + MAX_LENGTH
                            + " characters without control characters, and must not be '*'");
        }
    }
}
