// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.routing.Murmur2;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The unused states of one shard, each serialized into a single byte array. The arrays form a hash
 * table with linear probing, so a state costs no other object. Guarded by the shard's lock.
 */
final class PackedStates {
    private static final int MIN_CAPACITY = 16;

    // The layout of an entry: the deadline, the key length, the key and the state.
    private static final int DEADLINE = 0;
    private static final int KEY_LENGTH = 8;
    private static final int KEY = 12;

    private byte[] @Nullable [] slots = new byte[MIN_CAPACITY][];

    /** The hash of each slot's key, so that probing and resizing need not touch the entries. */
    private int[] hashes = new int[MIN_CAPACITY];

    private int size;

    /** A lower bound for the deadlines of all entries. */
    private long earliestDeadlineMillis = Long.MAX_VALUE;

    int size() {
        return size;
    }

    /** Adds the state of a key that has no entry. */
    void add(String key, long deadlineMillis, ByteBuf state) {
        byte[] name = key.getBytes(UTF_8);
        byte[] entry = new byte[KEY + name.length + state.readableBytes()];
        ByteBuffer out = ByteBuffer.wrap(entry);
        out.putLong(deadlineMillis).putInt(name.length).put(name);
        state.getBytes(state.readerIndex(), out);
        size++;
        if (size > slots.length / 4 * 3) {
            resize(slots.length * 2);
        }
        insert(entry, hash(name));
        earliestDeadlineMillis = Math.min(earliestDeadlineMillis, deadlineMillis);
    }

    /** Returns the serialized state of a key, or null. */
    @Nullable ByteBuf get(String key) {
        byte[] entry = slots[find(key)];
        return entry == null ? null : state(entry);
    }

    /** Removes and returns the serialized state of a key, or returns null. */
    @Nullable ByteBuf remove(String key) {
        int slot = find(key);
        byte[] entry = slots[slot];
        if (entry == null) {
            return null;
        }
        vacate(slot);
        size--;
        if (slots.length > MIN_CAPACITY && size < slots.length / 8) {
            resize(slots.length / 2);
        }
        return state(entry);
    }

    void clear() {
        slots = new byte[MIN_CAPACITY][];
        hashes = new int[MIN_CAPACITY];
        size = 0;
    }

    /** Returns the current entries. They are immutable, so the caller may release the lock. */
    List<byte[]> entries() {
        List<byte[]> entries = new ArrayList<>(size);
        for (byte[] entry : slots) {
            if (entry != null) {
                entries.add(entry);
            }
        }
        return entries;
    }

    /**
     * Visits the entries with the earliest deadlines before the given time, at most {@code max}.
     */
    void due(long beforeMillis, int max, StateIndex.DeadlineVisitor visitor) {
        if (earliestDeadlineMillis >= beforeMillis) {
            return;
        }
        earliestDeadlineMillis = Long.MAX_VALUE;
        var due = new PriorityQueue<>(Comparator.comparingLong(PackedStates::deadline).reversed());
        for (byte[] entry : slots) {
            long deadline = entry == null ? Long.MAX_VALUE : deadline(entry);
            earliestDeadlineMillis = Math.min(earliestDeadlineMillis, deadline);
            if (deadline < beforeMillis) {
                due.add(entry);
                if (due.size() > max) {
                    due.remove();
                }
            }
        }
        due.forEach(entry -> visitor.deadline(key(entry), deadline(entry)));
    }

    static String key(byte[] entry) {
        return new String(entry, KEY, keyEnd(entry) - KEY, UTF_8);
    }

    static ByteBuf state(byte[] entry) {
        return Unpooled.wrappedBuffer(entry).readerIndex(keyEnd(entry));
    }

    private static long deadline(byte[] entry) {
        return ByteBuffer.wrap(entry).getLong(DEADLINE);
    }

    private static int keyEnd(byte[] entry) {
        return KEY + ByteBuffer.wrap(entry).getInt(KEY_LENGTH);
    }

    /**
     * Hashes a key. The low bits are dropped, because they select the shard and are equal for all
     * keys.
     */
    private static int hash(byte[] key) {
        return Murmur2.hash(key, 0, key.length)
                >>> Integer.numberOfTrailingZeros(StateRecords.SHARDS);
    }

    private int wrap(int slot) {
        return slot & (slots.length - 1);
    }

    /** Returns the slot of a key's entry, or an empty slot. */
    private int find(String key) {
        if (size == 0) {
            return 0;
        }
        byte[] name = key.getBytes(UTF_8);
        int hash = hash(name);
        for (int slot = wrap(hash); ; slot = wrap(slot + 1)) {
            byte[] entry = slots[slot];
            if (entry == null
                    || (hashes[slot] == hash
                            && Arrays.equals(entry, KEY, keyEnd(entry), name, 0, name.length))) {
                return slot;
            }
        }
    }

    private void insert(byte[] entry, int hash) {
        int slot = wrap(hash);
        while (slots[slot] != null) {
            slot = wrap(slot + 1);
        }
        slots[slot] = entry;
        hashes[slot] = hash;
    }

    /** Empties a slot, and moves back the entries that the gap would make unreachable. */
    private void vacate(int slot) {
        int gap = slot;
        for (int next = wrap(gap + 1); slots[next] != null; next = wrap(next + 1)) {
            if (wrap(next - hashes[next]) >= wrap(next - gap)) {
                slots[gap] = slots[next];
                hashes[gap] = hashes[next];
                gap = next;
            }
        }
        slots[gap] = null;
    }

    private void resize(int capacity) {
        byte[] @Nullable [] oldSlots = slots;
        int[] oldHashes = hashes;
        slots = new byte[capacity][];
        hashes = new int[capacity];
        for (int i = 0; i < oldSlots.length; i++) {
            if (oldSlots[i] != null) {
                insert(oldSlots[i], oldHashes[i]);
            }
        }
    }
}
