// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets the shared subscriptions with one name deliver a message once, even if several of their
 * filters match it. This is how NATS treats a queue group. Thread-safe.
 *
 * <p>Each filter has its own queue. The first queue that offers a message to a member claims it,
 * and the others drop it. A message is dropped only for a claim, so a forgotten claim can repeat a
 * message but not lose it.
 */
final class OverlappingGroups {
    /** The number of claims above which the oldest is forgotten. */
    private static final int MAX_CLAIMS = 250_000;

    private record Name(TenantId tenant, String group) {}

    private record Place(Group group, PartitionKey partition, long offset) {}

    private static final class Claim {
        private final AddressFilter owner;

        /** The number of other queues that have yet to drop the message. */
        private int others;

        Claim(AddressFilter owner, int others) {
            this.owner = owner;
            this.others = others;
        }
    }

    private final Map<Name, Group> groups = new ConcurrentHashMap<>();

    /** Guarded by this object, as are the changes of each group. */
    private final SequencedMap<Place, Claim> claims = new LinkedHashMap<>();

    /** Adds a shared filter before its queue gets messages, and returns its group. */
    synchronized Group add(TenantId tenant, AddressFilter filter) {
        Group group = groups.computeIfAbsent(name(tenant, filter), _ -> new Group());
        String within = filter.within().text();
        (within.contains("+") || within.contains("#") ? group.wildcards : group.literals)
                .add(within);
        return group;
    }

    /** Removes a shared filter whose queue is being deleted. */
    synchronized void remove(TenantId tenant, AddressFilter filter) {
        groups.computeIfPresent(
                name(tenant, filter),
                (_, group) -> {
                    group.literals.remove(filter.within().text());
                    group.wildcards.remove(filter.within().text());
                    return group.literals.isEmpty() && group.wildcards.isEmpty() ? null : group;
                });
    }

    private static Name name(TenantId tenant, AddressFilter filter) {
        return new Name(tenant, filter.text().split("/", 3)[1]);
    }

    private synchronized boolean claim(Place place, AddressFilter filter, int others) {
        Claim known = claims.get(place);
        if (known == null) {
            if (others > 0) {
                claims.put(place, new Claim(filter, others));
                place.group().claimCount.incrementAndGet();
                if (claims.size() > MAX_CLAIMS) {
                    forget(claims.sequencedKeySet().getFirst());
                }
            }
            return true;
        } else if (known.owner.equals(filter)) {
            return true;
        }
        if (--known.others == 0) {
            forget(place);
        }
        return false;
    }

    private void forget(Place place) {
        claims.remove(place);
        place.group().claimCount.decrementAndGet();
    }

    /** The filters with one name. */
    final class Group {
        private final Set<String> literals = ConcurrentHashMap.newKeySet();
        private final Set<String> wildcards = ConcurrentHashMap.newKeySet();
        private final AtomicInteger claimCount = new AtomicInteger();

        /** Returns false if no message of this group needs a {@link #claim} now. Takes no lock. */
        boolean mayOverlap() {
            return claimCount.get() > 0
                    || (!wildcards.isEmpty() && wildcards.size() + literals.size() > 1);
        }

        /** Returns true if the queue of a filter may deliver a message, and false to drop it. */
        boolean claim(AddressFilter filter, Address address, PartitionKey partition, long offset) {
            String text = address.toString();
            int matches = literals.contains(text) ? 1 : 0;
            for (String wildcard : wildcards) {
                matches += FilterText.matches(wildcard, text) ? 1 : 0;
            }
            return (matches <= 1 && claimCount.get() == 0)
                    || OverlappingGroups.this.claim(
                            new Place(this, partition, offset), filter, matches - 1);
        }
    }
}
