// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * A bounded cache of subscription matches by address. An address is admitted the second time it is
 * seen, so a stream of unique addresses neither fills the cache nor uses memory. A new entry evicts
 * an old one if all slots for its hash are in use.
 */
final class MatchCache<V, M> {
    private static final int WAYS = 4;

    /** The match for one address, and the visited trie nodes whose change invalidates it. */
    static final class Entry<V, M> {
        final byte[] address;
        final int hash;
        M match;
        private TrieNode<V>[] nodes;
        private int[] versions;
        private int[] misses;
        private long checkedAt;

        Entry(byte[] address, int length, int hash, M match, TrieWalk<V> walk, long now) {
            this.address = Arrays.copyOf(address, length);
            this.hash = hash;
            this.match = match;
            this.nodes = walk.nodes();
            this.versions = walk.versions();
            this.misses = walk.misses();
            this.checkedAt = now;
        }

        boolean is(byte[] other, int length) {
            return Arrays.equals(address, 0, address.length, other, 0, length);
        }

        /** Returns true if the match is still valid at index version {@code now}. */
        boolean current(long now) {
            if (checkedAt == now) {
                return true;
            }
            for (int i = 0; i < nodes.length; i++) {
                if (nodes[i].version != versions[i] || appeared(nodes[i], misses[i])) {
                    return false;
                }
            }
            checkedAt = now;
            return true;
        }

        private boolean appeared(TrieNode<V> node, int missedFrom) {
            if (missedFrom < 0) {
                return false;
            }
            int to = AddressMapping.levelEnd(address, missedFrom, address.length);
            return node.child(address, missedFrom, to) != null;
        }

        void renew(M newMatch, TrieWalk<V> walk, long now) {
            match = newMatch;
            nodes = walk.nodes();
            versions = walk.versions();
            misses = walk.misses();
            checkedAt = now;
        }
    }

    private final @Nullable Entry<V, M>[] slots;
    private final int[] seen;
    private int turn;

    MatchCache(int entries) {
        int size = Math.max(WAYS, Integer.highestOneBit(Math.max(1, entries)));
        this.slots = newSlots(size);
        this.seen = new int[size];
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <V, M> @Nullable Entry<V, M>[] newSlots(int size) {
        return new Entry[size];
    }

    static int hash(byte[] address, int length) {
        return Murmur2.hash(address, 0, length) | 1; // 0 marks an unused slot in 'seen'.
    }

    @Nullable Entry<V, M> find(byte[] address, int length, int hash) {
        int set = set(hash);
        for (int i = set; i < set + WAYS; i++) {
            Entry<V, M> entry = slots[i];
            if (entry != null && entry.hash == hash && entry.is(address, length)) {
                return entry;
            }
        }
        return null;
    }

    /** Returns true if the hash was seen before, and otherwise records it. */
    boolean admits(int hash) {
        int slot = (hash >>> 1) & seen.length - 1;
        if (seen[slot] == hash) {
            return true;
        }
        seen[slot] = hash;
        return false;
    }

    void put(Entry<V, M> entry) {
        int set = set(entry.hash);
        for (int i = set; i < set + WAYS; i++) {
            if (slots[i] == null) {
                slots[i] = entry;
                return;
            }
        }
        slots[set + (turn++ & WAYS - 1)] = entry;
    }

    private int set(int hash) {
        return (hash >>> 8) * WAYS & slots.length - 1;
    }
}
