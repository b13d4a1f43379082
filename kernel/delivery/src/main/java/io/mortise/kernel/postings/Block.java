// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * The {@link Fingerprint}s of the records in one offset range of a log, in offset order. Each hash
 * of the fingerprint is a column. Columns are stored as strings, because the JVM searches a string
 * for a character with vector instructions, which tests many records at once.
 *
 * @param epoch the leader epoch under which the records were read
 * @param from the first offset covered
 * @param end the end offset (exclusive)
 * @param places the offsets of the records relative to {@code from}, or null if there are no gaps
 */
record Block(int epoch, long from, long end, String[] columns, char @Nullable [] places) {
    private static final int OBJECTS_BYTES = 256;

    /**
     * Returns the first offset at or after {@code offset} that may match the query, or the end
     * offset if there is none.
     */
    long next(Query query, long offset) {
        int found = query.next(columns, index((int) (offset - from)));
        return found < 0 ? end : offset(found);
    }

    private int index(int place) {
        if (places == null) {
            return place;
        }
        int found = Arrays.binarySearch(places, (char) place);
        return found < 0 ? -found - 1 : found;
    }

    private long offset(int index) {
        return from + (places == null ? index : places[index]);
    }

    int count() {
        return columns[Fingerprint.WHOLE].length();
    }

    int sizeBytes() {
        int each = 2 * (Fingerprint.HASHES + (places == null ? 0 : 1));
        return OBJECTS_BYTES + each * count();
    }

    boolean covers(long offset) {
        return offset >= from && offset < end;
    }
}
