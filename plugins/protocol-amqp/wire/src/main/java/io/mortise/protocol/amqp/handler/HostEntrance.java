// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.mapping.Refusals;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.session.AmqpConnection.State;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Admits authenticated clients to virtual hosts, and counts them against the limits of connections.
 */
public final class HostEntrance {
    private static final Logger LOG = LoggerFactory.getLogger(HostEntrance.class);

    /** The maximum time that a new connection waits for the broker to finish starting. */
    private static final int START_WAIT_MILLIS = 60_000;

    private static final int START_POLL_MILLIS = 100;

    private final Broker broker;
    private final VirtualHosts hosts;

    public HostEntrance(Broker broker, VirtualHosts hosts) {
        this.broker = broker;
        this.hosts = hosts;
    }

    /**
     * Opens a connection as soon as the broker has recovered its queues.
     *
     * @param failed called if the client is refused after a wait
     * @throws AmqpException if the client is refused at once
     */
    public void enter(
            AmqpConnection connection,
            String name,
            Runnable opened,
            Consumer<AmqpException> failed) {
        Principal principal =
                hosts.enter(broker.security(), connection.principal(), connection.host(), name);
        if (principal == null) {
            throw new AmqpException(
                    ReplyCode.NOT_ALLOWED,
                    "access to vhost '"
                            + name
                            + "' refused for user '"
                            + connection.userName()
                            + "'");
        }
        connection.entered(principal);
        connection.counted(connection.loop().usage().connect(connection.userName(), name));
        try {
            // The client of a management request does not count as a connection.
            connection.limitedBy(
                    connection.connection().forwardedPrincipal() == null
                            ? broker.quotas().connect(principal.tenant())
                            : broker.quotas().attach(principal.tenant()));
        } catch (RefusedException e) {
            throw new AmqpException(ReplyCode.NOT_ALLOWED, e.refusal().message());
        }
        open(connection, opened, failed, 0);
    }

    private void open(
            AmqpConnection connection,
            Runnable opened,
            Consumer<AmqpException> failed,
            int waitedMillis) {
        Publisher publisher = publisher(connection, connection.principal());
        if (publisher != null) {
            connection.opened(hosts.of(connection.principal().tenant()).name(), publisher);
            LOG.debug("{} connected to vhost '{}'", connection, connection.virtualHost());
            opened.run();
            return;
        }
        if (waitedMillis >= START_WAIT_MILLIS) {
            throw new AmqpException(
                    ReplyCode.CONNECTION_FORCED, "the broker is not ready; connect again later");
        }
        Runnable retry =
                () -> {
                    try {
                        open(connection, opened, failed, waitedMillis + START_POLL_MILLIS);
                    } catch (AmqpException e) {
                        failed.accept(e);
                    }
                };
        connection.pause(AmqpConnection.WORKING);
        connection
                .loop()
                .executor()
                .schedule(
                        () -> {
                            if (connection.state() == State.OPENING) {
                                connection.resume(retry);
                            }
                        },
                        START_POLL_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /** Returns null while the broker is not ready. */
    private @Nullable Publisher publisher(AmqpConnection connection, Principal principal) {
        try {
            Publisher publisher =
                    broker.messages()
                            .publisher(
                                    principal,
                                    connection.host(),
                                    connection.loop().executor(),
                                    connection.gate()::publishable);
            // Each message is checked on arrival. A later refusal could split a
            // transaction.
            publisher.skipStorageCheck();
            return new TracedPublisher(publisher, broker.tracing(), connection);
        } catch (RefusedException refused) {
            if (refused.refusal().reason() == Reason.NOT_READY) {
                return null;
            }
            throw Refusals.error(refused.refusal());
        }
    }

    /** Releases the counts of a connection that has ended, and deletes its exclusive queues. */
    public void leave(AmqpConnection connection) {
        connection.leave();
        if (!connection.virtualHost().isEmpty()) {
            hosts.of(connection.principal().tenant())
                    .connectionEnded(connection, connection.loop().executor());
        }
    }
}
