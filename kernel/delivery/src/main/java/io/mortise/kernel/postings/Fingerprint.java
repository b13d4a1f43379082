// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.Murmur2;

/**
 * The representation of an address in {@link Postings}: a short hash of each of the first few
 * levels after the first, and a hash of the whole address. The first level is omitted because it is
 * nearly always the topic name.
 */
final class Fingerprint {
    static final int LEVELS = 3;
    static final int WHOLE = LEVELS;
    static final int HASHES = LEVELS + 1;

    /** Marks a level that the address does not have. No hash has this value. */
    static final char NONE = 0;

    private Fingerprint() {}

    /** Writes the hashes of the first {@code length} bytes of {@code address}. */
    static void of(byte[] address, int length, char[] into) {
        int from = AddressMapping.levelEnd(address, 0, length) + 1;
        for (int level = 0; level < LEVELS; level++) {
            if (from > length) {
                into[level] = NONE;
            } else {
                int to = AddressMapping.levelEnd(address, from, length);
                into[level] = hash(address, from, to - from);
                from = to + 1;
            }
        }
        into[WHOLE] = hash(address, 0, length);
    }

    static char hash(byte[] bytes, int from, int length) {
        int hash = Murmur2.hash(bytes, from, length);
        char folded = (char) (hash ^ hash >>> 16);
        return folded == NONE ? 1 : folded;
    }
}
