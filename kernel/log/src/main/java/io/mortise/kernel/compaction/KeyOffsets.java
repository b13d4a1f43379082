// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.compaction;

import io.netty.buffer.ByteBuf;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Maps each record key to its latest offset within a memory limit. Keys are stored as 128 bits of
 * their SHA-256 hash, so that clients cannot construct collisions. The table uses open addressing
 * and grows up to the limit. Not thread-safe.
 */
public final class KeyOffsets {
    private static final int LONGS = 3;
    private static final int SLOT_BYTES = LONGS * Long.BYTES;
    private static final int MIN_SLOTS = 1 << 10;
    private static final int DIGEST_BYTES = 32;
    private static final int LOAD_PERCENT = 75;

    private final int maxSlots;
    private final MessageDigest digest;
    private final byte[] hashed = new byte[DIGEST_BYTES];
    private final ByteBuffer hash = ByteBuffer.wrap(hashed);

    /**
     * Three longs per slot: two for the hash, then the offset plus one, or 0 if the slot is free.
     */
    private long[] table;

    private int slots = MIN_SLOTS;
    private int size;
    private long latestOffset = -1;

    /**
     * Creates an empty map.
     *
     * @param maxBytes the memory limit, which includes the old table that coexists with the new one
     *     during a resize
     */
    public KeyOffsets(long maxBytes) {
        long most = Math.max(MIN_SLOTS, Math.min(1 << 26, maxBytes * 2 / 3 / SLOT_BYTES));
        this.maxSlots = (int) Long.highestOneBit(most);
        this.table = new long[MIN_SLOTS * LONGS];
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "SHA-256 is not available, although every Java platform must provide it", e);
        }
    }

    /** Returns true if adding another key would exceed the memory limit. */
    public boolean full() {
        return slots >= maxSlots && size >= threshold(slots);
    }

    private static int threshold(int slots) {
        return (int) (slots * (long) LOAD_PERCENT / 100);
    }

    /** Returns the number of keys. */
    public int size() {
        return size;
    }

    /** Returns the last offset that was added or deliberately skipped, initially -1. */
    public long latestOffset() {
        return latestOffset;
    }

    /** Records that all offsets up to and including {@code offset} have been scanned. */
    public void markScanned(long offset) {
        latestOffset = Math.max(latestOffset, offset);
    }

    /**
     * Sets the latest offset of a key. The offset must be above all earlier offsets of that key.
     *
     * @param keyLength the length of the key, or -1 for the null key, which is a key of its own
     */
    public void put(ByteBuf bytes, int keyIndex, int keyLength, long offset) {
        if (size >= threshold(slots)) {
            grow();
        }
        hash(bytes, keyIndex, keyLength);
        int at = slot(table, hash.getLong(0), hash.getLong(Long.BYTES));
        if (table[at + 2] == 0) {
            size++;
        }
        table[at] = hash.getLong(0);
        table[at + 1] = hash.getLong(Long.BYTES);
        table[at + 2] = offset + 1;
    }

    /** Returns the latest offset of a key, or -1 if the key is unknown. */
    public long get(ByteBuf bytes, int keyIndex, int keyLength) {
        hash(bytes, keyIndex, keyLength);
        return table[slot(table, hash.getLong(0), hash.getLong(Long.BYTES)) + 2] - 1;
    }

    private void hash(ByteBuf bytes, int index, int length) {
        if (length < 0) {
            Arrays.fill(hashed, (byte) -1);
            return;
        }
        if (bytes.hasArray()) {
            digest.update(bytes.array(), bytes.arrayOffset() + index, length);
        } else {
            digest.update(bytes.nioBuffer(index, length));
        }
        try {
            digest.digest(hashed, 0, DIGEST_BYTES);
        } catch (DigestException e) {
            throw new IllegalStateException("the buffer is too small for a SHA-256 digest", e);
        }
    }

    private static int slot(long[] in, long first, long second) {
        int mask = in.length / LONGS - 1;
        int slot = (int) first & mask;
        while (in[slot * LONGS + 2] != 0
                && (in[slot * LONGS] != first || in[slot * LONGS + 1] != second)) {
            slot = (slot + 1) & mask;
        }
        return slot * LONGS;
    }

    private void grow() {
        slots *= 2;
        long[] larger = new long[slots * LONGS];
        for (int from = 0; from < table.length; from += LONGS) {
            if (table[from + 2] != 0) {
                System.arraycopy(
                        table, from, larger, slot(larger, table[from], table[from + 1]), LONGS);
            }
        }
        table = larger;
    }
}
