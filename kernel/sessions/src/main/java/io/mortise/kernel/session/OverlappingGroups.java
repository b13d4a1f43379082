// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets the shared subscriptions with one name deliver a message once, even if several of their
 * filters match it. This is how NATS treats a queue group. Thread-safe.
 *
 * <p>Each filter has its own queue. The first queue that offers a message to a member claims it.
 * When the member has delivered it, the other queues drop it. If the member returns it, as one on a
 * broker node may, the claim is withdrawn and the queues compete again. Claims are in memory;
 * {@link OverlapRecovery} covers a restart.
 */
final class OverlappingGroups {
    /** The number of claims above which the oldest is merged into a range of offsets. */
    private static final int MAX_CLAIMS = 250_000;

    /** The result of offering a message to a member. */
    enum Outcome {
        ACCEPTED,
        DECLINED,
        /** The queue of another filter has delivered the message. */
        DUPLICATE,
        /** The message is in transit to a member of another filter. */
        UNDECIDED
    }

    /** A member to which one message is offered. Its methods must not block. */
    interface Candidate {
        /**
         * Returns true if the member accepts the message.
         *
         * @param claim must be settled when the member has delivered, returned or declined the
         *     message. Null if no other filter matches it
         */
        boolean accept(@Nullable Claim claim);

        /** Called on any thread when the claim that made the offer undecided is settled. */
        void decided(Claim claim);
    }

    private record Name(TenantId tenant, String group) {}

    private record Place(Group group, PartitionKey partition, long offset) {}

    private record Range(long first, long last) {
        Range span(Range other) {
            return new Range(Math.min(first, other.first), Math.max(last, other.last));
        }
    }

    private final int maxClaims;
    private final Map<Name, Group> groups = new ConcurrentHashMap<>();

    /** Guarded by this object, as are the state of each claim and the changes of each group. */
    private final SequencedMap<Place, Claim> claims = new LinkedHashMap<>();

    OverlappingGroups() {
        this(MAX_CLAIMS);
    }

    OverlappingGroups(int maxClaims) {
        this.maxClaims = maxClaims;
    }

    /** Adds a shared filter before its queue gets messages, and returns its group. */
    synchronized Group add(TenantId tenant, AddressFilter filter) {
        Group group = groups.computeIfAbsent(name(tenant, filter), _ -> new Group());
        String within = filter.within().text();
        (hasWildcard(within) ? group.wildcards : group.literals).add(within);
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

    /** Returns true if a filter's queue has delivered messages that others may still have. */
    synchronized boolean hasClaims(TenantId tenant, AddressFilter filter) {
        Group group = groups.get(name(tenant, filter));
        return group != null && group.claimCounts.containsKey(filter);
    }

    static String groupName(AddressFilter filter) {
        return filter.text().split("/", 3)[1];
    }

    static boolean hasWildcard(String filter) {
        return filter.contains("+") || filter.contains("#");
    }

    private static Name name(TenantId tenant, AddressFilter filter) {
        return new Name(tenant, groupName(filter));
    }

    /** Returns the outcome of an offer that another queue has preceded, or null if none has. */
    private synchronized @Nullable Outcome preceded(
            Place place, AddressFilter filter, String address, Candidate member) {
        Claim known = claims.get(place);
        if (known == null) {
            return place.group().isInRangeOfOther(place, filter, address)
                    ? Outcome.DUPLICATE
                    : null;
        } else if (known.delivered) {
            known.dropped();
            return Outcome.DUPLICATE;
        }
        known.waiting.add(member);
        return Outcome.UNDECIDED;
    }

    private synchronized Claim claim(Place place, AddressFilter filter, int others) {
        var claim = new Claim(place, filter, others);
        claims.put(place, claim);
        place.group().claimCounts.merge(filter, 1, Integer::sum);
        if (claims.size() > maxClaims) {
            Claim oldest = claims.sequencedValues().getFirst();
            oldest.forget();
            oldest.place.group().addToRange(oldest);
        }
        return claim;
    }

    /** The right of one filter's queue to deliver a message. */
    final class Claim {
        private final Place place;
        private final AddressFilter owner;
        private final List<Candidate> waiting = new ArrayList<>(0);

        /** The number of other queues that have yet to drop the message. */
        private int others;

        private volatile boolean delivered;

        private Claim(Place place, AddressFilter owner, int others) {
            this.place = place;
            this.owner = owner;
            this.others = others;
        }

        boolean isDelivered() {
            return delivered;
        }

        /**
         * Confirms the claim if the member has delivered the message, and otherwise withdraws it.
         */
        void settle(boolean wasDelivered) {
            List<Candidate> notified;
            synchronized (OverlappingGroups.this) {
                delivered = wasDelivered;
                if (!wasDelivered) {
                    forget();
                }
                notified = List.copyOf(waiting);
                waiting.clear();
            }
            notified.forEach(it -> it.decided(this));
        }

        /** Called when another queue has dropped the delivered message. */
        void dropped() {
            synchronized (OverlappingGroups.this) {
                if (--others == 0) {
                    forget();
                }
            }
        }

        private void forget() {
            if (claims.remove(place, this)) {
                place.group()
                        .claimCounts
                        .computeIfPresent(owner, (_, it) -> it == 1 ? null : it - 1);
            }
        }
    }

    /** The filters with one name. */
    final class Group {
        private final Set<String> literals = ConcurrentHashMap.newKeySet();
        private final Set<String> wildcards = ConcurrentHashMap.newKeySet();
        private final Map<AddressFilter, Integer> claimCounts = new ConcurrentHashMap<>();

        /**
         * The offsets that span the evicted claims of each filter. A queue delivers a partition in
         * order, so it has dealt with all its messages in that range.
         */
        private final Map<PartitionKey, Map<AddressFilter, Range>> ranges =
                new ConcurrentHashMap<>();

        /** Returns false if no message of this group needs an {@link #offer} now. Takes no lock. */
        boolean mayOverlap() {
            return hasHistory() || (!wildcards.isEmpty() && wildcards.size() + literals.size() > 1);
        }

        private boolean hasHistory() {
            return !claimCounts.isEmpty() || !ranges.isEmpty();
        }

        /**
         * Offers a message to a member, unless the queue of another filter has claimed it. The lock
         * of the group keeps other queues from deciding while the member does.
         */
        Outcome offer(
                AddressFilter filter,
                Address address,
                PartitionKey partition,
                long offset,
                Candidate member) {
            String text = address.toString();
            int matches = literals.contains(text) ? 1 : 0;
            for (String wildcard : wildcards) {
                matches += FilterText.matches(wildcard, text) ? 1 : 0;
            }
            if (matches <= 1 && !hasHistory()) {
                return member.accept(null) ? Outcome.ACCEPTED : Outcome.DECLINED;
            }
            var place = new Place(this, partition, offset);
            synchronized (this) {
                Outcome preceded = preceded(place, filter, text, member);
                if (preceded != null) {
                    return preceded;
                }
                Claim claim = matches > 1 ? claim(place, filter, matches - 1) : null;
                return member.accept(claim) ? Outcome.ACCEPTED : Outcome.DECLINED;
            }
        }

        private void addToRange(Claim claim) {
            long offset = claim.place.offset();
            ranges.computeIfAbsent(claim.place.partition(), _ -> new HashMap<>())
                    .merge(claim.owner, new Range(offset, offset), Range::span);
        }

        private boolean isInRangeOfOther(Place place, AddressFilter filter, String address) {
            for (var each : ranges.getOrDefault(place.partition(), Map.of()).entrySet()) {
                if (place.offset() >= each.getValue().first()
                        && place.offset() <= each.getValue().last()
                        && !each.getKey().equals(filter)
                        && FilterText.matches(each.getKey().within().text(), address)) {
                    return true;
                }
            }
            return false;
        }
    }
}
