// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.routing;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;

/**
 * Finds the subscriptions that match an address. The index is a trie of levels, in which {@code +}
 * matches one level and {@code #} any number of trailing levels. Leading wildcards do not match
 * addresses that start with {@code $} (MQTT 5.0, 4.7.2). Matches of recurring addresses are cached,
 * and stay valid until one of the visited nodes changes.
 *
 * <p>Not thread-safe: each event loop has its own index for the subscriptions of its sessions.
 *
 * @param <V> the subscription type, compared with {@code equals} on removal
 * @param <M> the result that the caller derives from the matching subscriptions, once per cached
 *     match
 */
public final class SubscriptionIndex<V, M> {
    private final TrieNode<V> root = new TrieNode<>(null, null);
    private final Function<List<V>, M> compose;
    private final MatchCache<V, M> cache;
    private final TrieWalk<V> walk = new TrieWalk<>();
    private MatchCache.@Nullable Entry<V, M> last;
    private long version;
    private int size;

    /**
     * Creates an empty index.
     *
     * @param compose derives a result from the matching subscriptions; the list is borrowed and may
     *     be empty
     * @param cacheEntries the maximum number of cached matches
     */
    public SubscriptionIndex(Function<List<V>, M> compose, int cacheEntries) {
        this.compose = compose;
        this.cache = new MatchCache<>(cacheEntries);
    }

    /** Returns the number of subscriptions. */
    public int size() {
        return size;
    }

    /** Adds a subscription. The filter must be valid, with levels separated by {@code /}. */
    public void add(byte[] filter, V value) {
        TrieNode<V> node = root;
        int from = 0;
        while (true) {
            int to = AddressMapping.levelEnd(filter, from, filter.length);
            if (is(filter, from, to, '#')) {
                node.below = TrieNode.with(node.below, value);
                break;
            }
            node =
                    is(filter, from, to, '+')
                            ? node.anyLevelOrNew()
                            : node.childOrNew(filter, from, to);
            if (to == filter.length) {
                node.exact = TrieNode.with(node.exact, value);
                break;
            }
            from = to + 1;
        }
        node.version++;
        version++;
        size++;
    }

    /** Removes a subscription that was added with this filter. Returns false if there is none. */
    public boolean remove(byte[] filter, V value) {
        TrieNode<V> node = root;
        int from = 0;
        boolean below = false;
        while (from <= filter.length) {
            int to = AddressMapping.levelEnd(filter, from, filter.length);
            below = is(filter, from, to, '#');
            TrieNode<V> next =
                    below
                            ? node
                            : is(filter, from, to, '+')
                                    ? node.anyLevel
                                    : node.child(filter, from, to);
            if (next == null) {
                return false;
            }
            node = next;
            from = to + 1;
        }
        return removeAt(node, below, value);
    }

    private boolean removeAt(TrieNode<V> node, boolean below, V value) {
        Object[] old = below ? node.below : node.exact;
        Object[] rest = TrieNode.without(old, value);
        if (rest.length == old.length) {
            return false;
        }
        if (below) {
            node.below = rest;
        } else {
            node.exact = rest;
        }
        node.version++;
        version++;
        size--;
        prune(node);
        return true;
    }

    private static <V> void prune(TrieNode<V> leaf) {
        TrieNode<V> node = leaf;
        TrieNode<V> parent = node.parent;
        while (parent != null && node.empty()) {
            parent.remove(node);
            node = parent;
            parent = node.parent;
        }
    }

    /** Returns the match for the first {@code length} bytes of the borrowed {@code address}. */
    public M match(byte[] address, int length) {
        MatchCache.Entry<V, M> same = last;
        if (same != null && same.is(address, length) && same.current(version)) {
            return same.match;
        }
        int hash = MatchCache.hash(address, length);
        MatchCache.Entry<V, M> entry = cache.find(address, length, hash);
        if (entry != null && entry.current(version)) {
            last = entry;
            return entry.match;
        }
        M match = compose.apply(walk.walk(root, address, length));
        if (entry != null) {
            entry.renew(match, walk, version);
        } else if (cache.admits(hash)) {
            cache.put(new MatchCache.Entry<>(address, length, hash, match, walk, version));
        }
        return match;
    }

    /**
     * Returns the cached match of an address if {@link #match} would have to rebuild it, else null.
     */
    public @Nullable M outdated(byte[] address, int length) {
        MatchCache.Entry<V, M> entry =
                last != null && last.is(address, length)
                        ? last
                        : cache.find(address, length, MatchCache.hash(address, length));
        if (entry == null) {
            return null;
        }
        last = entry;
        return entry.current(version) ? null : entry.match;
    }

    private static boolean is(byte[] filter, int from, int to, char wildcard) {
        return to - from == 1 && filter[from] == wildcard;
    }
}
