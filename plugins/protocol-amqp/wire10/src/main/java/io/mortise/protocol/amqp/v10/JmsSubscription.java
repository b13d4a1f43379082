// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.handler.Access;
import io.mortise.protocol.amqp.handler.Names;
import io.mortise.protocol.amqp.handler.Topology;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.FieldConversion;
import io.mortise.protocol.amqp.v10.message.NodeAddress;
import io.mortise.spi.queue.Selector;
import io.netty.channel.EventLoop;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Attaches a link to a topic through the queue that stands for its subscription. The queue's
 * arguments hold the topic and the selector.
 */
final class JmsSubscription {
    /** The argument with the topic's address. A queue without it is never replaced or deleted. */
    private static final String TOPIC = "x-mortise-topic";

    /** RabbitMQ's prefix for the queue of a receiver with an address of version 1. */
    private static final String GENERATED = "amq.gen";

    private static final String GLOBAL = "global";

    /** The attempts to join a shared subscription whose last consumer keeps leaving. */
    private static final int MAX_ATTEMPTS = 100;

    private final SendingLink link;
    private final Amqp10Connection connection;
    private final Topology topology;
    private final Source source;
    private final boolean shared;
    private final DeclaredQueue.Request wanted;
    private final Binding binding;
    private final NodeAddress.Kind kind;
    private boolean created;
    private int attempts;

    JmsSubscription(
            SendingLink link, Source source, NodeAddress topic, @Nullable Selector selector) {
        this.link = link;
        this.connection = link.connection();
        this.topology = link.services().topology();
        this.source = source;
        this.kind = topic.kind();
        this.shared = FieldConversion.contains(source.getCapabilities(), "shared");
        boolean durable =
                source.getDurable() != null && source.getDurable() != TerminusDurability.NONE;
        boolean named = durable || shared;
        String name =
                named
                        ? queueName(
                                link,
                                durable,
                                FieldConversion.contains(source.getCapabilities(), GLOBAL))
                        : Names.random(
                                kind.isTopic() ? "jms.subscriber" : GENERATED,
                                link.services().context().random());
        FieldTable arguments = FieldTable.of(Map.of(TOPIC, topic.path()));
        this.wanted =
                new DeclaredQueue.Request(
                        name,
                        durable,
                        !durable,
                        named ? null : connection,
                        selector == null
                                ? arguments
                                : arguments.with(DeclaredQueue.SELECTOR, selector.text()));
        this.binding = binding(topic, name);
    }

    /**
     * The part of a link's name after {@code |} only distinguishes the consumers of a subscription.
     */
    private static String queueName(SendingLink link, boolean durable, boolean global) {
        String client =
                global
                        ? ""
                        : link.connection()
                                .handshake()
                                .containerId()
                                .replace("%", "%25")
                                .replace(".", "%2E");
        return NodeAddress.checkName(
                (durable ? "jms.durable." : "jms.shared.")
                        + client
                        + "."
                        + link.name().split("\\|", 2)[0]);
    }

    private static Binding binding(NodeAddress topic, String queue) {
        return new Binding(topic.exchange(), true, queue, topic.key(), FieldTable.EMPTY);
    }

    /** Checks that the client may read the topic of a subscription. */
    static void checkTopic(Amqp10Connection connection, Binding binding) {
        Access access = connection.services().access();
        access.readExchange(connection, binding.source());
        access.readKey(connection, connection.enteredHost(), binding);
    }

    /**
     * Attaches a link without a source to its durable subscription. JMS clients then close it to
     * unsubscribe.
     */
    static void reattach(SendingLink link, Attach request) {
        Amqp10Connection connection = link.connection();
        String name =
                queueName(
                        link,
                        true,
                        FieldConversion.contains(request.getDesiredCapabilities(), GLOBAL));
        link.services().access().readQueue(connection, name);
        DeclaredQueue queue = Topology.find(connection, connection.enteredHost(), name);
        String topic = topicOf(queue);
        Source source =
                new Source()
                        .setAddress(topic)
                        .setDurable(TerminusDurability.UNSETTLED_STATE)
                        .setExpiryPolicy(TerminusExpiryPolicy.NEVER)
                        .setCapabilities(Symbol.valueOf("topic"));
        link.open(
                source,
                new ConsumerSource(
                        link,
                        queue,
                        binding(NodeAddress.parse(topic, NodeAddress.Kind.TOPIC), name),
                        null,
                        0,
                        true));
        unsubscribeAtClose(link, name);
    }

    private static String topicOf(DeclaredQueue queue) {
        FieldValue topic = queue.arguments().get(TOPIC);
        if (topic == null || queue.isStream()) {
            throw new ConditionException(
                    AmqpError.PRECONDITION_FAILED,
                    "queue '" + queue.name() + "' exists, and is not a subscription");
        }
        return String.valueOf(topic.value());
    }

    private static void unsubscribeAtClose(SendingLink link, String name) {
        link.atClose(
                () -> link.services().topology().deleteQueue(link.connection(), name, true, false));
    }

    void attach(int priority) {
        VirtualHost host = connection.enteredHost();
        EventLoop loop = connection.executor();
        link.services().access().readQueue(connection, wanted.name());
        checkTopic(connection, binding);
        if (host.table().exchange(binding.source()) == null) {
            throw new ConditionException(
                    AmqpError.NOT_FOUND,
                    "no " + Names.of("exchange", binding.source(), host.name()));
        }
        CompletionStage<?> deletion = host.autoDeletions().ofQueue(wanted.name());
        // The binding is added at each attach, because a crash may have followed the declaration.
        CompletionStage<Void> ready =
                (deletion == null ? Link.DONE : deletion)
                        .thenComposeAsync(_ -> declare(), loop)
                        .thenComposeAsync(
                                _ ->
                                        host.table().has(binding)
                                                ? Link.DONE
                                                : topology.bind(connection, binding),
                                loop)
                        .whenCompleteAsync(
                                (_, failure) -> {
                                    if (created
                                            && !wanted.durable()
                                            && (failure != null || !connection.isOpen())) {
                                        TerminusResolver.deleteTemporary(
                                                connection, wanted.name(), true);
                                    }
                                },
                                loop);
        link.await(
                ready.handle((_, failure) -> Optional.ofNullable(failure)),
                failure -> {
                    if (failure.isPresent()) {
                        retryOrFail(failure.get(), priority);
                    } else if (!join(host, priority)) {
                        retryOrFail(Topology.missing(host, wanted.name()), priority);
                    }
                });
    }

    /**
     * Starts consuming. Returns false if the queue has been deleted meanwhile, or is about to be.
     */
    private boolean join(VirtualHost host, int priority) {
        ConsumerSource consumer;
        synchronized (host.autoDeletions().membershipLock()) {
            if (host.autoDeletions().ofQueue(wanted.name()) != null || !host.table().has(binding)) {
                return false;
            }
            DeclaredQueue queue = Topology.find(connection, host, wanted.name());
            if (!isSame(queue)) {
                return false;
            }
            consumer = new ConsumerSource(link, queue, binding, null, priority, !shared);
        }
        link.open(source, consumer);
        if (wanted.durable()) {
            unsubscribeAtClose(link, wanted.name());
        }
        return true;
    }

    /**
     * Creates a shared subscription again if it has ended with its last consumer during the attach.
     */
    private void retryOrFail(Throwable failure, int priority) {
        boolean deleted = ConditionException.of(failure).condition().equals(AmqpError.NOT_FOUND);
        if (deleted && shared && !wanted.durable() && ++attempts < MAX_ATTEMPTS) {
            created = false;
            attach(priority);
        } else {
            link.fail(failure);
        }
    }

    /**
     * Creates the queue. An unused subscription to another topic or with another selector is
     * replaced (JMS 2.0, 8.3.3).
     */
    private CompletionStage<?> declare() {
        DeclaredQueue existing = connection.enteredHost().queue(wanted.name());
        if (existing != null && isSame(existing)) {
            return Link.DONE;
        }
        topology.checkBinding(connection, binding);
        CompletionStage<?> vacant =
                existing == null
                        ? Link.DONE
                        : topology.deleteQueue(connection, wanted.name(), true, false);
        return vacant.thenComposeAsync(
                        _ -> topology.declareQueue(connection, declaration(), !isGenerated()),
                        connection.executor())
                .thenAccept(
                        made -> {
                            created = made.created();
                            if (!isSame(made.queue())) {
                                throw new ConditionException(
                                        AmqpError.RESOURCE_LOCKED,
                                        "subscription '"
                                                + wanted.name()
                                                + "' is in use for another topic");
                            }
                        });
    }

    private boolean isGenerated() {
        return wanted.name().startsWith(GENERATED);
    }

    private DeclaredQueue.Request declaration() {
        return isGenerated() ? wanted : TerminusResolver.withDefaults(connection, wanted, kind);
    }

    private boolean isSame(DeclaredQueue queue) {
        return topicOf(queue).equals(requireNonNull(wanted.arguments().get(TOPIC)).value())
                && Objects.equals(
                        queue.arguments().get(DeclaredQueue.SELECTOR),
                        wanted.arguments().get(DeclaredQueue.SELECTOR));
    }
}
