// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.DeadLetterRights;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.RouteAuthor;
import io.mortise.protocol.amqp.host.TopicDenials;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Predicate;

/**
 * Checks RabbitMQ's configure, write and read permissions against the broker's access rules, and
 * routing keys against topic permissions.
 */
public final class Access {
    private static final String IMPERSONATOR = VirtualHosts.TAG + "impersonator";

    private final Security security;
    private final VirtualHosts hosts;

    Access(Security security, VirtualHosts hosts) {
        this.security = security;
        this.hosts = hosts;
    }

    /** Checks that a user of another tenant may still enter the connection's virtual host. */
    public void entrance(AmqpConnection client) {
        long version = security.version();
        if (client.entranceVersion() == version) {
            return;
        }
        if (!client.login().equals(client.principal())
                && hosts.enter(security, client.login(), client.host(), client.virtualHost())
                        == null) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "access to vhost '%s' refused for user '%s'"
                            .formatted(client.virtualHost(), client.userName()));
        }
        client.entranceChecked(version);
    }

    public void configureQueue(AmqpConnection client, String queue) {
        check(client, Operation.CONFIGURE, ResourceType.QUEUE, queue);
    }

    void writeQueue(AmqpConnection client, String queue) {
        check(client, Operation.WRITE, ResourceType.QUEUE, queue);
    }

    public void readQueue(AmqpConnection client, String queue) {
        check(client, Operation.READ, ResourceType.QUEUE, queue);
    }

    void configureExchange(AmqpConnection client, String exchange) {
        check(client, Operation.CONFIGURE, ResourceType.EXCHANGE, exchange);
    }

    public void writeExchange(AmqpConnection client, String exchange) {
        check(client, Operation.WRITE, ResourceType.EXCHANGE, exchange);
    }

    public void readExchange(AmqpConnection client, String exchange) {
        check(client, Operation.READ, ResourceType.EXCHANGE, exchange);
    }

    /**
     * Checks the routing keys of a publish to a topic exchange against the user's topic permission.
     */
    void writeKeys(AmqpConnection client, VirtualHost host, Exchange exchange, List<String> keys) {
        for (String key : keys) {
            check(client, host, Operation.WRITE, exchange, key);
        }
    }

    /**
     * Checks a binding key against the user's topic permission and denials, and against its rights
     * to the queues and exchanges that the key taps.
     */
    public void readKey(AmqpConnection client, VirtualHost host, Binding binding) {
        Exchange exchange = host.table().exchange(binding.source());
        if (exchange != null) {
            check(client, host, Operation.READ, exchange, binding.routingKey());
        }
        if (binding.source().equals(Exchange.AMQ_TOPIC)
                && (denials(client).cover(binding.routingKey())
                        || !hosts.tapRights(client.principal(), client.host()).allow(binding))) {
            throw refused(
                    client,
                    Operation.READ,
                    "topic '" + binding.routingKey() + "' in exchange",
                    binding.source());
        }
    }

    /**
     * Checks the dead letter route in the arguments of a new queue.
     *
     * @return the author to store with the queue, or null
     */
    @Nullable RouteAuthor deadLetterRoute(
            AmqpConnection client, VirtualHost host, DeclaredQueue.Request wanted) {
        FieldValue exchange = wanted.arguments().get("x-dead-letter-exchange");
        FieldValue key = wanted.arguments().get("x-dead-letter-routing-key");
        if (exchange == null && key == null) {
            return null;
        }
        DeadLetterRights rights = deadLetterRights(client);
        if (exchange != null) {
            readQueue(client, wanted.name());
            writeExchange(client, String.valueOf(exchange.value()));
            refuseIf(rights.refusalOfQueue(host, wanted));
        }
        return rights.author();
    }

    /** Like {@link #deadLetterRoute}, for the messages that a new binding adds to queues. */
    void feed(AmqpConnection client, VirtualHost host, Binding binding) {
        DeclaredQueue queue = binding.toQueue() ? host.queue(binding.destination()) : null;
        if (!binding.toQueue() || (queue != null && queue.settings().deadLetters() != null)) {
            refuseIf(deadLetterRights(client).refusalOfBinding(host, binding));
        }
    }

    private DeadLetterRights deadLetterRights(AmqpConnection client) {
        return hosts.deadLetterRights(client.principal(), client.host(), /* needsGrants= */ true);
    }

    /**
     * Checks the topics of a message that {@code amq.topic} copies to queues. The key of a direct
     * publish needs the right to its topic. Any other key needs none, but a denial wins.
     *
     * @param direct whether the first key is that of a publish to {@code amq.topic}
     */
    void writeTopics(AmqpConnection client, List<String> keys, boolean direct) {
        for (int i = 0; i < keys.size(); i++) {
            String address = Addresses.shared(Words.of(keys.get(i)));
            if (!security.allowed(
                            client.principal(),
                            client.host(),
                            Operation.WRITE,
                            ResourceType.TOPIC,
                            address)
                    && ((direct && i == 0) || denials(client).denyWriting(address))) {
                security.refused(
                        client.principal(),
                        client.host(),
                        Operation.WRITE,
                        ResourceType.TOPIC,
                        address);
                throw new AmqpException(
                        ReplyCode.ACCESS_REFUSED,
                        "user '" + client.principal().name() + "' may not write to " + address);
            }
        }
    }

    private static void refuseIf(@Nullable String refusal) {
        if (refusal != null) {
            throw new AmqpException(ReplyCode.ACCESS_REFUSED, refusal);
        }
    }

    /** Returns a new test for the messages of a queue that the client may receive. */
    public Predicate<StoredMessage> readable(AmqpConnection client, String queue) {
        return hosts.readable(client.principal(), client.host(), queue);
    }

    private TopicDenials denials(AmqpConnection client) {
        return hosts.denials(client.principal(), client.host());
    }

    private static void check(
            AmqpConnection client,
            VirtualHost host,
            Operation operation,
            Exchange exchange,
            String key) {
        Principal principal = client.principal();
        if (exchange.type() == ExchangeType.TOPIC
                && !principal.isBroker()
                && !host.topicPermissions()
                        .allow(principal.name(), exchange.name(), operation, key)) {
            throw refused(client, operation, "topic '" + key + "' in exchange", exchange.name());
        }
    }

    /** Returns true if the client has RabbitMQ's impersonator tag, which allows any user_id. */
    boolean impersonates(AmqpConnection client) {
        return !client.login().anonymous()
                && security.allowed(
                        client.login(),
                        client.host(),
                        Operation.DESCRIBE,
                        ResourceType.CLUSTER,
                        IMPERSONATOR);
    }

    /** Returns a number that changes whenever an authorization result may have changed. */
    public long version() {
        return security.version();
    }

    private void check(AmqpConnection client, Operation operation, ResourceType type, String name) {
        entrance(client);
        // Rules name the default exchange as RabbitMQ's permissions do.
        String known = type == ResourceType.EXCHANGE && name.isEmpty() ? "amq.default" : name;
        if (!security.allowed(client.principal(), client.host(), operation, type, known)) {
            security.refused(client.principal(), client.host(), operation, type, known);
            throw refused(client, operation, Names.lower(type), known);
        }
    }

    private static AmqpException refused(
            AmqpConnection client, Operation operation, String kind, String name) {
        return new AmqpException(
                ReplyCode.ACCESS_REFUSED,
                Names.lower(operation)
                        + " access to "
                        + Names.of(kind, name, client.virtualHost())
                        + " refused for user '"
                        + client.userName()
                        + "'");
    }
}
