// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.postings;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/** Builds a new {@link Block} or extends an existing one. Not thread-safe. */
final class BlockBuilder implements AddressScan.Visitor {
    private static final int FEW = 1024;

    private final long from;
    private final char[][] columns = new char[Fingerprint.HASHES][];
    private final char[] hashes = new char[Fingerprint.HASHES];

    /** The relative offsets of the records, or null while there are no gaps. */
    private char @Nullable [] places;

    private int count;

    BlockBuilder(long from) {
        this.from = from;
        for (int i = 0; i < columns.length; i++) {
            columns[i] = new char[FEW];
        }
    }

    BlockBuilder(Block begun) {
        from = begun.from();
        count = begun.count();
        int room = Math.max(FEW, 2 * count);
        for (int i = 0; i < columns.length; i++) {
            columns[i] = new char[room];
            begun.columns()[i].getChars(0, count, columns[i], 0);
        }
        char[] known = begun.places();
        places = known == null ? null : Arrays.copyOf(known, room);
    }

    @Override
    public void add(long offset, byte[] address, int length) {
        Fingerprint.of(address, length, hashes);
        add(offset);
    }

    /** Appends a transaction marker; see {@link Query#MARKERS}. */
    @Override
    public void addMarker(long offset) {
        Arrays.fill(hashes, Fingerprint.NONE);
        add(offset);
    }

    private void add(long offset) {
        int place = (int) (offset - from);
        if (count == columns[0].length) {
            grow();
        }
        if (places == null && place != count) {
            places = inSequence(columns[0].length);
        }
        if (places != null) {
            places[count] = (char) place;
        }
        for (int i = 0; i < columns.length; i++) {
            columns[i][count] = hashes[i];
        }
        count++;
    }

    private void grow() {
        int room = 2 * count;
        for (int i = 0; i < columns.length; i++) {
            columns[i] = Arrays.copyOf(columns[i], room);
        }
        places = places == null ? null : Arrays.copyOf(places, room);
    }

    private static char[] inSequence(int size) {
        char[] made = new char[size];
        for (int i = 0; i < size; i++) {
            made[i] = (char) i;
        }
        return made;
    }

    int count() {
        return count;
    }

    /** Returns a block of all added records that covers the offsets up to {@code end}. */
    Block block(int epoch, long end) {
        String[] made = new String[columns.length];
        for (int i = 0; i < made.length; i++) {
            made[i] = new String(columns[i], 0, count);
        }
        return new Block(
                epoch, from, end, made, places == null ? null : Arrays.copyOf(places, count));
    }
}
