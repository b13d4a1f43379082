// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.Addresses.Origin;
import io.mortise.protocol.amqp.mapping.DeadLetter;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.Route;
import io.mortise.spi.broker.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tests the borrowed messages of one queue against the rights to its {@linkplain Binding#isTap
 * taps}. Not thread-safe.
 */
final class TapFilter implements Predicate<StoredMessage> {
    private final VirtualHost virtualHost;
    private final String queue;
    private final BiPredicate<Origin, String> mayRead;
    private final Predicate<Binding> mayTap;
    private @Nullable OutboundMapping mapping;
    private List<String> tappedTopics = List.of();
    private long tableVersion = -1;

    /**
     * Creates the filter of one reader.
     *
     * @param mayRead tests the owner of a tapped message, and its address
     * @param mayTap tests a tap of a queue that a dead letter has passed
     */
    TapFilter(
            VirtualHost virtualHost,
            String queue,
            BiPredicate<Origin, String> mayRead,
            Predicate<Binding> mayTap) {
        this.virtualHost = virtualHost;
        this.queue = queue;
        this.mayRead = mayRead;
        this.mayTap = mayTap;
    }

    /** Returns the filter that passes no message that a tap may have selected. */
    static TapFilter withoutRights(VirtualHost virtualHost, String queue) {
        return new TapFilter(virtualHost, queue, (_, _) -> false, _ -> false);
    }

    @Override
    public boolean test(StoredMessage message) {
        return (!virtualHost.mayHoldTapped() || allowsAddress(message)) && allowsHistory(message);
    }

    private boolean allowsAddress(StoredMessage message) {
        long version = virtualHost.table().version();
        if (version != tableVersion) {
            tableVersion = version;
            tappedTopics = tapsOf(queue).stream().map(TapRights::topicOf).toList();
        }
        FormerTaps former = virtualHost.formerTaps();
        if (tappedTopics.isEmpty() && former.isEmpty()) {
            return true;
        }
        String address = message.address().toString();
        String topic = Addresses.topicOfShared(address);
        Origin owner =
                tappedTopics.contains(topic) || former.contains(queue, topic)
                        ? TapRights.ownerOf(virtualHost, address)
                        : null;
        return owner == null
                || mayRead.test(owner, address)
                || route(owner).byFilter().contains(queue);
    }

    /** Returns where a message goes without taps: to its own queue, or by ordinary bindings. */
    private Route route(Origin owner) {
        return virtualHost
                .table()
                .route(owner.exchange(), owner.routingKey(), List.of(), BasicProperties.NONE);
    }

    /**
     * A dead letter has lost its address, so it needs the right to every tap on its way. Its
     * history also names a tapped queue after the tap has been removed.
     */
    private boolean allowsHistory(StoredMessage message) {
        if (mapping == null) {
            mapping = new OutboundMapping();
        }
        DeadLetter letter = DeadLetter.read(mapping, message);
        return letter == null
                || (letter.tappedQueues().stream().allMatch(this::mayReadQueue)
                        && (virtualHost.formerTaps().isEmpty()
                                || letter.arrivals().stream().allMatch(this::allowsArrival))
                        && (!virtualHost.table().hasTaps()
                                || letter.formerQueues().stream()
                                        .flatMap(it -> tapsOf(it).stream())
                                        .allMatch(mayTap)));
    }

    /** Tests the way from an exchange into a queue that may have tapped it. */
    private boolean allowsArrival(DeadLetter.Arrival arrival) {
        Origin origin = arrival.origin();
        // The exchange may have been deleted, so both topics that it can have had are tested.
        return Stream.of(true, false)
                .map(
                        it ->
                                new Exchange(
                                        origin.exchange(),
                                        ExchangeType.TOPIC,
                                        it,
                                        false,
                                        false,
                                        FieldTable.EMPTY))
                .flatMap(it -> Stream.ofNullable(Addresses.of(it, origin.routingKey())))
                .allMatch(it -> allowsArrival(arrival.queue(), it.toString()));
    }

    private boolean allowsArrival(String formerQueue, String address) {
        Origin owner =
                virtualHost.formerTaps().contains(formerQueue, Addresses.topicOfShared(address))
                        ? TapRights.ownerOf(virtualHost, address)
                        : null;
        return owner == null
                || mayRead.test(owner, address)
                || route(owner).queues().contains(formerQueue);
    }

    private boolean mayReadQueue(String name) {
        return mayRead.test(
                new Origin(Exchange.DEFAULT, name), virtualHost.addressOf(name).toString());
    }

    private List<Binding> tapsOf(String queue) {
        return virtualHost.table().bindingsTo(queue).stream().filter(Binding::isTap).toList();
    }
}
