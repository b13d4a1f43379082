// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.Deaths;
import io.mortise.protocol.amqp.mapping.DeferredRouting;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Route;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.runtime.Clock;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the copies that a message of the {@link RelayQueue} needs. Confined to the lane of the
 * relay.
 */
final class RelayRouter {
    private final VirtualHost host;
    private final Clock clock;
    private final OutboundMapping mapping = new OutboundMapping();

    /**
     * The route of a message.
     *
     * @param addToHistories adds the message to the histories on its route. Run it once, while the
     *     message is still borrowed
     */
    record Result(CopyPlan plan, Runnable addToHistories) {
        static final Result NONE = new Result(CopyPlan.NONE);

        Result(CopyPlan plan) {
            this(plan, () -> {});
        }
    }

    RelayRouter(VirtualHost host, Clock clock) {
        this.host = host;
        this.clock = clock;
    }

    /** Routes a borrowed message, unless AMQP has done so when it was published. */
    Result route(StoredMessage message) {
        DeferredRouting deferred = DeferredRouting.of(message);
        if (deferred != null) {
            return routeDue(message, deferred);
        }
        return message.reserved(HeaderNames.AMQP.charAt(2)) == null
                ? routeForeign(message)
                : Result.NONE;
    }

    private Result routeDue(StoredMessage message, DeferredRouting deferred) {
        mapping.load(message);
        String exchange = mapping.exchange();
        String key = mapping.routingKey();
        RoutingKeys keys = mapping.keys(message);
        BasicProperties properties = BasicProperties.read(mapping.properties().duplicate());
        boolean hasOwnAddress = deferred.exchanges().isEmpty();
        Map<String, Long> queues = new LinkedHashMap<>();
        Set<Route.History> histories = new LinkedHashSet<>();
        for (String delayed : hasOwnAddress ? List.of(exchange) : deferred.exchanges()) {
            Route route =
                    deferred.mayPassAmqTopic()
                            ? host.route(delayed, key, keys.more(), properties)
                            : host.table()
                                    .routeAvoidingAmqTopic(delayed, key, keys.more(), properties);
            histories.addAll(route.remembering());
            for (String queue : route.queues()) {
                if (!(hasOwnAddress && host.reads(queue, route))
                        && !deferred.refusedBy().contains(queue)
                        && !(keys.died() && Deaths.isCycle(properties.headers(), queue))) {
                    queues.put(queue, 0L);
                }
            }
        }
        var plan = new CopyPlan(queues, List.of());
        if (histories.isEmpty()) {
            return new Result(plan);
        }
        // Access rules trust the death history only if the message has the keys of a letter.
        BasicProperties copied = mapping.propertiesForCopy(message);
        BasicProperties kept =
                keys.died() ? copied.withLogHeaders(keys.addTo(copied.logHeaders())) : copied;
        return new Result(
                plan, () -> remember(List.copyOf(histories), exchange, key, kept, message));
    }

    private Result routeForeign(StoredMessage message) {
        mapping.load(message);
        if (!mapping.exchange().equals(Exchange.AMQ_TOPIC)) {
            return Result.NONE; // It was written to the topic of a delayed exchange.
        }
        String key = mapping.routingKey();
        BasicProperties properties = BasicProperties.read(mapping.properties().duplicate());
        Route route = host.routeUntilDelay(Exchange.AMQ_TOPIC, key, List.of(), properties);
        Map<String, Long> targets = new LinkedHashMap<>();
        for (String queue : route.queues()) {
            if (!host.reads(queue, route)) {
                targets.put(queue, route.delayed().contains(queue) ? dueMillis(properties) : 0);
            }
        }
        if (!route.deferring().isEmpty()) {
            targets.put(CopyPlan.DEFERRED, dueMillis(properties));
        }
        return new Result(
                new CopyPlan(targets, route.deferring()),
                () -> remember(route.remembering(), Exchange.AMQ_TOPIC, key, properties, message));
    }

    private long dueMillis(BasicProperties properties) {
        long delayMillis = Delay.millis(properties);
        return delayMillis > 0 ? clock.wallMillis() + delayMillis : 0;
    }

    /** Returns false if a target of a {@link CopyPlan} has been deleted. */
    boolean exists(String target) {
        return target.equals(CopyPlan.DEFERRED) || host.queue(target) != null;
    }

    Address addressOf(String target) {
        return target.equals(CopyPlan.DEFERRED) ? Addresses.DEFERRED : host.addressOf(target);
    }

    /** Returns the log headers of one target's copy, given those that all copies have. */
    static List<Header> headers(CopyPlan plan, String target, List<Header> common) {
        long dueMillis = plan.dueMillis(target);
        if (dueMillis == 0) {
            return common;
        }
        List<Header> headers = new ArrayList<>(Delay.due(Delay.over(common), dueMillis));
        if (target.equals(CopyPlan.DEFERRED)) {
            // The publisher has written this key to amq.topic itself.
            headers.add(new DeferredRouting(true, List.of(), plan.delayedExchanges()).header());
        }
        return headers;
    }

    private void remember(
            List<Route.History> histories,
            String exchange,
            String key,
            BasicProperties properties,
            StoredMessage message) {
        host.histories()
                .remember(host.table(), histories, exchange, key, properties, message.payload());
    }
}
