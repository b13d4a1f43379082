// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds characters that look like a space but are text to YAML, such as the no-break spaces of an
 * example that was copied from a web page.
 */
final class UnusualSpaces {
    private static final String SPACE = "[\\p{Zs}&&[^ ]]";

    /** Matches a line with such a character in its indentation, or after its dash or its key. */
    private static final Pattern MISPLACED =
            Pattern.compile("[ -]*+(?:[^#:]*?: *+)??(" + SPACE + ")");

    private UnusualSpaces() {}

    /** Names the first one that stands where YAML needs a space, or returns null if none does. */
    static @Nullable String describeFirst(String text) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher found = MISPLACED.matcher(lines.get(i));
            if (found.lookingAt()) {
                int character = found.group(1).codePointAt(0);
                return "line %d: column %d has the character U+%04X (%s); replace it with an ordinary space"
                        .formatted(
                                i + 1,
                                found.end(),
                                character,
                                Character.getName(character).toLowerCase(Locale.ROOT));
            }
        }
        return null;
    }

    static String replaceAll(String text) {
        return text.replaceAll(SPACE, " ");
    }
}
