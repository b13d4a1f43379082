// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.DeferredRouting;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.EncodedOrigin;
import io.mortise.protocol.amqp.mapping.InboundMapping;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeCounts;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.Route;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.queue.QueueOptions.Overflow;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The append targets of a message with a given exchange and routing key.
 *
 * @param addresses the addresses for immediate delivery
 * @param chosen whether the client chose the first address, in the address space that all protocols
 *     share
 * @param delayed the addresses for delivery after the message's delay
 * @param deferred whether the only address is that of a delayed exchange, whose bindings apply when
 *     the message is due
 * @param deferral the delayed exchanges behind the first one, which need one further append
 * @param remembering the exchanges that keep the message for queues that are bound later
 * @param queues the queues that receive the message; if there are none, other protocols may still
 *     receive it
 * @param bounded the receiving queues that refuse messages when they are full
 * @param mortal the names of the receiving queues in which a publish may create a dead letter
 *     immediately
 * @param refusing the full queues that the message was routed to and that do not receive it
 * @param toOlderQuorum whether the message was routed to a quorum queue without a default priority
 * @param copiesOfTopic whether {@code amq.topic} routed the message to a place other than its
 *     topic, for which the broker checks no rule
 * @param marksCopies whether all appends but the first get the header {@link HeaderNames#COPY}
 * @param origin the exchange and routing key, encoded as in the log
 * @param exchangeCounts the counters of the exchange
 */
public record Targets(
        List<Address> addresses,
        boolean chosen,
        List<Address> delayed,
        boolean deferred,
        Deferral deferral,
        List<Route.History> remembering,
        Set<String> queues,
        List<DeclaredQueue> bounded,
        List<String> mortal,
        List<DeclaredQueue> refusing,
        boolean toOlderQuorum,
        boolean copiesOfTopic,
        boolean marksCopies,
        EncodedOrigin origin,
        ExchangeCounts exchangeCounts) {
    private static final Header COPY = new Header(HeaderNames.COPY, new byte[0]);

    /**
     * Routes a message. One append serves all queues that read the exchange's address, and so does
     * one for each exchange behind it. Every other queue gets its own append.
     */
    public static Targets find(
            VirtualHost host, Exchange exchange, RoutingKeys keys, BasicProperties properties) {
        String key = keys.all().getFirst();
        Route route = host.routeUntilDelay(exchange.name(), key, keys.more(), properties);
        Deferral deferral = Deferral.behind(route, host, keys, properties);
        Set<String> queues = deferral.addQueuesTo(route.queues());
        Address shared = Addresses.of(exchange, key);
        List<Address> addresses = new ArrayList<>();
        List<Address> delayed = new ArrayList<>(0);
        List<DeclaredQueue> bounded = new ArrayList<>(0);
        List<String> mortal = new ArrayList<>(0);
        boolean toOlderQuorum = false;
        boolean delays = exchange.type() == ExchangeType.DELAYED_MESSAGE;
        boolean deferred =
                delays
                        && shared != null
                        && Delay.millis(properties) > 0
                        && host.keeper().relay().readExchanges().contains(exchange.name());
        // A queue may be bound before a delayed message is due.
        boolean isRead =
                exchange.name().equals(Exchange.AMQ_TOPIC)
                        || deferred
                        || (delays
                                && route.queues().isEmpty()
                                && exchange.matching() != ExchangeType.HEADERS);
        Set<String> unserved = new LinkedHashSet<>();
        for (String name : queues) {
            if (deferred || (shared != null && host.reads(name, route))) {
                isRead = true;
            } else if (route.delayed().contains(name)) {
                delayed.add(host.addressOf(name));
            } else if (route.queues().contains(name)) {
                unserved.add(name);
            }
            DeclaredQueue queue = host.queue(name);
            toOlderQuorum |= queue != null && queue.isQuorum() && !queue.hasDefaultPriority();
            if (queue != null && queue.settings().options().overflow() == Overflow.REFUSE) {
                bounded.add(queue);
            }
            if (queue != null && queue.settings().mayDeadLetterOnPublish()) {
                mortal.add(name);
            }
        }
        for (Route.Shared behind : route.behind()) {
            List<String> readers = behind.queues().stream().filter(host::reads).toList();
            Address address = Addresses.of(behind.exchange(), key);
            // A reader that another append serves would get the message twice.
            if (address != null && readers.size() > 1 && unserved.containsAll(readers)) {
                readers.forEach(unserved::remove);
                addresses.add(address);
            }
        }
        unserved.forEach(name -> addresses.add(host.addressOf(name)));
        boolean copiesOfTopic =
                (route.viaAmqTopic() || deferral.viaAmqTopic())
                        && (deferred
                                || !deferral.isEmpty()
                                || !addresses.isEmpty()
                                || !delayed.isEmpty()
                                || !bounded.isEmpty()
                                || !route.remembering().isEmpty());
        if (shared != null && isRead) {
            (delays ? delayed : addresses).add(0, shared);
        }
        return new Targets(
                List.copyOf(addresses),
                shared != null && exchange.name().equals(Exchange.AMQ_TOPIC),
                List.copyOf(delayed),
                deferred,
                deferral,
                route.remembering(),
                queues,
                List.copyOf(bounded),
                List.copyOf(mortal),
                List.of(),
                toOlderQuorum,
                copiesOfTopic,
                host.marksCopies(),
                new EncodedOrigin(exchange.name(), key),
                host.table().counts(exchange.name()));
    }

    /** Returns true if the message was routed to a queue, even a full one. */
    public boolean routed() {
        return !queues.isEmpty() || !refusing.isEmpty();
    }

    /**
     * Returns the exchanges that keep the message when it is published. The relay adds a deferred
     * message to the histories when it is due.
     */
    public List<Route.History> histories() {
        return deferred ? List.of() : remembering;
    }

    /** Returns the topics to which the message is appended. */
    List<String> topics() {
        return Stream.of(addresses, delayed, deferralAddresses())
                .flatMap(List::stream)
                .map(it -> Addresses.topicOfShared(it.toString()))
                .distinct()
                .toList();
    }

    /** Returns the number of appends. */
    public int count() {
        return addresses.size() + delayed.size() + (deferral.isEmpty() ? 0 : 1);
    }

    /** Returns true if the message passes a delayed exchange. */
    public boolean mayBeDelayed() {
        return !delayed.isEmpty() || !deferral.isEmpty();
    }

    private List<Address> deferralAddresses() {
        return deferral.isEmpty() ? List.of() : List.of(Addresses.DEFERRED);
    }

    /** Returns these targets with the queues that are full now moved to {@link #refusing}. */
    public Targets admitted() {
        List<DeclaredQueue> full =
                bounded.isEmpty()
                        ? List.of()
                        : bounded.stream().filter(it -> !it.queue().accepts()).toList();
        if (full.isEmpty()) {
            return this;
        }
        Set<String> left = new HashSet<>(queues);
        Set<Address> ofFull = new HashSet<>();
        for (DeclaredQueue queue : full) {
            left.remove(queue.name());
            ofFull.add(Addresses.ofQueue(queue.name()));
        }
        Predicate<Address> needed = it -> !ofFull.contains(it) && (chosen || !left.isEmpty());
        return new Targets(
                addresses.stream().filter(needed).toList(),
                chosen,
                delayed.stream().filter(needed).toList(),
                deferred,
                left.isEmpty() ? Deferral.NONE : deferral,
                remembering,
                left,
                bounded.stream().filter(it -> left.contains(it.name())).toList(),
                mortal,
                full,
                toOlderQuorum,
                copiesOfTopic,
                marksCopies,
                origin,
                exchangeCounts);
    }

    /**
     * Completes when {@link #admitted} reflects every message that was durable before this call.
     */
    public CompletionStage<Void> counted() {
        return CompletableFuture.allOf(
                bounded.stream()
                        .map(it -> it.counted().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Returns these targets without the excluded queues. If any are excluded, each remaining queue
     * gets its own append, so no other reader sees the message, and if any target was delayed, all
     * are. The {@link #deferral} stays, because the relay finds cycles itself.
     */
    Targets without(Set<String> excluded, VirtualHost host) {
        return excluded.isEmpty() ? this : asCopies(excluded, host);
    }

    /** Like {@link #without}, but gives each queue its own append even if none is excluded. */
    public Targets asCopies(Set<String> excluded, VirtualHost host) {
        List<String> left = queues.stream().filter(it -> !excluded.contains(it)).toList();
        List<Address> to =
                left.stream()
                        .filter(it -> !deferral.queues().contains(it))
                        .map(host::addressOf)
                        .toList();
        boolean delays = !delayed.isEmpty();
        return new Targets(
                delays ? List.of() : to,
                false,
                delays ? to : List.of(),
                false,
                deferral,
                remembering,
                Set.copyOf(left),
                bounded.stream().filter(it -> !excluded.contains(it.name())).toList(),
                mortal.stream().filter(it -> !excluded.contains(it)).toList(),
                refusing,
                toOlderQuorum,
                copiesOfTopic,
                marksCopies,
                origin,
                exchangeCounts);
    }

    /**
     * Appends a message to all target addresses.
     *
     * @param keys the routing keys if they cannot be derived from the properties, or null
     * @param body borrowed
     * @param outcome called {@link #count} times
     */
    public void append(
            Publisher publisher,
            BasicProperties properties,
            @Nullable RoutingKeys keys,
            ByteBuf body,
            Clock clock,
            PublishCallback outcome) {
        List<Header> headers = headers(properties, keys);
        append(publisher, addresses, chosen, headers, body, outcome);
        if (!mayBeDelayed()) {
            return;
        }
        long millis = Delay.millis(properties);
        if (millis > 0) {
            // Append now, so that the message is as durable as any other. Queues hold it back.
            BasicProperties over = Delay.over(properties, millis);
            headers = Delay.due(headers(over, keys), clock.wallMillis() + millis);
        }
        append(
                publisher,
                delayed,
                false,
                addresses.isEmpty() ? headers : ofCopy(headers),
                body,
                outcome);
        if (!deferral.isEmpty()) {
            List<Header> marked = new ArrayList<>(count() == 1 ? headers : ofCopy(headers));
            marked.add(deferredRouting());
            append(publisher, deferralAddresses(), false, marked, body, outcome);
        }
    }

    private Header deferredRouting() {
        List<String> full = refusing.stream().map(DeclaredQueue::name).toList();
        return new DeferredRouting(copiesOfTopic, full, deferral.exchanges()).header();
    }

    private List<Header> headers(BasicProperties properties, @Nullable RoutingKeys keys) {
        List<Header> headers = InboundMapping.headers(origin, properties);
        if (!refusing.isEmpty()) {
            headers = new ArrayList<>(headers);
            for (DeclaredQueue queue : refusing) {
                headers.add(
                        new Header(
                                HeaderNames.REFUSED_BY,
                                queue.queue().spec().name().getBytes(UTF_8)));
            }
        }
        if (deferred) {
            headers = new ArrayList<>(headers);
            headers.add(deferredRouting());
        }
        return keys == null ? headers : keys.addTo(headers);
    }

    private List<Header> ofCopy(List<Header> headers) {
        if (!marksCopies || headers.contains(COPY)) {
            return headers;
        }
        List<Header> marked = new ArrayList<>(headers);
        marked.add(COPY);
        return marked;
    }

    private void append(
            Publisher publisher,
            List<Address> to,
            boolean firstIsChosen,
            List<Header> headers,
            ByteBuf body,
            PublishCallback outcome) {
        List<Header> ofCopies = to.size() > 1 ? ofCopy(headers) : headers;
        for (int i = 0; i < to.size(); i++) {
            Message message =
                    InboundMapping.message(
                            to.get(i), i == 0 ? headers : ofCopies, body.retainedDuplicate());
            if (firstIsChosen && i == 0) {
                publisher.publish(message, outcome);
            } else {
                publisher.publishAuthorized(
                        message, outcome); // authorized for the exchange, not the topic
            }
        }
    }
}
