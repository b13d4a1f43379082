// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The subscribers on one event loop whose filters match an address. */
final class Match {
    static final Match NOBODY = new Match(List.of());

    private static final int FEW = 8;

    private final Target[] targets;
    private @Nullable Address address;
    private @Nullable IdentityHashMap<Subscriber, Target> lookup;
    private long rulesVersion;

    private Match(List<Target> targets) {
        this.targets = targets.toArray(Target[]::new);
    }

    static Match of(List<SubscriberFilter> found) {
        if (found.isEmpty()) {
            return NOBODY;
        }
        if (found.size() == 1) {
            SubscriberFilter only = found.getFirst();
            Subscription terms = only.subscription();
            List<Subscription> matching = terms == null ? List.of() : List.of(terms);
            return new Match(List.of(Target.of(only.subscriber(), matching)));
        }
        Map<Subscriber, List<Subscription>> bySubscriber = new LinkedHashMap<>();
        for (SubscriberFilter bound : found) {
            List<Subscription> matching =
                    bySubscriber.computeIfAbsent(bound.subscriber(), s -> new ArrayList<>(1));
            Subscription terms = bound.subscription();
            if (terms != null) {
                matching.add(terms);
            }
        }
        List<Target> targets = new ArrayList<>(bySubscriber.size());
        bySubscriber.forEach((subscriber, all) -> targets.add(Target.of(subscriber, all)));
        return new Match(targets);
    }

    /** Returns the targets. {@link Target#allowed} indicates which of them may read the address. */
    Target[] targets() {
        return targets;
    }

    /** Returns the target of one subscriber, or null if none of its filters match. */
    @Nullable Target targetOf(Subscriber subscriber) {
        if (targets.length > FEW) {
            return bySubscriber().get(subscriber);
        }
        for (Target target : targets) {
            if (target.subscriber().equals(subscriber)) {
                return target;
            }
        }
        return null;
    }

    private IdentityHashMap<Subscriber, Target> bySubscriber() {
        IdentityHashMap<Subscriber, Target> known = lookup;
        if (known == null) {
            known = new IdentityHashMap<>();
            for (Target target : targets) {
                known.put(target.subscriber(), target);
            }
            lookup = known;
        }
        return known;
    }

    /**
     * Shares one address object between the record and this match, and checks the access rules if
     * they have changed since the last check.
     */
    void prepare(RecordView record, Security security) {
        long version = security.version();
        Address known = address;
        if (known == null) {
            known = record.address();
            address = known;
            check(known, security, version);
        } else {
            record.knownAddress(known);
            if (rulesVersion != version) {
                check(known, security, version);
            }
        }
    }

    private void check(Address known, Security security, long version) {
        String name = known.toString();
        for (Target target : targets) {
            target.allowed =
                    !(target.subscriber() instanceof ClientSubscriber client)
                            || security.allowed(client, Operation.READ, ResourceType.TOPIC, name);
        }
        rulesVersion = version;
    }
}
