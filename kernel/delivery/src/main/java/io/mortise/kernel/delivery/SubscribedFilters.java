// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.routing.AddressText;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Tells whether any filter on this node may match an address. It is a counting Bloom filter, so a
 * look-up takes no lock. Thread-safe.
 *
 * <p>A filter is counted under its levels before the first wildcard, and the number of levels that
 * it matches. An address is looked up under each of its prefixes. That cannot express a level after
 * a wildcard, as in {@code users/+/get}, so such filters are kept as text under the same prefix,
 * and compared one by one. So are the filters that begin with a wildcard.
 */
public final class SubscribedFilters {
    private static final int INDEX_BITS = 16;
    private static final int ANY_DEPTH = -1;

    /** With more compared filters under one prefix, every address below it may match. */
    private static final int MAX_COMPARED = 256;

    private final AtomicIntegerArray counts = new AtomicIntegerArray(1 << INDEX_BITS);

    /** The exact number of the sessions' filters that begin with a wildcard, if there are any. */
    private final Map<TenantId, Integer> wildcardSubscriptions = new ConcurrentHashMap<>();

    /** The compared filters by the hash of their prefix, each with its number of subscriptions. */
    private final Map<Long, Map<String, Integer>> compared = new ConcurrentHashMap<>();

    public void add(TenantId tenant, AddressFilter filter) {
        count(tenant, filter, 1);
    }

    /** Removes a filter that was added. */
    public void remove(TenantId tenant, AddressFilter filter) {
        count(tenant, filter, -1);
    }

    /** Counts a filter of a session that begins with a wildcard, or with -1 its removal. */
    public void countWildcardSubscriptions(TenantId tenant, int change) {
        wildcardSubscriptions.merge(tenant, change, (a, b) -> a + b == 0 ? null : a + b);
    }

    /** Returns true if a session that is online on this node may be reading any topic. */
    public boolean hasWildcardSubscription(TenantId tenant) {
        return wildcardSubscriptions.containsKey(tenant);
    }

    private void count(TenantId tenant, AddressFilter filter, int change) {
        byte[] text = filter.text().getBytes(UTF_8);
        long prefix = tenant.name().hashCode();
        int at = 0;
        for (; at < text.length && text[at] != '+' && text[at] != '#'; at++) {
            prefix = mix(prefix, text[at]);
        }
        if (at == 0 || hasLiteralLevel(text, at)) {
            countCompared(prefix, filter.text(), change);
            return;
        }
        int depth = text[text.length - 1] == '#' ? ANY_DEPTH : AddressText.levels(text);
        long key = mix(at == text.length ? mix(prefix, '/') : prefix, depth);
        counts.addAndGet(index(key), change);
        counts.addAndGet(index(key << INDEX_BITS), change);
    }

    /** Returns true if a level after the wildcard at {@code from} is no wildcard, or is empty. */
    private static boolean hasLiteralLevel(byte[] filter, int from) {
        for (int at = from + 1; at < filter.length; at += 2) {
            if (at + 1 == filter.length || (filter[at + 1] != '+' && filter[at + 1] != '#')) {
                return true;
            }
        }
        return false;
    }

    private void countCompared(long prefix, String filter, int change) {
        compared.compute(
                prefix,
                (_, known) -> {
                    Map<String, Integer> filters =
                            known == null ? new ConcurrentHashMap<>(1) : known;
                    filters.merge(filter, change, (a, b) -> a + b == 0 ? null : a + b);
                    return filters.isEmpty() ? null : filters;
                });
    }

    /** Returns false only if no filter of the tenant matches. */
    public boolean mayMatch(TenantId tenant, Address address) {
        int depth = AddressText.levels(address.bytes());
        long root = tenant.name().hashCode();
        long prefix = root;
        for (byte next : address.bytes()) {
            prefix = mix(prefix, next);
            if (next == '/' && (hasPrefix(prefix, depth) || matchesCompared(prefix, address))) {
                return true;
            }
        }
        return hasPrefix(mix(prefix, '/'), depth) || matchesCompared(root, address);
    }

    private boolean matchesCompared(long prefix, Address address) {
        Map<String, Integer> filters = compared.get(prefix);
        if (filters == null) {
            return false;
        }
        String text = address.toString();
        return filters.size() > MAX_COMPARED
                || filters.keySet().stream().anyMatch(it -> FilterText.matches(it, text));
    }

    private boolean hasPrefix(long prefix, int depth) {
        return contains(mix(prefix, depth)) || contains(mix(prefix, ANY_DEPTH));
    }

    private boolean contains(long key) {
        return counts.get(index(key)) > 0 && counts.get(index(key << INDEX_BITS)) > 0;
    }

    private static long mix(long hash, int value) {
        return (Long.rotateLeft(hash, 23) ^ value) * 0x9E3779B97F4A7C15L;
    }

    private static int index(long key) {
        return (int) (key >>> (Long.SIZE - INDEX_BITS));
    }
}
