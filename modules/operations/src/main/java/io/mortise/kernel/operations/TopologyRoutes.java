// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminJson;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.Validation;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ProtocolTopology;
import io.mortise.spi.protocol.ProtocolTopology.Actor;
import io.mortise.spi.protocol.ProtocolTopology.Check;
import io.mortise.spi.protocol.TopologyObject;
import io.mortise.spi.protocol.TopologyObject.BindingObject;
import io.mortise.spi.protocol.TopologyObject.ExchangeObject;
import io.mortise.spi.protocol.TopologyObject.PolicyObject;
import io.mortise.spi.protocol.TopologyObject.QueueObject;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * {@code /topology}: lists, checks, stores and deletes durable exchanges, queues, bindings and
 * policies, with typed arguments. The rights on the object itself are checked here, before the
 * plugin reveals anything about it. The plugin checks those that depend on its content.
 */
final class TopologyRoutes {
    private static final int MAX_VALIDATED = 1_000;
    private static final int POLICY_LOCKS = 64;
    private static final String PLANNED_EXCHANGES = "plannedExchanges";
    private static final String PLANNED_QUEUES = "plannedQueues";

    private final RunningProtocols protocols;

    private final QueueLosses losses;

    /** Held from the check of a policy's change to its commit, by the hash of the tenant. */
    private final List<ReentrantLock> policyLocks =
            Stream.generate(ReentrantLock::new).limit(POLICY_LOCKS).toList();

    private TopologyRoutes(RunningProtocols protocols, QueueLosses losses) {
        this.losses = losses;
        this.protocols = protocols;
    }

    /** Adds the routes. */
    static void add(AdminRouter router, RunningProtocols protocols, QueueLosses losses) {
        var routes = new TopologyRoutes(protocols, losses);
        Right right = Right.CHECKED_BY_HANDLER;
        router.route("GET", "/topology/{kind}", right, routes::list);
        router.route("PUT", "/topology/{kind}", right, routes::put);
        router.route("POST", "/topology/{kind}/validate", right, routes::validate);
        router.route("POST", "/topology/{kind}/delete", right, routes::delete);
    }

    /**
     * Refuses the request without a plugin, because an empty list would hide the stored objects.
     */
    private ProtocolTopology topology() {
        Collection<ProtocolTopology> running = protocols.with(ProtocolTopology.class).values();
        if (!running.isEmpty()) {
            return running.iterator().next();
        }
        throw new RefusedException(
                Reason.UNKNOWN_RESOURCE, "the plugin protocol-amqp does not run");
    }

    private Object list(AdminCall call) {
        TopologyKind kind = TopologyKind.of(call);
        Page<TopologyObject> page = Page.of(call.query("limit", "after"));
        ProtocolTopology topology = topology();
        if (isPolicy(kind)) {
            Right.toDescribeTenant().check(call);
        } else {
            call.principal(); // A caller that may not enter the tenant would get an empty list.
        }
        kind.all(topology, call.tenant())
                .forEach(
                        it -> {
                            String key = key(it);
                            if (page.wants(key) && isVisible(call, it)) {
                                page.offer(key, it);
                            }
                        });
        return page.answer("objects", kind::write);
    }

    /**
     * Uses a digest for a binding's routing key and arguments, because the key is sent in a URL.
     */
    private static String key(TopologyObject object) {
        return switch (object) {
            case ExchangeObject it -> it.name();
            case QueueObject it -> it.name();
            case PolicyObject it -> it.name();
            case BindingObject it ->
                    String.join(
                            "\1",
                            it.source(),
                            it.destination(),
                            UUID.nameUUIDFromBytes(
                                            AdminJson.ok(TopologyKind.BINDINGS.write(it)).body())
                                    .toString());
        };
    }

    private static boolean isVisible(AdminCall call, TopologyObject object) {
        return switch (object) {
            case ExchangeObject it ->
                    call.allows(Operation.DESCRIBE, ResourceType.EXCHANGE, it.name());
            case QueueObject it -> call.allows(Operation.DESCRIBE, ResourceType.QUEUE, it.name());
            case BindingObject it ->
                    call.allows(Operation.DESCRIBE, ResourceType.EXCHANGE, it.source())
                            && call.allows(
                                    Operation.DESCRIBE, destinationType(it), it.destination());
            case PolicyObject _ -> call.seesClients();
        };
    }

    private static ResourceType destinationType(BindingObject binding) {
        return binding.toQueue() ? ResourceType.QUEUE : ResourceType.EXCHANGE;
    }

    private static void requireChange(AdminCall call, TopologyObject object) {
        switch (object) {
            case ExchangeObject it ->
                    call.require(Operation.CONFIGURE, ResourceType.EXCHANGE, it.name());
            case QueueObject it -> call.require(Operation.CONFIGURE, ResourceType.QUEUE, it.name());
            case BindingObject it -> {
                call.require(Operation.READ, ResourceType.EXCHANGE, it.source());
                call.require(Operation.WRITE, destinationType(it), it.destination());
            }
            case PolicyObject it ->
                    (it.operator() ? Right.toBroker(Operation.ALTER) : Right.toDescribeTenant())
                            .check(call);
        }
    }

    static Actor actor(AdminCall call) {
        call.query();
        return new Actor(call.principal(), call.rights().host());
    }

    private static boolean isPolicy(TopologyKind kind) {
        return kind == TopologyKind.POLICIES || kind == TopologyKind.OPERATOR_POLICIES;
    }

    private static AdminCall.Body body(AdminCall call, TopologyKind kind, boolean guarded) {
        return call.body(guarded ? Guard.members(kind.members("force")) : kind.members());
    }

    private Object put(AdminCall call) {
        TopologyKind kind = TopologyKind.of(call);
        AdminCall.Body body = body(call, kind, isPolicy(kind));
        TopologyObject object = kind.read(body);
        requireChange(call, object);
        return object instanceof PolicyObject policy
                ? change(actor(call), policy, false, Guard.of(body))
                : Map.of("changed", topology().put(actor(call), object));
    }

    private Object delete(AdminCall call) {
        TopologyKind kind = TopologyKind.of(call);
        AdminCall.Body body = body(call, kind, true);
        TopologyObject object = kind.readIdentity(body);
        requireChange(call, object);
        boolean ifUnused = call.query("ifUnused").flag("ifUnused");
        var actor = new Actor(call.principal(), call.rights().host());
        if (object instanceof QueueObject queue) {
            return losses.delete(topology(), actor, queue, ifUnused, Guard.of(body));
        } else if (ifUnused) {
            throw AdminCall.invalid("'ifUnused' applies only to queues");
        }
        return object instanceof PolicyObject policy
                ? change(actor, policy, true, Guard.of(body))
                : losses.delete(topology(), actor, object, Guard.of(body));
    }

    private Object change(Actor actor, PolicyObject policy, boolean deletes, Guard guard) {
        ProtocolTopology topology = topology();
        Lock lock =
                policyLocks.get(Math.floorMod(actor.principal().tenant().hashCode(), POLICY_LOCKS));
        lock.lock();
        try {
            Loss loss =
                    losses.ofPolicy(
                            actor.principal().tenant(),
                            topology.tightenings(actor, policy, deletes));
            boolean changed = false;
            if (!guard.isPreview()) {
                guard.admitSideEffect(loss);
                changed = deletes ? topology.delete(actor, policy) : topology.put(actor, policy);
            }
            return guard.answer(Map.of("changed", changed), loss);
        } finally {
            lock.unlock();
        }
    }

    private Object validate(AdminCall call) {
        TopologyKind kind = TopologyKind.of(call);
        ProtocolTopology topology = topology();
        Actor actor = actor(call);
        String[] members =
                kind == TopologyKind.BINDINGS
                        ? kind.members(PLANNED_EXCHANGES, PLANNED_QUEUES)
                        : kind.members();
        // Outside the items, so that a plugin that is not ready makes the whole request temporary.
        topology.objects(call.tenant(), PolicyObject.class).close();
        return Validation.ofEach(
                call.bodies(members),
                MAX_VALIDATED,
                (body, result) -> {
                    TopologyObject object = kind.read(body);
                    if (!isVisible(call, object)) {
                        requireChange(call, object);
                    }
                    Check check = topology.check(actor, object, planned(body));
                    check.refusals()
                            .forEach((field, refusal) -> result.refuse(field, refusal.message()));
                    if (check.changes() && result.isValid()) {
                        requireChange(call, object);
                    }
                    result.put("changes", check.changes());
                });
    }

    private static List<TopologyObject> planned(AdminCall.Body body) {
        return Stream.concat(
                        planned(body, PLANNED_EXCHANGES, TopologyKind.EXCHANGES),
                        planned(body, PLANNED_QUEUES, TopologyKind.QUEUES))
                .toList();
    }

    private static Stream<TopologyObject> planned(
            AdminCall.Body body, String member, TopologyKind kind) {
        return body.objects(member, kind.members()).stream().map(kind::read);
    }
}
