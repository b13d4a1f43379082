// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.mapping;

/** Finds text that is not valid Unicode, which encoders and drivers would change silently. */
public final class Surrogates {
    private Surrogates() {}

    /** Returns true if the text contains half of a surrogate pair. */
    public static boolean hasUnpaired(String text) {
        // The JIT compiler removes this loop for Latin-1 strings, as long as it stays this simple.
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return text.codePoints()
                        .anyMatch(
                                it ->
                                        it >= Character.MIN_SURROGATE
                                                && it <= Character.MAX_SURROGATE);
            }
        }
        return false;
    }
}
