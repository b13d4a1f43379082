// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * One level of the subscription trie. It holds the filters that end at this level, those that end
 * here with {@code #}, and the child levels. Its version is incremented when a cached match that
 * visited it may have become invalid. Adding a literal child does not increment it: only matches
 * that missed that child are affected, and they repeat the lookup.
 */
final class TrieNode<V> {
    private static final Object[] NOTHING = {};

    final byte @Nullable [] segment;
    final int hash;
    final @Nullable TrieNode<V> parent;
    int version;

    Object[] exact = NOTHING;
    Object[] below = NOTHING;
    @Nullable TrieNode<V> anyLevel;
    private @Nullable TrieNode<V> @Nullable [] table;
    private int children;

    TrieNode(byte @Nullable [] segment, @Nullable TrieNode<V> parent) {
        this.segment = segment;
        this.parent = parent;
        this.hash = segment == null ? 0 : hash(segment, 0, segment.length);
    }

    static int hash(byte[] bytes, int from, int to) {
        int h = 0;
        for (int i = from; i < to; i++) {
            h = 31 * h + bytes[i];
        }
        return h ^ h >>> 15;
    }

    boolean empty() {
        return exact.length == 0 && below.length == 0 && anyLevel == null && children == 0;
    }

    @Nullable TrieNode<V> child(byte[] bytes, int from, int to) {
        @Nullable TrieNode<V>[] slots = table;
        if (slots == null) {
            return null;
        }
        int wanted = hash(bytes, from, to);
        int mask = slots.length - 1;
        for (int i = wanted & mask; ; i = i + 1 & mask) {
            TrieNode<V> node = slots[i];
            if (node == null || node.hash == wanted && node.named(bytes, from, to)) {
                return node;
            }
        }
    }

    private boolean named(byte[] bytes, int from, int to) {
        return segment != null && Arrays.equals(segment, 0, segment.length, bytes, from, to);
    }

    TrieNode<V> childOrNew(byte[] bytes, int from, int to) {
        TrieNode<V> found = child(bytes, from, to);
        if (found != null) {
            return found;
        }
        TrieNode<V> added = new TrieNode<>(Arrays.copyOfRange(bytes, from, to), this);
        grow();
        place(added);
        children++;
        return added;
    }

    TrieNode<V> anyLevelOrNew() {
        TrieNode<V> found = anyLevel;
        if (found == null) {
            found = new TrieNode<>(null, this);
            anyLevel = found;
            version++;
        }
        return found;
    }

    void remove(TrieNode<V> child) {
        child.version++;
        if (child == anyLevel) {
            anyLevel = null;
            return;
        }
        @Nullable TrieNode<V>[] slots = table;
        if (slots == null) {
            return;
        }
        children--;
        if (children == 0) {
            table = null;
        } else {
            remove(slots, child);
        }
    }

    /** Removes a child from the linear-probing table and shifts displaced entries into the gap. */
    private static <V> void remove(@Nullable TrieNode<V>[] slots, TrieNode<V> child) {
        int mask = slots.length - 1;
        int gap = child.hash & mask;
        while (slots[gap] != child) {
            gap = gap + 1 & mask;
        }
        int at = gap + 1 & mask;
        for (TrieNode<V> next = slots[at]; next != null; next = slots[at]) {
            if ((at - next.hash & mask) >= (at - gap & mask)) {
                slots[gap] = next;
                gap = at;
            }
            at = at + 1 & mask;
        }
        slots[gap] = null;
    }

    private void grow() {
        @Nullable TrieNode<V>[] old = table;
        if (old == null) {
            table = newTable(4);
        } else if (2 * (children + 1) > old.length) {
            table = newTable(2 * old.length);
            for (TrieNode<V> node : old) {
                if (node != null) {
                    place(node);
                }
            }
        }
    }

    private void place(TrieNode<V> node) {
        @Nullable TrieNode<V>[] slots = table;
        if (slots == null) {
            return;
        }
        int mask = slots.length - 1;
        int i = node.hash & mask;
        while (slots[i] != null) {
            i = i + 1 & mask;
        }
        slots[i] = node;
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <V> @Nullable TrieNode<V>[] newTable(int size) {
        return new TrieNode[size];
    }

    static Object[] with(Object[] values, Object added) {
        Object[] longer = Arrays.copyOf(values, values.length + 1);
        longer[values.length] = added;
        return longer;
    }

    /** Returns a copy without the first value equal to {@code removed}, or else the same array. */
    static Object[] without(Object[] values, Object removed) {
        for (int i = 0; i < values.length; i++) {
            if (values[i].equals(removed)) {
                Object[] shorter = new Object[values.length - 1];
                System.arraycopy(values, 0, shorter, 0, i);
                System.arraycopy(values, i + 1, shorter, i, shorter.length - i);
                return shorter;
            }
        }
        return values;
    }
}
