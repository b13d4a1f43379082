// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/** A filter translated into conditions on {@link Fingerprint}s. */
final class Query {
    /**
     * Finds transaction markers, whose hashes are all {@link Fingerprint#NONE}. Every reader must
     * see them, because a transaction's records are delivered at its marker.
     */
    static final Query MARKERS = new Query();

    private static final int ANY = -1;

    private final int[] hashes = new int[Fingerprint.HASHES];

    /** The index of the most selective hash. */
    private final int sharpest;

    private Query() {
        Arrays.fill(hashes, Fingerprint.NONE);
        sharpest = Fingerprint.WHOLE;
    }

    private Query(List<String> levels, boolean exact, AddressFilter filter) {
        boolean open = levels.getLast().equals("#");
        int given = open ? levels.size() - 1 : levels.size();
        int best = ANY;
        for (int i = 0; i < Fingerprint.LEVELS; i++) {
            if (i + 1 < given) {
                String level = levels.get(i + 1);
                hashes[i] = level.equals("+") ? ANY : hash(level);
                best = hashes[i] == ANY ? best : i;
            } else {
                hashes[i] = open ? ANY : Fingerprint.NONE;
            }
        }
        hashes[Fingerprint.WHOLE] = exact ? hash(filter.text()) : ANY;
        sharpest = exact ? Fingerprint.WHOLE : best;
    }

    /** Returns the query for a filter, or null if it would exclude almost nothing. */
    static @Nullable Query of(AddressFilter filter) {
        List<String> levels = filter.segments();
        boolean exact = !levels.contains("+") && !levels.contains("#");
        Query query = new Query(levels, exact, filter);
        return query.sharpest == ANY ? null : query;
    }

    private static char hash(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return Fingerprint.hash(bytes, 0, bytes.length);
    }

    /**
     * Finds the first matching fingerprint at or after index {@code from}.
     *
     * @param columns the fingerprints, as one string for each hash
     * @return the index of the match, or -1 if there is none
     */
    int next(String[] columns, int from) {
        String column = columns[sharpest];
        int at = column.indexOf(hashes[sharpest], from);
        while (at >= 0 && !fits(columns, at)) {
            at = column.indexOf(hashes[sharpest], at + 1);
        }
        return at;
    }

    private boolean fits(String[] columns, int at) {
        for (int i = 0; i < hashes.length; i++) {
            if (hashes[i] != ANY && hashes[i] != columns[i].charAt(at)) {
                return false;
            }
        }
        return true;
    }
}
