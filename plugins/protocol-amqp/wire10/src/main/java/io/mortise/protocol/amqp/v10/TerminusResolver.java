// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.handler.Names;
import io.mortise.protocol.amqp.handler.Topology;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.StreamArguments;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.NodeAddress;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.DeleteOnClose;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Finds or creates the node that a new link addresses, and attaches the link to it. */
final class TerminusResolver {

    private TerminusResolver() {}

    /**
     * Answers an attach, possibly after a declaration.
     *
     * @param frame the bytes of the attach
     */
    static void attach(Link link, Attach request, byte[] frame) {
        if (request.getUnsettled() != null && !request.getUnsettled().isEmpty()) {
            throw ConditionException.notImplemented("resuming a link with unsettled deliveries");
        }
        switch (link) {
            case ReceivingLink receiving -> attachTarget(receiving, request.getTarget());
            case SendingLink sending -> attachSource(sending, request, frame);
        }
    }

    private static void attachTarget(ReceivingLink link, @Nullable Terminus terminus) {
        if (terminus instanceof Coordinator coordinator) {
            TransactionCoordinator.attach(link, coordinator);
            return;
        }
        Target target = terminus instanceof Target given ? given : new Target();
        NodeAddress.Kind kind = NodeAddress.Kind.ofCapabilities(target.getCapabilities());
        if (target.isDynamic()) {
            link.await(
                    createDynamic(link, kind),
                    address ->
                            link.open(
                                    target.setAddress(address.path())
                                            .setDynamicNodeProperties(lifetime()),
                                    new PublishReceiver(link, address)));
        } else if (target.getAddress() == null || target.getAddress().isEmpty()) {
            link.open(target, new PublishReceiver(link, null));
        } else if (target.getAddress().equals(ManagementNode.ADDRESS)) {
            ManagementNode.attach(link, target);
        } else {
            NodeAddress address = NodeAddress.parse(target.getAddress(), kind);
            link.services().router().exchange(link.connection(), address.exchange());
            CompletionStage<?> found =
                    address.isOneQueue() ? findOrCreate(link.connection(), address) : Link.DONE;
            link.await(found, _ -> link.open(target, new PublishReceiver(link, address)));
        }
    }

    private static void attachSource(SendingLink link, Attach request, byte[] frame) {
        Source source = request.getSource();
        if (source == null) {
            JmsSubscription.reattach(link, request);
            return;
        }
        SourceFilters filters = SourceFilters.of(source, frame, link.connection());
        NodeAddress.Kind kind = NodeAddress.Kind.ofCapabilities(source.getCapabilities());
        int priority =
                request.getProperties() != null
                                && request.getProperties().get(Symbol.valueOf("rabbitmq:priority"))
                                        instanceof Number number
                        ? number.intValue()
                        : 0;
        if (source.isDynamic()) {
            link.await(
                    createDynamic(link, kind),
                    address ->
                            read(
                                    link,
                                    source.setAddress(address.path())
                                            .setDynamicNodeProperties(lifetime()),
                                    address,
                                    filters,
                                    priority));
        } else if (ManagementNode.ADDRESS.equals(source.getAddress())) {
            ManagementNode.attach(link, source);
        } else {
            read(
                    link,
                    source,
                    NodeAddress.parse(Objects.requireNonNullElse(source.getAddress(), ""), kind),
                    filters,
                    priority);
        }
    }

    private static void read(
            SendingLink link,
            Source source,
            NodeAddress address,
            SourceFilters filters,
            int priority) {
        Amqp10Connection connection = link.connection();
        if (!address.isQueue()) {
            if (!address.isSubscribable()) {
                throw ConditionException.invalid(
                        "cannot consume from the exchange '"
                                + address.exchange()
                                + "'; bind a queue, or give the source the capability 'topic'");
            }
            new JmsSubscription(link, source, address, filters.forQueue()).attach(priority);
            return;
        }
        link.services().access().readQueue(connection, address.key());
        link.await(
                findOrCreate(connection, address),
                _ -> {
                    DeclaredQueue queue =
                            Topology.find(connection, connection.enteredHost(), address.key());
                    if (queue.isStream()) {
                        link.open(source, new StreamSource(link, queue, filters.forStream()));
                    } else if (Symbol.valueOf("copy").equals(source.getDistributionMode())) {
                        link.open(source, new BrowserSource(link, queue, filters.forQueue()));
                    } else {
                        link.open(
                                source,
                                new ConsumerSource(
                                        link, queue, null, filters.forQueue(), priority, false));
                    }
                });
    }

    /**
     * Checks that a queue exists, or creates a missing one if its address allows that. An existing
     * queue is never declared again.
     */
    static CompletionStage<?> findOrCreate(Amqp10Connection connection, NodeAddress address) {
        VirtualHost host = connection.enteredHost();
        if (host.queue(address.key()) != null) {
            return Link.DONE;
        }
        if (!address.createsQueueAtAttach()) {
            throw Topology.missing(host, address.key());
        }
        var plain = new DeclaredQueue.Request(address.key(), true, false, null, FieldTable.EMPTY);
        return connection
                .services()
                .topology()
                .declareQueue(connection, withDefaults(connection, plain, address.kind()), true);
    }

    /**
     * Applies the virtual host's queue type, and the defaults of Artemis if the client uses JMS.
     *
     * @param kind the kind of node that the client expects
     */
    static DeclaredQueue.Request withDefaults(
            Amqp10Connection connection, DeclaredQueue.Request plain, NodeAddress.Kind kind) {
        // A stream would not behave like a queue.
        FieldTable typed = connection.enteredHost().typed(plain).arguments();
        return new DeclaredQueue.Request(
                plain.name(),
                plain.durable(),
                plain.autoDelete(),
                plain.owner(),
                StreamArguments.isStream(typed) ? plain.arguments() : typed,
                kind != NodeAddress.Kind.UNSPECIFIED);
    }

    private static Map<Symbol, Object> lifetime() {
        return Map.of(Symbol.valueOf("lifetime-policy"), DeleteOnClose.getInstance());
    }

    /**
     * Creates an exclusive queue, or a fanout exchange for a temporary topic. It is deleted with
     * the link.
     */
    private static CompletionStage<NodeAddress> createDynamic(Link link, NodeAddress.Kind kind) {
        Amqp10Connection connection = link.connection();
        VirtualHost host = connection.enteredHost();
        Topology topology = link.services().topology();
        String name =
                Names.random(
                        kind.isTopic() ? "jms.temporary" : "amq.dyn",
                        link.services().context().random());
        if (kind.isTopic()) {
            link.atEnd(() -> host.deleteExchange(name, connection.executor()));
            return topology.declareExchange(
                            connection,
                            new Exchange(
                                    name,
                                    ExchangeType.FANOUT,
                                    false,
                                    false,
                                    false,
                                    FieldTable.EMPTY))
                    .thenApply(_ -> new NodeAddress(name, "", kind));
        }
        link.atEnd(() -> deleteTemporary(connection, name, false));
        return topology.declareQueue(
                        connection,
                        new DeclaredQueue.Request(name, false, false, connection, FieldTable.EMPTY),
                        false)
                .thenApply(_ -> NodeAddress.ofQueue(name));
    }

    /** Deletes a queue that a link has created, if it exists. The stage does not fail. */
    static CompletionStage<?> deleteTemporary(
            Amqp10Connection connection, String name, boolean ifUnused) {
        VirtualHost host = connection.enteredHost();
        synchronized (host.autoDeletions().membershipLock()) {
            DeclaredQueue queue = host.queue(name);
            return queue == null
                    ? Link.DONE
                    : host.deleteAutomatically(queue, ifUnused, connection.executor());
        }
    }
}
