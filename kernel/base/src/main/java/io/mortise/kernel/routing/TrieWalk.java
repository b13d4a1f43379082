// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A reusable trie traversal for one address, which records the matches and the visited nodes. */
final class TrieWalk<V> {
    private static final int NO_MISS = -1;

    private final List<V> found = new ArrayList<>();
    private final List<TrieNode<V>> nodes = new ArrayList<>();

    /** The {@code +} nodes that are not visited yet, and the index of the next level for each. */
    private final List<TrieNode<V>> branches = new ArrayList<>();

    private int[] branchStarts = new int[16];
    private int[] misses = new int[16];
    private byte[] address = {};
    private int end;

    /** Returns the matches. The address is borrowed, and the list is valid until the next call. */
    List<V> walk(TrieNode<V> root, byte[] bytes, int length) {
        address = bytes;
        end = length;
        found.clear();
        nodes.clear();
        // leading wildcards match no address that starts with $ (MQTT 5.0, 4.7.2)
        descend(root, 0, length > 0 && bytes[0] == '$');
        while (!branches.isEmpty()) {
            TrieNode<V> branch = branches.removeLast();
            descend(branch, branchStarts[branches.size()], false);
        }
        return found;
    }

    /**
     * Follows the literal levels of the address from a node, and saves the {@code +} branches on
     * the way for later. There is no recursion, so the stack does not grow with the number of
     * levels.
     *
     * @param literalOnly true if the wildcards of the first node do not match
     */
    private void descend(TrieNode<V> first, int start, boolean literalOnly) {
        TrieNode<V> node = first;
        int from = start;
        boolean wildcards = !literalOnly;
        while (true) {
            int step = enter(node);
            if (wildcards) {
                collect(node.below);
            }
            if (from > end) {
                collect(node.exact);
                return;
            }
            int to = AddressMapping.levelEnd(address, from, end);
            if (wildcards && node.anyLevel != null) {
                saveBranch(node.anyLevel, to + 1);
            }
            TrieNode<V> child = node.child(address, from, to);
            if (child == null) {
                misses[step] = from;
                return;
            }
            node = child;
            from = to + 1;
            wildcards = true;
        }
    }

    private void saveBranch(TrieNode<V> node, int from) {
        int index = branches.size();
        if (index == branchStarts.length) {
            branchStarts = Arrays.copyOf(branchStarts, 2 * index);
        }
        branchStarts[index] = from;
        branches.add(node);
    }

    private int enter(TrieNode<V> node) {
        int step = nodes.size();
        nodes.add(node);
        if (step == misses.length) {
            misses = Arrays.copyOf(misses, 2 * step);
        }
        misses[step] = NO_MISS;
        return step;
    }

    @SuppressWarnings("unchecked")
    private void collect(Object[] values) {
        for (Object value : values) {
            found.add((V) value);
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    TrieNode<V>[] nodes() {
        return nodes.toArray(new TrieNode[0]);
    }

    int[] versions() {
        int[] versions = new int[nodes.size()];
        for (int i = 0; i < versions.length; i++) {
            versions[i] = nodes.get(i).version;
        }
        return versions;
    }

    /** Returns, for each visited node, the index of the level that had no child, or -1. */
    int[] misses() {
        return Arrays.copyOf(misses, nodes.size());
    }
}
