// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.handler.Declarations;
import io.mortise.protocol.amqp.host.DeadLetterRights;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.Policies;
import io.mortise.protocol.amqp.host.Policy;
import io.mortise.protocol.amqp.host.StreamArguments;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ProtocolTopology.Actor;
import io.mortise.spi.protocol.ProtocolTopology.Check;
import io.mortise.spi.protocol.TopologyObject;
import io.mortise.spi.protocol.TopologyObject.BindingObject;
import io.mortise.spi.protocol.TopologyObject.ExchangeObject;
import io.mortise.spi.protocol.TopologyObject.PolicyObject;
import io.mortise.spi.protocol.TopologyObject.QueueObject;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares one object with a virtual host, and finds why it could not be stored. It is stricter
 * than a redeclaration by a client, which ignores the arguments that the broker does not know.
 */
final class TopologyCheck {
    static final int MAX_NAME_BYTES = 255;

    /** The room in a method's frame for everything but its arguments. */
    static final int FRAME_RESERVE_BYTES = 1_024;

    private static final String ARGUMENTS = "arguments";
    private static final String QUEUE_TYPE = "x-queue-type";

    private final ManagementContext inside;
    private final LastingObjects stored;
    private final Actor actor;
    private final String hostName;
    private final Map<String, Refusal> refusals = new LinkedHashMap<>();

    /** The component to which an exception is attributed. */
    private String field = "";

    private @Nullable Method declaration;

    TopologyCheck(ManagementContext inside, LastingObjects stored, Actor actor) {
        this.inside = inside;
        this.stored = stored;
        this.actor = actor;
        this.hostName = VirtualHosts.name(actor.principal().tenant());
    }

    /** Checks the object. Call it once. */
    Check run(TopologyObject object, List<TopologyObject> planned) {
        try {
            boolean changes =
                    switch (object) {
                        case ExchangeObject exchange -> exchange(exchange);
                        case QueueObject queue -> queue(queue);
                        case BindingObject binding -> binding(binding, planned);
                        case PolicyObject policy -> policy(policy);
                    };
            return new Check(changes, refusals);
        } catch (AmqpException | IllegalArgumentException | ApiException invalid) {
            refusals.put(
                    field,
                    new Refusal(Reason.INVALID_REQUEST, String.valueOf(invalid.getMessage())));
        } catch (RefusedException refused) {
            refusals.put(field, refused.refusal());
        }
        return new Check(true, refusals);
    }

    /** Returns the method that creates the new exchange, queue or binding that was accepted. */
    Method declaration() {
        return Objects.requireNonNull(declaration);
    }

    private boolean exchange(ExchangeObject wanted) {
        checkNewName(wanted.name());
        ExchangeDeclare method = declaration(wanted);
        field = ExchangeType.of(wanted.type()) == null ? "type" : ARGUMENTS;
        Exchange exchange = Declarations.exchange(method);
        Declarations.checkNew(exchange, hostName);
        Exchange current = stored.anyExchange(wanted.name());
        if (current != null) {
            field = "name";
            requireLasting(LastingObjects.lasts(current), "exchange", wanted.name());
            String what = "exchange '" + wanted.name() + "'";
            compare(what, "type", current.type().wireName(), wanted.type());
            compare(what, "internal", current.internal(), wanted.internal());
            compareArguments(what, TypedArguments.of(current.arguments()), wanted.arguments());
            return !refusals.isEmpty();
        }
        String alternate = exchange.alternate();
        if (alternate != null) {
            require(Operation.READ, ResourceType.EXCHANGE, wanted.name());
            requireWrite(alternate);
        }
        declaration = method;
        return true;
    }

    private ExchangeDeclare declaration(ExchangeObject wanted) {
        return new ExchangeDeclare(
                0,
                wanted.name(),
                wanted.type(),
                false,
                true,
                false,
                wanted.internal(),
                false,
                table(wanted.arguments()));
    }

    private boolean queue(QueueObject wanted) {
        checkNewName(wanted.name());
        FieldTable arguments = table(wanted.arguments());
        DeclaredQueue.Request request =
                new DeclaredQueue.Request(wanted.name(), true, false, null, arguments)
                        .typed(inside.hosts().metadata(actor.principal().tenant()));
        DeclaredQueue current = stored.anyQueue(wanted.name());
        if (current != null) {
            field = "name";
            requireLasting(LastingObjects.lasts(current), "queue", wanted.name());
            // The queue may be older than the default queue type of its virtual host.
            if (!withType(current.arguments()).equals(withType(arguments))) {
                compareArguments(
                        "queue '" + wanted.name() + "'",
                        withType(current.arguments()),
                        withType(request.arguments()));
            }
            return !refusals.isEmpty();
        }
        Declarations.checkNew(request, hostName);
        VirtualHost host = stored.host();
        if (wanted.arguments().get("x-dead-letter-exchange") instanceof String exchange) {
            require(Operation.READ, ResourceType.QUEUE, wanted.name());
            requireWrite(exchange);
            refuseIf(deadLetterRights().refusalOfQueue(host, request));
        }
        if (host != null
                && StreamArguments.isStream(request.arguments())
                && host.streams().wouldReplaceMessages(wanted.name())) {
            field = "name";
            throw new RefusedException(
                    Reason.IN_USE,
                    "the new stream would replace the topic '%s', which has messages"
                            .formatted(Addresses.topicOfStream(wanted.name())));
        }
        declaration =
                new QueueDeclare(0, wanted.name(), false, true, false, false, false, arguments);
        return true;
    }

    /** Names the type of a classic queue, which some clients do and others do not. */
    private static Map<String, @Nullable Object> withType(FieldTable arguments) {
        Map<String, @Nullable Object> values = TypedArguments.of(arguments);
        values.putIfAbsent(QUEUE_TYPE, "classic");
        return values;
    }

    private boolean binding(BindingObject wanted, List<TopologyObject> planned) {
        checkName("source", wanted.source());
        checkName("destination", wanted.destination());
        checkLength("routingKey", wanted.routingKey());
        var binding =
                new Binding(
                        wanted.source(),
                        wanted.toQueue(),
                        wanted.destination(),
                        wanted.routingKey(),
                        table(wanted.arguments()));
        if (!stored.bindings(wanted).isEmpty()) {
            return false;
        }
        var ends = new RoutingTable();
        Exchange source = end("source", wanted.source(), planned);
        ends.add(source);
        if (wanted.toQueue()) {
            checkQueueExists(wanted.destination(), planned);
            ends.addQueue(wanted.destination());
        } else {
            ends.add(end("destination", wanted.destination(), planned));
        }
        field = source.matching() == ExchangeType.HEADERS ? ARGUMENTS : "routingKey";
        ends.check(binding, hostName);
        checkTopicPermission(source, wanted.routingKey());
        declaration = BindingRoutes.binding(binding);
        return true;
    }

    private Exchange end(String component, String name, List<TopologyObject> planned) {
        field = component;
        Exchange current = stored.anyExchange(name);
        if (current != null) {
            requireLasting(LastingObjects.lasts(current), "exchange", name);
            return current;
        }
        for (TopologyObject each : planned) {
            if (each instanceof ExchangeObject exchange && exchange.name().equals(name)) {
                return Declarations.exchange(declaration(exchange));
            }
        }
        throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no exchange '" + name + "'");
    }

    private void checkQueueExists(String name, List<TopologyObject> planned) {
        field = "destination";
        DeclaredQueue current = stored.anyQueue(name);
        if (current != null) {
            requireLasting(LastingObjects.lasts(current), "queue", name);
        } else if (planned.stream()
                .noneMatch(it -> it instanceof QueueObject queue && queue.name().equals(name))) {
            throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no queue '" + name + "'");
        }
    }

    private void checkTopicPermission(Exchange source, String key) {
        VirtualHost host = stored.host();
        Principal principal = actor.principal();
        if (host != null
                && source.type() == ExchangeType.TOPIC
                && !principal.isBroker()
                && !host.topicPermissions()
                        .allow(principal.name(), source.name(), Operation.READ, key)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "the topic permissions of user '%s' do not allow reading '%s' from exchange '%s'"
                            .formatted(principal.name(), key, source.name()));
        }
    }

    private boolean policy(PolicyObject wanted) {
        if (wanted.equals(stored.policy(wanted))) {
            return false;
        }
        checkName("name", wanted.name());
        field = "applyTo";
        Policy.Target target = Policy.Target.of(wanted.applyTo());
        field = "pattern";
        // With a definition that is always valid, only the pattern can be refused.
        Policies.check(
                Policies.Kind.POLICY,
                new Policy(wanted.name(), wanted.pattern(), target, 0, Map.of("max-length", 0L)));
        field = "definition";
        Policies.check(LastingObjects.kind(wanted), toPolicy(wanted));
        table(wanted.definition(), "definition");
        field = "";
        requirePolicymaker(wanted);
        refuseIf(PolicyRoutes.refusal(deadLetterRights(), stored.host(), toPolicy(wanted)));
        return true;
    }

    private DeadLetterRights deadLetterRights() {
        return inside.hosts()
                .deadLetterRights(actor.principal(), actor.host(), /* needsGrants= */ true);
    }

    private static void refuseIf(@Nullable String refusal) {
        if (refusal != null) {
            throw new RefusedException(Reason.NOT_AUTHORIZED, refusal);
        }
    }

    /** Returns the policy, with the actor as the author of its dead letter route. */
    Policy policyToStore(PolicyObject wanted) {
        return PolicyRoutes.withAuthor(deadLetterRights(), toPolicy(wanted));
    }

    private static Policy toPolicy(PolicyObject wanted) {
        return PolicyRoutes.policy(
                wanted.name(),
                new Fields(
                        ManagementJson.object(
                                "pattern",
                                wanted.pattern(),
                                "apply-to",
                                wanted.applyTo(),
                                "priority",
                                wanted.priority(),
                                "definition",
                                wanted.definition())));
    }

    void requireConfigure(String queue) {
        require(Operation.CONFIGURE, ResourceType.QUEUE, queue);
    }

    /** The kernel reserves operator policies for the broker's administrators, in every tenant. */
    void requirePolicymaker(PolicyObject policy) {
        if (!policy.operator()) {
            require(Tag.POLICYMAKER.needed(), ResourceType.CLUSTER, Tag.RESOURCE);
        }
    }

    private FieldTable table(Map<String, @Nullable Object> arguments) {
        return table(arguments, ARGUMENTS);
    }

    private FieldTable table(Map<String, @Nullable Object> values, String component) {
        field = component;
        return TypedArguments.table(
                values, inside.settings().maxFrameBytes() - FRAME_RESERVE_BYTES);
    }

    private void checkNewName(String name) {
        checkName("name", name);
        if (DefinitionRoutes.isSystem(name)) {
            throw new IllegalArgumentException(
                    "names that begin with 'amq.' are reserved for the broker");
        }
    }

    /** Refuses the names that AMQP would shorten or replace. */
    private void checkName(String component, String name) {
        checkLength(component, name);
        if (name.isEmpty() || name.chars().anyMatch(it -> it == '\n' || it == '\r' || it == 0)) {
            throw new IllegalArgumentException(
                    "a name cannot be empty, or contain a line break or NUL");
        }
    }

    private void checkLength(String component, String text) {
        field = component;
        if (text.getBytes(UTF_8).length > MAX_NAME_BYTES) {
            throw new IllegalArgumentException(
                    "'%s' has more than %d bytes".formatted(component, MAX_NAME_BYTES));
        }
    }

    private static void requireLasting(boolean lasts, String kind, String name) {
        if (!lasts) {
            throw new RefusedException(
                    Reason.RESOURCE_EXISTS,
                    "%s '%s' belongs to its clients: it is transient, exclusive, auto-delete or server-named"
                            .formatted(kind, name));
        }
    }

    private void compareArguments(
            String what,
            Map<String, @Nullable Object> current,
            Map<String, @Nullable Object> wanted) {
        Set<String> names = new TreeSet<>(current.keySet());
        names.addAll(wanted.keySet());
        for (String name : names) {
            if (current.containsKey(name) != wanted.containsKey(name)
                    || !Objects.equals(current.get(name), wanted.get(name))) {
                refuseChange(what, ARGUMENTS + "." + name, text(current, name), text(wanted, name));
            }
        }
    }

    private static String text(Map<String, @Nullable Object> arguments, String name) {
        Object value = arguments.get(name);
        return value instanceof String
                ? "'" + value + "'"
                : arguments.containsKey(name) ? String.valueOf(value) : "none";
    }

    private void compare(String what, String component, Object current, Object wanted) {
        if (!current.equals(wanted)) {
            refuseChange(what, component, current, wanted);
        }
    }

    private void refuseChange(String what, String component, Object current, Object wanted) {
        refusals.put(
                component,
                new Refusal(
                        Reason.RESOURCE_EXISTS,
                        "%s cannot change from %s to %s in place; use another name, or delete it first"
                                .formatted(what, current, wanted)));
    }

    private void requireWrite(String exchange) {
        require(
                Operation.WRITE,
                ResourceType.EXCHANGE,
                exchange.isEmpty() ? "amq.default" : exchange);
    }

    private void require(Operation operation, ResourceType type, String name) {
        Security security = inside.broker().security();
        if (!security.allowed(actor.principal(), actor.host(), operation, type, name)) {
            security.refused(actor.principal(), actor.host(), operation, type, name);
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "user '%s' needs the right to %s the %s '%s' (mortise acl add)"
                            .formatted(
                                    actor.principal().name(),
                                    operation.name().toLowerCase(Locale.ROOT),
                                    type.name().toLowerCase(Locale.ROOT),
                                    name));
        }
    }
}
