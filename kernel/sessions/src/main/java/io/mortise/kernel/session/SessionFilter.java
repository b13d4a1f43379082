// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import org.jspecify.annotations.Nullable;

/**
 * Selects persistent sessions. A session must meet all conditions.
 *
 * @param prefix the literal beginning of the client id; may be empty
 * @param pattern the whole client id, in which {@code *} matches any text and {@code ?} one
 *     character; null for any
 * @param user the name of the user who connected last; null for any
 * @param disconnectedMillis the minimum time since the last connection ended
 * @param includeConnected whether sessions with a connected client are selected too
 */
public record SessionFilter(
        String prefix,
        @Nullable String pattern,
        @Nullable String user,
        long disconnectedMillis,
        boolean includeConnected) {

    boolean matchesId(String clientId) {
        return clientId.startsWith(prefix) && (pattern == null || matches(pattern, clientId));
    }

    boolean matchesState(@Nullable StoredSession stored, long nowMillis) {
        if (stored == null || stored.endsWithConnection()) {
            return false;
        }
        if (user != null
                && (stored.principal.anonymous() || !stored.principal.name().equals(user))) {
            return false;
        }
        return stored.disconnectedAtMillis == StoredSession.CONNECTED
                ? includeConnected
                : disconnectedMillis == 0
                        || nowMillis - stored.disconnectedAtMillis >= disconnectedMillis;
    }

    /** Backtracks only to the last asterisk, so that no pattern takes exponential time. */
    private static boolean matches(String pattern, String text) {
        int inPattern = 0;
        int inText = 0;
        int afterStar = -1;
        int starEnd = 0;
        while (inText < text.length()) {
            int wanted = inPattern < pattern.length() ? pattern.codePointAt(inPattern) : -1;
            int actual = text.codePointAt(inText);
            if (wanted == '*') {
                afterStar = ++inPattern;
                starEnd = inText;
            } else if (wanted == '?' || wanted == actual) {
                inPattern += Character.charCount(wanted);
                inText += Character.charCount(actual);
            } else if (afterStar >= 0) {
                inPattern = afterStar;
                starEnd = text.offsetByCodePoints(starEnd, 1);
                inText = starEnd;
            } else {
                return false;
            }
        }
        while (pattern.startsWith("*", inPattern)) {
            inPattern++;
        }
        return inPattern == pattern.length();
    }
}
