// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.session.SessionFrames.Unclaim;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A session's references to exclusive claims, on a broker node. A claim is requested from the
 * active node before its subscription is applied, and returned with its last reference. Confined to
 * the session's event loop.
 */
final class RemoteClaims {
    private static final Refusal UNANSWERED =
            new Refusal(
                    Reason.NOT_READY, "the active node has not granted the exclusive subscription");

    private static final class Claim {
        int references;

        /** Null once it is granted. */
        @Nullable Refusal refusal = UNANSWERED;
    }

    private final SessionRequests requests;
    private final Map<AddressFilter, Claim> claims = new HashMap<>();

    RemoteClaims(SessionRequests requests) {
        this.requests = requests;
    }

    private Claim reference(AddressFilter filter) {
        Claim claim = claims.computeIfAbsent(filter, _ -> new Claim());
        claim.references++;
        return claim;
    }

    /** Adds a reference to each claim that is about to be requested. */
    void reserve(List<AddressFilter> filters) {
        filters.forEach(this::reference);
    }

    void answered(List<AddressFilter> filters, List<@Nullable Refusal> refusals) {
        for (int i = 0; i < refusals.size(); i++) {
            requireNonNull(claims.get(filters.get(i))).refusal = refusals.get(i);
        }
    }

    @Nullable Refusal claim(AddressFilter filter) {
        Claim claim = claims.get(filter);
        Refusal refusal = claim == null ? UNANSWERED : claim.refusal;
        if (refusal == null) {
            retain(filter);
        }
        return refusal;
    }

    void retain(AddressFilter filter) {
        reference(filter).refusal = null;
    }

    void release(AddressFilter filter) {
        Claim claim = requireNonNull(claims.get(filter));
        if (--claim.references == 0) {
            claims.remove(filter);
            requests.send(new Unclaim(requests.session(), filter));
        }
    }

    List<AddressFilter> granted() {
        return claims.entrySet().stream()
                .filter(it -> it.getValue().refusal == null)
                .map(Map.Entry::getKey)
                .toList();
    }
}
