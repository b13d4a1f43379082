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
 * it matches. An address is looked up under each of its prefixes. Levels after a wildcard are
 * ignored, which can only cause false positives. A filter that begins with a wildcard would then
 * match every address, so those are kept as text and compared one by one.
 */
public final class SubscribedFilters {
    private static final int INDEX_BITS = 16;
    private static final int ANY_DEPTH = -1;

    /** With more filters that begin with a wildcard, every address of the tenant may match. */
    private static final int MAX_COMPARED = 256;

    private final AtomicIntegerArray counts = new AtomicIntegerArray(1 << INDEX_BITS);

    /** The exact number of the sessions' filters that begin with a wildcard, if there are any. */
    private final Map<TenantId, Integer> wildcardSubscriptions = new ConcurrentHashMap<>();

    /** The filters that begin with a wildcard, each with the number of its subscriptions. */
    private final Map<TenantId, Map<String, Integer>> leadingWildcards = new ConcurrentHashMap<>();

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
        if (text[0] == '+' || text[0] == '#') {
            leadingWildcards.compute(
                    tenant,
                    (_, known) -> {
                        Map<String, Integer> filters =
                                known == null ? new ConcurrentHashMap<>() : known;
                        filters.merge(filter.text(), change, (a, b) -> a + b == 0 ? null : a + b);
                        return filters.isEmpty() ? null : filters;
                    });
            return;
        }
        long prefix = tenant.name().hashCode();
        int at = 0;
        for (; at < text.length && text[at] != '+' && text[at] != '#'; at++) {
            prefix = mix(prefix, text[at]);
        }
        int depth = text[text.length - 1] == '#' ? ANY_DEPTH : AddressText.levels(text);
        long key = mix(at == text.length ? mix(prefix, '/') : prefix, depth);
        counts.addAndGet(index(key), change);
        counts.addAndGet(index(key << INDEX_BITS), change);
    }

    /** Returns false only if no filter of the tenant matches. */
    public boolean mayMatch(TenantId tenant, Address address) {
        int depth = AddressText.levels(address.bytes());
        long prefix = tenant.name().hashCode();
        boolean found = false;
        for (byte next : address.bytes()) {
            prefix = mix(prefix, next);
            found = found || (next == '/' && hasPrefix(prefix, depth));
        }
        return found
                || hasPrefix(mix(prefix, '/'), depth)
                || matchesLeadingWildcard(tenant, address);
    }

    private boolean matchesLeadingWildcard(TenantId tenant, Address address) {
        Map<String, Integer> filters = leadingWildcards.get(tenant);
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
