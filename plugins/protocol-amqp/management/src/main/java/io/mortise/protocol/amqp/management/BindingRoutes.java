// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.method.ExchangeBind;
import io.mortise.protocol.amqp.codec.method.ExchangeUnbind;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.codec.method.QueueBind;
import io.mortise.protocol.amqp.codec.method.QueueUnbind;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The routes for {@code /bindings} and for the bindings of an exchange or queue. */
final class BindingRoutes {
    private static final Pattern LITERAL_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final Comparator<Binding> ORDER =
            Comparator.comparing(Binding::source)
                    .thenComparing(Binding::destination)
                    .thenComparing(Binding::routingKey);

    private final ManagementContext inside;
    private final VirtualHosts hosts;

    private BindingRoutes(ManagementContext inside) {
        this.inside = inside;
        this.hosts = inside.hosts();
    }

    static void add(Routes routes, ManagementContext inside) {
        BindingRoutes bindings = new BindingRoutes(inside);
        routes.list("/bindings", call -> bindings.list(call, _ -> true));
        routes.add(
                "GET",
                "/exchanges/{vhost}/{name}/bindings/source",
                call -> bindings.list(call, it -> it.source().equals(exchange(call))));
        routes.add(
                "GET",
                "/exchanges/{vhost}/{name}/bindings/destination",
                call ->
                        bindings.list(
                                call,
                                it -> !it.toQueue() && it.destination().equals(exchange(call))));
        routes.add(
                "GET",
                "/queues/{vhost}/{name}/bindings",
                call ->
                        bindings.list(
                                call,
                                it ->
                                        it.toQueue()
                                                && it.destination().equals(call.variable("name"))));
        String between = "/bindings/{vhost}/e/{source}/{type}/{destination}";
        routes.add("GET", between, call -> bindings.list(call, isBetween(call)));
        routes.add("POST", between, bindings::bind);
        routes.add("GET", between + "/{key}", bindings::show);
        routes.add("DELETE", between + "/{key}", bindings::unbind);
    }

    private static String exchange(Call call) {
        return ExchangeRoutes.name(call, "name");
    }

    private static Predicate<Binding> isBetween(Call call) {
        String source = ExchangeRoutes.name(call, "source");
        boolean toQueue = isToQueue(call);
        String destination = call.variable("destination");
        return it ->
                it.source().equals(source)
                        && it.toQueue() == toQueue
                        && it.destination().equals(destination);
    }

    private static boolean isToQueue(Call call) {
        return switch (call.variable("type")) {
            case "q" -> true;
            case "e" -> false;
            default -> throw ApiException.notFound();
        };
    }

    private Object list(Call call, Predicate<Binding> asked) {
        List<Supplier<Map<String, @Nullable Object>>> rows = new ArrayList<>();
        for (TenantId tenant : call.hosts(hosts)) {
            all(hosts.of(tenant)).filter(asked).forEach(it -> rows.add(() -> row(it, tenant)));
        }
        return Listing.of(call.query(), rows, Supplier::get);
    }

    /**
     * Returns all bindings of a virtual host, starting with the default exchange's implicit ones.
     */
    private static java.util.stream.Stream<Binding> all(VirtualHost host) {
        List<Binding> all = new ArrayList<>();
        for (DeclaredQueue queue : QueueRoutes.all(host)) {
            String name = queue.name();
            all.add(new Binding(Exchange.DEFAULT, true, name, name, FieldTable.EMPTY));
        }
        all.addAll(declared(host));
        return all.stream();
    }

    /** Returns the bindings that clients created. */
    static List<Binding> declared(VirtualHost host) {
        return host.table().bindings().stream().sorted(ORDER).toList();
    }

    private static Map<String, @Nullable Object> row(Binding binding, TenantId tenant) {
        return ManagementJson.object(
                "source", binding.source(),
                "vhost", VirtualHosts.name(tenant),
                "destination", binding.destination(),
                "destination_type", binding.toQueue() ? "queue" : "exchange",
                "routing_key", binding.routingKey(),
                "arguments", Tables.json(binding.arguments()),
                "properties_key", key(binding));
    }

    /**
     * Returns the properties key, which identifies a binding among those with the same endpoints.
     */
    private static String key(Binding binding) {
        String key = escape(binding.routingKey());
        if (binding.arguments().isEmpty()) {
            return key.isEmpty() ? "~" : key;
        }
        ByteBuf table = Unpooled.buffer();
        binding.arguments().write(table);
        UUID hash = UUID.nameUUIDFromBytes(ByteBufUtil.getBytes(table));
        table.clear().writeLong(hash.getMostSignificantBits());
        table.writeLong(hash.getLeastSignificantBits());
        return key
                + "~"
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(ByteBufUtil.getBytes(table));
    }

    private static String escape(String routingKey) {
        return URLEncoder.encode(routingKey, StandardCharsets.UTF_8).replace("*", "%2A");
    }

    /**
     * Converts a requested properties key to the form of {@link #key}. Ansible and Hop do not
     * escape the routing key in it, and other clients escape other characters.
     */
    private static String normalize(String key) {
        int end = key.contains("~") ? key.indexOf('~') : key.length();
        String routingKey = LITERAL_PERCENT.matcher(key.substring(0, end)).replaceAll("%25");
        return escape(URLDecoder.decode(routingKey, StandardCharsets.UTF_8)) + key.substring(end);
    }

    private Binding find(Call call, TenantId tenant) {
        String requested = normalize(call.variable("key"));
        return all(hosts.of(tenant))
                .filter(isBetween(call).and(it -> key(it).equals(requested)))
                .findFirst()
                .orElseThrow(ApiException::notFound);
    }

    private Object show(Call call) {
        TenantId tenant = call.seenHost(hosts);
        return Listing.columns(call.query(), row(find(call, tenant), tenant));
    }

    private Object bind(Call call) {
        Principal actor = call.actor(hosts);
        Fields body = call.body();
        String routingKey = body.optional("routing_key");
        Binding binding =
                new Binding(
                        ExchangeRoutes.name(call, "source"),
                        isToQueue(call),
                        call.variable("destination"),
                        routingKey == null ? "" : routingKey,
                        Tables.of(body.object("arguments")));
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            client.call(binding(binding));
        }
        String key = URLEncoder.encode(key(binding), StandardCharsets.UTF_8);
        String destination = URLEncoder.encode(binding.destination(), StandardCharsets.UTF_8);
        return new Answer(201, null, destination + "/" + key);
    }

    /** Returns the AMQP method that creates a binding. */
    static Method binding(Binding it) {
        return it.toQueue()
                ? new QueueBind(
                        0, it.destination(), it.source(), it.routingKey(), false, it.arguments())
                : new ExchangeBind(
                        0, it.destination(), it.source(), it.routingKey(), false, it.arguments());
    }

    /** Returns the method that removes a binding. */
    static Method unbinding(Binding it) {
        return it.toQueue()
                ? new QueueUnbind(0, it.destination(), it.source(), it.routingKey(), it.arguments())
                : new ExchangeUnbind(
                        0, it.destination(), it.source(), it.routingKey(), false, it.arguments());
    }

    private Object unbind(Call call) {
        Principal actor = call.actor(hosts);
        Binding it = find(call, actor.tenant());
        Method request = unbinding(it);
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            client.call(request);
        }
        return Answer.NO_CONTENT;
    }
}
