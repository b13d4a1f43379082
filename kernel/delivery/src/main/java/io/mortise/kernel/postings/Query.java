// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/** What a filter says of the {@link Fingerprint}s that it may match. */
final class Query {
    /**
     * Finds the markers of transactions, whose hashes are all {@link Fingerprint#NONE}. Every
     * reader has to see them: a transaction's records are delivered at its marker.
     */
    static final Query MARKERS = new Query();

    private static final int ANY = -1;

    private final int[] hashes = new int[Fingerprint.HASHES];

    /** The hash that says most. */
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

    /** Null if that would leave out next to nothing. */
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
     * The first place at or behind {@code from} whose fingerprint fits.
     *
     * @param columns the fingerprints, a string for each of their hashes
     * @return -1 if there is none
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
