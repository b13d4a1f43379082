// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Locale;

/** Suggests the known name that is closest to a misspelled one. */
public final class NearestName {
    private NearestName() {}

    /** Returns the known name with the smallest edit distance, or null if none is close. */
    public static @Nullable String of(String name, Collection<String> known) {
        String nearest = null;
        int least = Math.max(2, name.length() / 2);
        for (String candidate : known) {
            int distance =
                    distance(name.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
            if (distance <= least && (nearest == null || distance < least)) {
                nearest = candidate;
                least = distance;
            }
        }
        return nearest;
    }

    /**
     * Returns the known name of which {@code name} is very likely a typo, or null. The two may
     * differ in case and by one edit, or by two edits if the name has at least 8 characters.
     */
    public static @Nullable String misspelt(String name, Collection<String> known) {
        String nearest = of(name, known);
        int slips = name.length() < 8 ? 1 : 2;
        return nearest != null
                        && distance(name.toLowerCase(Locale.ROOT), nearest.toLowerCase(Locale.ROOT))
                                <= slips
                ? nearest
                : null;
    }

    /**
     * Returns the Damerau-Levenshtein distance, which counts insertions, deletions, substitutions
     * and transpositions of adjacent characters.
     */
    public static int distance(String a, String b) {
        int[][] rows = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                rows[i][j] = i == 0 || j == 0 ? i + j : least(a, b, i, j, rows);
            }
        }
        return rows[a.length()][b.length()];
    }

    private static int least(String a, String b, int i, int j, int[][] rows) {
        int replace = rows[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        int least = Math.min(replace, 1 + Math.min(rows[i - 1][j], rows[i][j - 1]));
        boolean exchanged =
                i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1);
        return exchanged ? Math.min(least, rows[i - 2][j - 2] + 1) : least;
    }
}
