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
import java.util.function.BooleanSupplier;

/**
 * Lets the shared subscriptions with one name deliver a message once, even if several of their
 * filters match it. This is how NATS treats a queue group. Thread-safe.
 *
 * <p>Each filter has its own queue. The first queue whose member accepts a message claims it, and
 * the others drop it. A message is dropped only for a claim, so a forgotten claim can repeat a
 * message but not lose it.
 */
final class OverlappingGroups {
    /** The number of claims above which the oldest is forgotten. */
    private static final int MAX_CLAIMS = 250_000;

    /** The result of offering a message to a member. */
    enum Outcome {
        DELIVERED,
        DECLINED,
        /** The queue of another filter has delivered the message. */
        DUPLICATE
    }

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

    /**
     * Returns true if the queue of another filter has delivered the message, and counts the drop.
     */
    private synchronized boolean dropIfClaimed(Place place, AddressFilter filter) {
        Claim known = claims.get(place);
        if (known == null || known.owner.equals(filter)) {
            return false;
        }
        if (--known.others == 0) {
            forget(place);
        }
        return true;
    }

    private synchronized void claim(Place place, AddressFilter filter, int others) {
        if (others > 0 && claims.putIfAbsent(place, new Claim(filter, others)) == null) {
            place.group().claimCount.incrementAndGet();
            if (claims.size() > MAX_CLAIMS) {
                forget(claims.sequencedKeySet().getFirst());
            }
        }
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

        /** Returns false if no message of this group needs an {@link #offer} now. Takes no lock. */
        boolean mayOverlap() {
            return claimCount.get() > 0
                    || (!wildcards.isEmpty() && wildcards.size() + literals.size() > 1);
        }

        /**
         * Offers a message to a member, unless the queue of another filter has delivered it. The
         * lock of the group keeps other queues from deciding while the member does.
         *
         * @param member returns true if it accepts the message. It must not block
         */
        Outcome offer(
                AddressFilter filter,
                Address address,
                PartitionKey partition,
                long offset,
                BooleanSupplier member) {
            String text = address.toString();
            int matches = literals.contains(text) ? 1 : 0;
            for (String wildcard : wildcards) {
                matches += FilterText.matches(wildcard, text) ? 1 : 0;
            }
            if (matches <= 1 && claimCount.get() == 0) {
                return member.getAsBoolean() ? Outcome.DELIVERED : Outcome.DECLINED;
            }
            var place = new Place(this, partition, offset);
            synchronized (this) {
                if (dropIfClaimed(place, filter)) {
                    return Outcome.DUPLICATE;
                } else if (!member.getAsBoolean()) {
                    return Outcome.DECLINED;
                }
                claim(place, filter, matches - 1);
                return Outcome.DELIVERED;
            }
        }
    }
}
