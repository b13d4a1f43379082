// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.JsonBytes;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ExchangePublisher;
import io.mortise.spi.protocol.ProtocolExchanges;
import io.mortise.spi.protocol.ProtocolExchanges.BindingInfo;
import io.mortise.spi.protocol.ProtocolExchanges.ExchangeInfo;
import io.mortise.spi.protocol.ProtocolExchanges.PolicyInfo;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** {@code /exchanges}, {@code /bindings} and {@code /policies}: how AMQP messages are routed. */
final class ExchangeRoutes {
    private final RunningProtocols protocols;

    private ExchangeRoutes(RunningProtocols protocols) {
        this.protocols = protocols;
    }

    /** Adds the routes. */
    static void add(AdminRouter router, RunningProtocols protocols) {
        var routes = new ExchangeRoutes(protocols);
        router.route("GET", "/exchanges", Right.CHECKED_BY_HANDLER, routes::exchanges);
        router.route(
                "POST",
                "/exchanges/{name}/publish",
                Right.to(Operation.WRITE, ResourceType.EXCHANGE),
                routes::publish);
        router.route("GET", "/bindings", Right.CHECKED_BY_HANDLER, routes::bindings);
        router.route("GET", "/policies", Right.toDescribeTenant(), routes::policies);
    }

    private Stream<ProtocolExchanges> owners() {
        return protocols.with(ProtocolExchanges.class).values().stream();
    }

    private Object exchanges(AdminCall call) {
        Page<ExchangeInfo> page = Page.of(call);
        owners().flatMap(it -> it.exchanges(call.tenant()))
                .filter(it -> page.wants(it.name()) && page.matches(it.name()))
                .filter(it -> call.allows(Operation.DESCRIBE, ResourceType.EXCHANGE, it.name()))
                .forEach(it -> page.offer(it.name(), it));
        return page.answer("exchanges", it -> it);
    }

    private Object publish(AdminCall call) {
        AdminCall.Body body = call.body("routingKey", "headers", "value", "valueBase64");
        byte[] payload = JsonBytes.get(body, "value");
        if (payload == null) {
            throw AdminCall.invalid("'value' is missing");
        }
        Collection<ExchangePublisher> running = protocols.with(ExchangePublisher.class).values();
        if (running.isEmpty()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE, "the plugin protocol-amqp does not run");
        }
        boolean routed =
                running.iterator()
                        .next()
                        .publish(
                                TopologyRoutes.actor(call),
                                call.variable("name"),
                                Objects.requireNonNullElse(body.optional("routingKey"), ""),
                                body.table("headers"),
                                payload);
        return Map.of("routed", routed);
    }

    private Object bindings(AdminCall call) {
        AdminCall.Query query = call.query("limit", "after", "search", "exchange", "queue");
        Page<BindingInfo> page = Page.of(query);
        owners().flatMap(it -> it.bindings(call.tenant()))
                .filter(it -> selects(query, it))
                .filter(
                        it ->
                                page.matches(it.source())
                                        || page.matches(it.destination())
                                        || page.matches(it.routingKey()))
                .forEach(
                        it -> {
                            String key = key(it);
                            if (page.wants(key) && isVisible(call, it)) {
                                page.offer(key, it);
                            }
                        });
        return page.answer("bindings", it -> it);
    }

    private static boolean selects(AdminCall.Query query, BindingInfo binding) {
        return (!query.has("exchange") || binding.source().equals(query.text("exchange")))
                && (!query.has("queue")
                        || (binding.toQueue()
                                && binding.destination().equals(query.text("queue"))));
    }

    private static boolean isVisible(AdminCall call, BindingInfo binding) {
        return call.allows(Operation.DESCRIBE, ResourceType.EXCHANGE, binding.source())
                && call.allows(
                        Operation.DESCRIBE,
                        binding.toQueue() ? ResourceType.QUEUE : ResourceType.EXCHANGE,
                        binding.destination());
    }

    /** Uses a digest of the arguments, because the key is sent in a URL. */
    private static String key(BindingInfo binding) {
        String arguments =
                binding.arguments().isEmpty()
                        ? ""
                        : UUID.nameUUIDFromBytes(binding.arguments().toString().getBytes(UTF_8))
                                .toString();
        return String.join(
                "\1",
                binding.source(),
                binding.destination(),
                binding.toQueue() ? "queue" : "exchange",
                binding.routingKey(),
                arguments);
    }

    private Object policies(AdminCall call) {
        Page<PolicyInfo> page = Page.of(call);
        owners().flatMap(it -> it.policies(call.tenant()))
                .filter(it -> page.matches(it.name()))
                .forEach(it -> page.offer(it.name() + "\1" + it.operator(), it));
        return page.answer("policies", it -> it);
    }
}
