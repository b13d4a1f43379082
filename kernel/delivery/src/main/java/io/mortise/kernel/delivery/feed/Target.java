// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A recipient of a message, with the combined options of its matching subscriptions. The message is
 * delivered either once, at the highest granted QoS and with all subscription identifiers, or once
 * for each of the target's {@linkplain #parts parts} (MQTT 5.0, 3.3.4).
 */
public final class Target {
    private static final int[] NONE = {};

    /** Limits the packets that one message causes for one session. */
    private static final int MAX_PARTS = 32;

    private final Subscriber subscriber;
    private final List<Subscription> matching;
    private final int maximumQos;
    private final boolean retainAsPublished;
    private final int[] identifiers;
    private final boolean local;
    private final @Nullable Target forOwn;
    private final boolean divisible;
    private @Nullable List<Target> parts;
    boolean allowed;

    private Target(Subscriber subscriber, List<Subscription> matching, @Nullable Target forOwn) {
        this.subscriber = subscriber;
        this.matching = matching;
        this.forOwn = forOwn;
        int qos = 0;
        boolean keepRetain = false;
        boolean everyLocal = true;
        boolean differ = false;
        List<Integer> found = new ArrayList<>(0);
        for (Subscription subscription : matching) {
            qos = Math.max(qos, subscription.maximumQos());
            keepRetain |= subscription.retainAsPublished();
            everyLocal &= !subscription.noLocal();
            differ |= subscription.identifier() != matching.getFirst().identifier();
            if (subscription.identifier() > 0) {
                found.add(subscription.identifier());
            }
        }
        this.maximumQos = qos;
        this.retainAsPublished = keepRetain;
        this.local = everyLocal;
        this.divisible = differ;
        this.identifiers =
                found.isEmpty() ? NONE : found.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Combines the subscriptions of one subscriber. The list is empty if it is not a session. */
    public static Target of(Subscriber subscriber, List<Subscription> matching) {
        List<Subscription> local = matching.stream().filter(s -> !s.noLocal()).toList();
        Target own =
                local.size() == matching.size() || local.isEmpty()
                        ? null
                        : new Target(subscriber, local, null);
        return new Target(subscriber, matching, own);
    }

    /** Returns the target of those subscriptions that pass a test, or null if none does. */
    public @Nullable Target restrictedTo(Predicate<Subscription> test) {
        List<Subscription> passing = matching.stream().filter(test).toList();
        return passing.isEmpty() ? null : of(subscriber, passing);
    }

    /** Returns true if the subscriptions do not all have the same identifier. */
    public boolean isDivisible() {
        return divisible;
    }

    /**
     * Returns a target for each subscription identifier, ordered by QoS and then by identifier. The
     * subscriptions without an identifier form one part, and so do all beyond the limit of parts.
     */
    public List<Target> parts() {
        if (parts == null) {
            Map<Integer, List<Subscription>> byIdentifier = new TreeMap<>();
            for (Subscription each : matching) {
                byIdentifier.computeIfAbsent(each.identifier(), _ -> new ArrayList<>()).add(each);
            }
            List<List<Subscription>> groups = new ArrayList<>(byIdentifier.values());
            while (groups.size() > MAX_PARTS) {
                groups.get(MAX_PARTS - 1).addAll(groups.removeLast());
            }
            parts =
                    groups.stream()
                            .map(it -> of(subscriber, it))
                            .sorted(Comparator.comparingInt(Target::maximumQos))
                            .toList();
        }
        return parts;
    }

    /** Returns the subscriber that owns the subscriptions. */
    public Subscriber subscriber() {
        return subscriber;
    }

    /** Returns the highest granted QoS. */
    public int maximumQos() {
        return maximumQos;
    }

    /** Returns true if the retain flag is delivered as published. */
    public boolean retainAsPublished() {
        return retainAsPublished;
    }

    /** Returns the subscription identifiers. The caller must not modify the array. */
    public int[] identifiers() {
        return identifiers;
    }

    /**
     * Returns true if the access rules allowed the subscriber to read the address at the last
     * check.
     */
    public boolean allowed() {
        return allowed;
    }

    /**
     * Returns the target that applies to a message, or null if no subscription wants it. One with
     * No Local does not want the session's own messages, and one that begins with a wildcard wants
     * no {@linkplain RecordView#isCopy copies}.
     */
    public @Nullable Target forMessage(RecordView record) {
        boolean own =
                !local
                        && subscriber instanceof ClientSubscriber client
                        && record.publishedBy(client.clientId());
        Target applying = own ? forOwn : this;
        return applying == null || !record.isCopy() || matching.isEmpty()
                ? applying
                : applying.restrictedTo(it -> !TopicSelection.beginsWithWildcard(it.filter()));
    }
}
