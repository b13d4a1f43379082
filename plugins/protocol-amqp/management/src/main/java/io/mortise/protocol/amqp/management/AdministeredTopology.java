// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.ExchangeDelete;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.codec.method.QueueDelete;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.Policies;
import io.mortise.protocol.amqp.host.PolicyPreview;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.protocol.ExchangePublisher;
import io.mortise.spi.protocol.ProtocolTopology;
import io.mortise.spi.protocol.TopologyObject;
import io.mortise.spi.protocol.TopologyObject.BindingObject;
import io.mortise.spi.protocol.TopologyObject.ExchangeObject;
import io.mortise.spi.protocol.TopologyObject.PolicyObject;
import io.mortise.spi.protocol.TopologyObject.QueueObject;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists and changes exchanges, queues, bindings and policies for the broker's administration API.
 * Like RabbitMQ's management API, it declares and deletes through an {@link InProcessClient}, so
 * the checks and limits of clients apply. Thread-safe.
 */
public final class AdministeredTopology implements ProtocolTopology, ExchangePublisher {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(20);
    private static final int PERSISTENT = 2;

    private final ManagementContext inside;

    /**
     * Runs the in-process clients, which have no connection whose loop they could use. Created on
     * first use.
     */
    private @Nullable EventLoop loop;

    private boolean closed;

    public AdministeredTopology(ManagementContext inside) {
        this.inside = inside;
    }

    private LastingObjects stored(TenantId tenant) {
        return new LastingObjects(inside.hosts().findRecovered(tenant, RECOVERY_TIMEOUT));
    }

    @Override
    public <T extends TopologyObject> Stream<T> objects(TenantId tenant, Class<T> type) {
        return stored(tenant).all(type).map(type::cast);
    }

    @Override
    public Check check(Actor actor, TopologyObject object, List<TopologyObject> planned) {
        return new TopologyCheck(inside, stored(actor.principal().tenant()), actor)
                .run(object, planned);
    }

    @Override
    public boolean put(Actor actor, TopologyObject object) {
        var check = new TopologyCheck(inside, stored(actor.principal().tenant()), actor);
        if (!changes(check, object)) {
            return false;
        }
        if (object instanceof PolicyObject policy) {
            translatingErrors(
                    () ->
                            PolicyRoutes.put(
                                    policies(actor),
                                    LastingObjects.kind(policy),
                                    check.policyToStore(policy)));
        } else {
            send(actor, List.of(check.declaration()));
        }
        return true;
    }

    @Override
    public boolean delete(Actor actor, TopologyObject object) {
        LastingObjects stored = stored(actor.principal().tenant());
        return switch (object) {
            case ExchangeObject it ->
                    stored.hasExchange(it.name())
                            && send(actor, List.of(new ExchangeDelete(0, it.name(), false, false)));
            case QueueObject it ->
                    stored.hasQueue(it.name())
                            && send(
                                    actor,
                                    List.of(new QueueDelete(0, it.name(), false, false, false)));
            case BindingObject it ->
                    send(
                            actor,
                            stored.bindings(it).stream().map(BindingRoutes::unbinding).toList());
            case PolicyObject it -> {
                new TopologyCheck(inside, stored, actor).requirePolicymaker(it);
                yield stored.policy(it) != null
                        && policies(actor)
                                .delete(LastingObjects.kind(it), it.name(), Runnable::run)
                                .toCompletableFuture()
                                .join();
            }
        };
    }

    @Override
    public boolean deleteQueue(
            Actor actor, String name, boolean ifUnused, Supplier<CompletionStage<Long>> deletion) {
        LastingObjects stored = stored(actor.principal().tenant());
        new TopologyCheck(inside, stored, actor).requireConfigure(name);
        VirtualHost host = inside.hosts().of(actor.principal().tenant());
        DeclaredQueue queue = stored.hasQueue(name) ? host.queue(name) : null;
        if (queue == null) {
            return false;
        }
        // The broker's queue does not count consumers without credit.
        Supplier<CompletionStage<Long>> checked =
                () ->
                        ifUnused && queue.hasConsumers()
                                ? CompletableFuture.failedFuture(
                                        new RefusedException(
                                                Reason.IN_USE,
                                                "queue '" + name + "' has consumers"))
                                : deletion.get();
        translatingErrors(
                () -> {
                    // The connection checks that the actor may use the virtual host.
                    try (InProcessClient _ = connect(actor)) {
                        host.delete(queue, checked, loop()).toCompletableFuture().join();
                    }
                });
        return true;
    }

    @Override
    public @Nullable String topicOfExchange(TenantId tenant, String name) {
        Exchange exchange = stored(tenant).anyExchange(name);
        String topic = exchange == null ? null : Addresses.topic(exchange);
        return topic != null && name.equals(Addresses.exchangeOfTopic(topic)) ? topic : null;
    }

    @Override
    public List<Tightening> tightenings(Actor actor, PolicyObject policy, boolean deleted) {
        var check = new TopologyCheck(inside, stored(actor.principal().tenant()), actor);
        if (deleted) {
            check.requirePolicymaker(policy);
        } else if (!changes(check, policy)) {
            return List.of();
        }
        return new PolicyPreview(
                        inside.hosts().of(actor.principal().tenant()),
                        LastingObjects.kind(policy),
                        policy.name(),
                        deleted ? null : check.policyToStore(policy))
                .tightenings();
    }

    /** Returns false if the object exists as given. Throws if it cannot be stored. */
    private static boolean changes(TopologyCheck check, TopologyObject object) {
        Check result = check.run(object, List.of());
        if (!result.refusals().isEmpty()) {
            Map.Entry<String, Refusal> first = result.refusals().entrySet().iterator().next();
            String field = first.getKey().isEmpty() ? "" : first.getKey() + ": ";
            throw new RefusedException(
                    first.getValue().reason(), field + first.getValue().message());
        }
        return result.changes();
    }

    @Override
    public boolean publish(
            Actor actor,
            String exchange,
            String routingKey,
            Map<String, @Nullable Object> headers,
            byte[] payload) {
        if (exchange.getBytes(UTF_8).length > TopologyCheck.MAX_NAME_BYTES
                || routingKey.getBytes(UTF_8).length > TopologyCheck.MAX_NAME_BYTES) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "an exchange name or a routing key may have at most "
                            + TopologyCheck.MAX_NAME_BYTES
                            + " bytes");
        }
        var method =
                new BasicPublish(
                        0, exchange.equals("amq.default") ? "" : exchange, routingKey, true, false);
        BasicProperties properties = persistent(headers);
        try (ClientQuota quota = inside.broker().quotas().attach(actor.principal().tenant())) {
            // The client charges the message, but closes before it would wait.
            quota.admitPublish(0);
        }
        try (InProcessClient client = connect(actor)) {
            InProcessClient.Reply reply = client.publish(method, properties, payload);
            if (!(reply.method() instanceof BasicAck)) {
                throw new RefusedException(
                        Reason.QUOTA_EXCEEDED,
                        "the message was not confirmed; a queue or a disk may be full");
            }
            return !reply.returned();
        } catch (AmqpException | CompletionException failure) {
            throw translated(failure);
        }
    }

    private BasicProperties persistent(Map<String, @Nullable Object> headers) {
        BasicProperties.Builder properties = BasicProperties.NONE.change();
        properties.number(Property.DELIVERY_MODE, PERSISTENT);
        if (!headers.isEmpty()) {
            try {
                properties.headers(
                        TypedArguments.table(
                                headers,
                                inside.settings().maxFrameBytes()
                                        - TopologyCheck.FRAME_RESERVE_BYTES));
            } catch (IllegalArgumentException invalid) {
                throw new RefusedException(
                        Reason.INVALID_REQUEST, "headers: " + invalid.getMessage());
            }
        }
        return properties.build();
    }

    private Policies policies(Actor actor) {
        return inside.hosts().of(actor.principal().tenant()).policies();
    }

    /** Sends methods as the actor, and returns false if there are none. */
    private boolean send(Actor actor, List<Method> methods) {
        if (methods.isEmpty()) {
            return false;
        }
        translatingErrors(
                () -> {
                    try (InProcessClient client = connect(actor)) {
                        methods.forEach(client::call);
                    }
                });
        return true;
    }

    private InProcessClient connect(Actor actor) {
        var caller =
                new Caller(
                        actor.principal(),
                        actor.principal().name(),
                        InetSocketAddress.createUnresolved(actor.host(), 0),
                        loop(),
                        inside.broker().security(),
                        inside.hosts());
        return inside.connect(caller, actor.principal());
    }

    private static void translatingErrors(Runnable action) {
        try {
            action.run();
        } catch (AmqpException | CompletionException failure) {
            throw translated(failure);
        }
    }

    private static RuntimeException translated(RuntimeException failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof AmqpException refused) {
            return new RefusedException(
                    reason(refused.code()), String.valueOf(refused.getMessage()));
        } else if (cause instanceof ApiException late) {
            return new RefusedException(Reason.BUSY, String.valueOf(late.getMessage()));
        }
        return failure;
    }

    private static Reason reason(ReplyCode code) {
        return switch (code) {
            case ACCESS_REFUSED -> Reason.NOT_AUTHORIZED;
            case NOT_FOUND -> Reason.UNKNOWN_RESOURCE;
            case RESOURCE_LOCKED -> Reason.IN_USE;
            case CONNECTION_FORCED, RESOURCE_ERROR, INTERNAL_ERROR -> Reason.NOT_READY;
            default -> Reason.INVALID_REQUEST;
        };
    }

    private synchronized EventLoop loop() {
        if (closed) {
            throw new RefusedException(Reason.SHUTTING_DOWN, "protocol-amqp is stopping");
        } else if (loop == null) {
            loop = new DefaultEventLoop((Executor) inside.context().scheduler()::execute);
        }
        return loop;
    }

    /** Stops the event loop. Later changes are refused. */
    public void close() throws InterruptedException {
        EventLoop started;
        synchronized (this) {
            closed = true;
            started = loop;
        }
        if (started != null) {
            started.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            started.awaitTermination(5, TimeUnit.SECONDS);
        }
    }
}
