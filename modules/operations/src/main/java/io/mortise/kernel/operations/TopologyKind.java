// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolTopology;
import io.mortise.spi.protocol.TopologyObject;
import io.mortise.spi.protocol.TopologyObject.BindingObject;
import io.mortise.spi.protocol.TopologyObject.ExchangeObject;
import io.mortise.spi.protocol.TopologyObject.PolicyObject;
import io.mortise.spi.protocol.TopologyObject.QueueObject;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The kinds of objects below {@code /topology}, with their form in JSON. */
enum TopologyKind {
    EXCHANGES("exchanges", ExchangeObject.class, "name", "type", "internal", "arguments"),
    QUEUES("queues", QueueObject.class, "name", "arguments"),
    BINDINGS(
            "bindings",
            BindingObject.class,
            "source",
            "destination",
            "destinationType",
            "routingKey",
            "arguments"),
    POLICIES(
            "policies", PolicyObject.class, "name", "pattern", "applyTo", "priority", "definition"),
    OPERATOR_POLICIES(
            "operatorPolicies",
            PolicyObject.class,
            "name",
            "pattern",
            "applyTo",
            "priority",
            "definition");

    private enum Destination {
        QUEUE,
        EXCHANGE
    }

    private final String segment;
    private final Class<? extends TopologyObject> type;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> members;

    TopologyKind(String segment, Class<? extends TopologyObject> type, String... members) {
        this.segment = segment;
        this.type = type;
        this.members = List.of(members);
    }

    /** Returns the kind in the request's path. */
    static TopologyKind of(AdminCall call) {
        for (TopologyKind kind : values()) {
            if (kind.segment.equals(call.variable("kind"))) {
                return kind;
            }
        }
        throw AdminCall.invalid(
                "unknown kind '%s'; known: %s"
                        .formatted(
                                call.variable("kind"),
                                Stream.of(values()).map(TopologyKind::segment).toList()));
    }

    String segment() {
        return segment;
    }

    /** Returns the members of an object in a request, and the given further ones. */
    String[] members(String... more) {
        return Stream.concat(members.stream(), Stream.of(more)).toArray(String[]::new);
    }

    Stream<? extends TopologyObject> all(ProtocolTopology topology, TenantId tenant) {
        return topology.objects(tenant, type)
                .filter(
                        it ->
                                !(it instanceof PolicyObject policy)
                                        || policy.operator() == (this == OPERATOR_POLICIES));
    }

    /** Reads an object that is to be stored. */
    TopologyObject read(AdminCall.Body body) {
        if (type == PolicyObject.class) {
            body.text("pattern"); // An empty pattern matches everything, so it is no default.
        }
        return readIdentity(body);
    }

    /** Reads an object of which only the identifying members are required. */
    TopologyObject readIdentity(AdminCall.Body body) {
        return switch (this) {
            case EXCHANGES ->
                    new ExchangeObject(
                            body.text("name"),
                            text(body, "type", "direct"),
                            body.flag("internal"),
                            body.table("arguments"));
            case QUEUES -> new QueueObject(body.text("name"), body.table("arguments"));
            case BINDINGS ->
                    new BindingObject(
                            body.text("source"),
                            body.text("destination"),
                            body.choice("destinationType", Destination.class, Destination.QUEUE)
                                    == Destination.QUEUE,
                            text(body, "routingKey", ""),
                            body.table("arguments"));
            case POLICIES, OPERATOR_POLICIES ->
                    new PolicyObject(
                            body.text("name"),
                            this == OPERATOR_POLICIES,
                            text(body, "pattern", ""),
                            text(body, "applyTo", "all"),
                            body.number("priority", 0),
                            body.table("definition"));
        };
    }

    private static String text(AdminCall.Body body, String member, String fallback) {
        return Objects.requireNonNullElse(body.optional(member), fallback);
    }

    /** Returns an object as a request would give it. */
    Map<String, Object> write(TopologyObject object) {
        List<Object> values =
                switch (object) {
                    case ExchangeObject it ->
                            List.of(it.name(), it.type(), it.internal(), it.arguments());
                    case QueueObject it -> List.of(it.name(), it.arguments());
                    case BindingObject it ->
                            List.of(
                                    it.source(),
                                    it.destination(),
                                    it.toQueue() ? "queue" : "exchange",
                                    it.routingKey(),
                                    it.arguments());
                    case PolicyObject it ->
                            List.of(
                                    it.name(),
                                    it.pattern(),
                                    it.applyTo(),
                                    it.priority(),
                                    it.definition());
                };
        Map<String, Object> row = new LinkedHashMap<>();
        for (int i = 0; i < values.size(); i++) {
            row.put(members.get(i), values.get(i));
        }
        return row;
    }
}
