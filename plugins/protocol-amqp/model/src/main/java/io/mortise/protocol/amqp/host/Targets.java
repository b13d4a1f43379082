// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.InboundMapping;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Exchange;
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
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Where a message to one exchange with one routing key is appended.
 *
 * @param addresses where it is due at once
 * @param chosen whether the first of them is what the client made of it, in the space that all
 *     protocols share
 * @param delayed where it is due when it says
 * @param remembering exchanges that keep it for queues which are bound later
 * @param queues that get it; one that none gets may still be for other protocols
 * @param bounded those of them that refuse messages when they are full
 * @param mortal names of those where one dies at once when they are full, to go elsewhere
 * @param refusing full queues that it was routed to and that do not get it
 * @param toQuorum whether it was routed to a quorum queue
 * @param origin exchange and routing key, as the log has them
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Targets(
        List<Address> addresses,
        boolean chosen,
        List<Address> delayed,
        List<String> remembering,
        Set<String> queues,
        List<DeclaredQueue> bounded,
        List<String> mortal,
        List<DeclaredQueue> refusing,
        boolean toQuorum,
        byte[] origin) {

    /**
     * Finds them: one append for all queues that an address reaches, and one for each of the
     * others.
     */
    public static Targets find(
            VirtualHost host, Exchange exchange, RoutingKeys keys, BasicProperties properties) {
        String key = keys.all().getFirst();
        Route route = host.route(exchange.name(), key, keys.more(), properties);
        Address shared = Addresses.of(exchange, key);
        List<Address> addresses = new ArrayList<>();
        List<Address> delayed = new ArrayList<>(0);
        List<DeclaredQueue> bounded = new ArrayList<>(0);
        List<String> mortal = new ArrayList<>(0);
        boolean toQuorum = false;
        boolean isRead = exchange.name().equals(Exchange.AMQ_TOPIC);
        for (String name : route.queues()) {
            if (shared != null && route.byFilter().contains(name) && host.reads(name)) {
                isRead = true;
            } else {
                (route.delayed().contains(name) ? delayed : addresses).add(host.addressOf(name));
            }
            DeclaredQueue queue = host.queue(name);
            toQuorum |= queue != null && queue.isQuorum();
            if (queue != null && queue.settings().options().overflow() == Overflow.REFUSE) {
                bounded.add(queue);
            }
            if (queue != null && queue.settings().loses()) {
                mortal.add(name);
            }
        }
        if (shared != null && isRead) {
            boolean delays = exchange.type() == ExchangeType.DELAYED_MESSAGE;
            (delays ? delayed : addresses).add(0, shared);
        }
        return new Targets(
                List.copyOf(addresses),
                shared != null && exchange.name().equals(Exchange.AMQ_TOPIC),
                List.copyOf(delayed),
                route.remembering(),
                route.queues(),
                List.copyOf(bounded),
                List.copyOf(mortal),
                List.of(),
                toQuorum,
                InboundMapping.origin(exchange.name(), key));
    }

    /** Returns true if the message was routed to a queue, even a full one. */
    public boolean routed() {
        return !queues.isEmpty() || !refusing.isEmpty();
    }

    /** How often it is appended. */
    public int count() {
        return addresses.size() + delayed.size();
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
                remembering,
                left,
                bounded.stream().filter(it -> left.contains(it.name())).toList(),
                mortal,
                full,
                toQuorum,
                origin);
    }

    /** Completes when {@link #admitted} knows of every message that was safe before this call. */
    public CompletionStage<Void> counted() {
        return CompletableFuture.allOf(
                bounded.stream()
                        .map(it -> it.counted().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * The same without some of the queues; nobody else sees the message then either. Where one of
     * them was to get it later, all do.
     */
    Targets without(Set<String> excluded, VirtualHost host) {
        if (excluded.isEmpty()) {
            return this;
        }
        List<String> left = queues.stream().filter(it -> !excluded.contains(it)).toList();
        List<Address> to = left.stream().map(host::addressOf).toList();
        boolean delays = !delayed.isEmpty();
        return new Targets(
                delays ? List.of() : to,
                false,
                delays ? to : List.of(),
                remembering,
                Set.copyOf(left),
                bounded.stream().filter(it -> !excluded.contains(it.name())).toList(),
                mortal.stream().filter(it -> !excluded.contains(it)).toList(),
                refusing,
                toQuorum,
                origin);
    }

    /**
     * Appends a message everywhere.
     *
     * @param keys by which it came, where the properties do not say it; or null
     * @param body borrowed
     * @param outcome told {@link #count} times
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
        if (delayed.isEmpty()) {
            return;
        }
        long millis = Delay.millis(properties);
        if (millis > 0) { // appended now like any other, so that it is as safe; queues hold it back
            BasicProperties over = Delay.over(properties, millis);
            headers = Delay.due(headers(over, keys), clock.wallMillis() + millis);
        }
        append(publisher, delayed, false, headers, body, outcome);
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
        return keys == null ? headers : keys.addTo(headers);
    }

    private static void append(
            Publisher publisher,
            List<Address> addresses,
            boolean chosen,
            List<Header> headers,
            ByteBuf body,
            PublishCallback outcome) {
        for (int i = 0; i < addresses.size(); i++) {
            Message message =
                    InboundMapping.message(addresses.get(i), headers, body.retainedDuplicate());
            if (chosen && i == 0) {
                publisher.publish(message, outcome);
            } else {
                publisher.publishAuthorized(message, outcome); // the right is one to the exchange
            }
        }
    }
}
