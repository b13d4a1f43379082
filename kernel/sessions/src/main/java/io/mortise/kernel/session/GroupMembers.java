// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Counts the persistent sessions, connected or not, in each shared subscription group, and keeps
 * their exclusive claims. Updated from the session log. Thread-safe.
 */
final class GroupMembers {
    private final Map<String, Integer> counts = new ConcurrentHashMap<>();
    private final ExclusiveClaims claims = new ExclusiveClaims();
    private volatile Consumer<String> onEmpty = group -> {};

    ExclusiveClaims claims() {
        return claims;
    }

    /**
     * Sets the callback for groups that become empty.
     *
     * @param hook called, under a lock, with a group that no longer has a persistent session
     */
    void onEmpty(Consumer<String> hook) {
        onEmpty = hook;
    }

    /** Returns the key of a filter's group, which is unique across tenants. */
    static String group(String tenant, AddressFilter filter) {
        return tenant + "/" + filter.text();
    }

    private static String groupOf(String session, AddressFilter filter) {
        return group(session.substring(0, session.indexOf('/')), filter);
    }

    boolean any(String group) {
        return counts.containsKey(group);
    }

    /** Called when a session adds a subscription. */
    void joined(String session, Subscription subscription) {
        if (subscription.exclusive()) {
            claims.retain(session, subscription.filter());
        }
        if (subscription.filter().shared()) {
            counts.merge(groupOf(session, subscription.filter()), 1, Integer::sum);
        }
    }

    /** Called when a session removes a subscription. */
    void left(String session, Subscription subscription) {
        if (subscription.exclusive()) {
            claims.release(session, subscription.filter());
        }
        if (subscription.filter().shared()) {
            String group = groupOf(session, subscription.filter());
            Integer left = counts.computeIfPresent(group, (g, n) -> n == 1 ? null : n - 1);
            if (left == null) {
                onEmpty.accept(group);
            }
        }
    }

    /** Called when a session's state is replaced as a whole. */
    void replaced(String session, @Nullable StoredSession before, @Nullable StoredSession after) {
        if (after != null) {
            after.subscriptions.values().forEach(each -> joined(session, each));
        }
        if (before != null) {
            before.subscriptions.values().forEach(each -> left(session, each));
        }
    }
}
