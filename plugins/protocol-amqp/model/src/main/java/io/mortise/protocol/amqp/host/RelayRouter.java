// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.mapping.Deaths;
import io.mortise.protocol.amqp.mapping.DeferredRouting;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Route;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.runtime.Clock;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
        Route route =
                deferred.mayPassAmqTopic()
                        ? host.route(exchange, key, keys.more(), properties)
                        : host.table()
                                .routeAvoidingAmqTopic(exchange, key, keys.more(), properties);
        Map<String, Long> queues = new LinkedHashMap<>();
        for (String queue : route.queues()) {
            if (!host.reads(queue, route)
                    && !deferred.refusedBy().contains(queue)
                    && !(keys.died() && Deaths.isCycle(properties.headers(), queue))) {
                queues.put(queue, 0L);
            }
        }
        if (route.remembering().isEmpty()) {
            return new Result(new CopyPlan(queues));
        }
        // Access rules trust the death history only if the message has the keys of a letter.
        BasicProperties copied = mapping.propertiesForCopy(message);
        BasicProperties kept =
                keys.died() ? copied.withLogHeaders(keys.addTo(copied.logHeaders())) : copied;
        return new Result(
                new CopyPlan(queues), () -> remember(route, exchange, key, kept, message));
    }

    private Result routeForeign(StoredMessage message) {
        mapping.load(message);
        if (!mapping.exchange().equals(Exchange.AMQ_TOPIC)) {
            return Result.NONE; // It was written to the topic of a delayed exchange.
        }
        String key = mapping.routingKey();
        BasicProperties properties = BasicProperties.read(mapping.properties().duplicate());
        Route route = host.route(Exchange.AMQ_TOPIC, key, List.of(), properties);
        Map<String, Long> queues = new LinkedHashMap<>();
        for (String queue : route.queues()) {
            if (!host.reads(queue, route)) {
                long delayMillis = route.delayed().contains(queue) ? Delay.millis(properties) : 0;
                queues.put(queue, delayMillis > 0 ? clock.wallMillis() + delayMillis : 0);
            }
        }
        return new Result(
                new CopyPlan(queues),
                () -> remember(route, Exchange.AMQ_TOPIC, key, properties, message));
    }

    private void remember(
            Route route,
            String exchange,
            String key,
            BasicProperties properties,
            StoredMessage message) {
        host.histories()
                .remember(
                        host.table(),
                        route.remembering(),
                        exchange,
                        key,
                        properties,
                        message.payload());
    }
}
