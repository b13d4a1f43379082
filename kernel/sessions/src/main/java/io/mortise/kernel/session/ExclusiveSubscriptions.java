// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One connection's references to {@link ExclusiveClaims}. A reference is given up only when the
 * change that ends it is durable, so that a crash cannot restore a claim that another session has
 * taken. Confined to the session's event loop.
 */
final class ExclusiveSubscriptions {
    private final SessionBackend backend;
    private Set<AddressFilter> current = Collections.emptySet();

    /** Takes over the claims of a stored session. */
    ExclusiveSubscriptions(SessionBackend backend, List<Subscription> restored) {
        this.backend = backend;
        for (Subscription subscription : restored) {
            if (subscription.exclusive()) {
                add(subscription.filter());
                backend.retainClaim(subscription.filter());
            }
        }
    }

    /** Claims a filter. Returns null if the session has the claim now, otherwise the refusal. */
    @Nullable Refusal claim(AddressFilter filter) {
        if (current.contains(filter)) {
            return null;
        }
        Refusal refusal = backend.claim(filter);
        if (refusal == null) {
            add(filter);
        }
        return refusal;
    }

    private void add(AddressFilter filter) {
        current = current.isEmpty() ? new HashSet<>() : current;
        current.add(filter);
    }

    /**
     * Ends the claim on a filter, if there is one.
     *
     * @return a confirmation for the journal, which releases the claim and then calls {@code then}
     */
    Journal.Confirmation end(AddressFilter filter, Journal.Confirmation then) {
        if (!current.remove(filter)) {
            return then;
        }
        return refusal -> {
            backend.releaseClaim(filter);
            then.completed(refusal);
        };
    }

    /** Gives up all references when the connection has ended. A stored session keeps its own. */
    void close() {
        current.forEach(backend::releaseClaim);
        current.clear();
    }
}
