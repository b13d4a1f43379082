// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.broker.AddressFilter;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The filters that sessions have claimed with exclusive subscriptions. Thread-safe.
 *
 * <p>A claim is not stored by itself. It exists while a connection or a stored session refers to
 * it, so replaying the session log restores it, and deleting the session ends it. Lock order: a
 * shard's lock, then this object.
 */
final class ExclusiveClaims {
    /**
     * The sessions that refer to each tenant's filter, once for each reference. Two different
     * sessions are possible only if a crash undid the deletion of the first.
     */
    private final Map<String, List<String>> holders = new HashMap<>();

    private static String claimKey(String session, AddressFilter filter) {
        return session.substring(0, session.indexOf('/') + 1) + filter.text();
    }

    /** Adds a reference to a claim, unless only other sessions have it. */
    synchronized boolean tryRetain(String session, AddressFilter filter) {
        List<String> sessions = holders.get(claimKey(session, filter));
        boolean allowed = sessions == null || sessions.contains(session);
        if (allowed) {
            retain(session, filter);
        }
        return allowed;
    }

    /** Adds a reference to a claim that was granted earlier. */
    synchronized void retain(String session, AddressFilter filter) {
        holders.computeIfAbsent(claimKey(session, filter), _ -> new ArrayList<>(2)).add(session);
    }

    synchronized void release(String session, AddressFilter filter) {
        holders.computeIfPresent(
                claimKey(session, filter),
                (_, sessions) -> {
                    sessions.remove(session);
                    return sessions.isEmpty() ? null : sessions;
                });
    }

    /** Returns the keys of the sessions that have claimed a filter which passes a test. */
    synchronized Set<String> holders(Predicate<String> filter) {
        Set<String> found = new HashSet<>();
        holders.forEach(
                (claim, sessions) -> {
                    if (filter.test(claim.substring(claim.indexOf('/') + 1))) {
                        found.addAll(sessions);
                    }
                });
        return found;
    }
}
