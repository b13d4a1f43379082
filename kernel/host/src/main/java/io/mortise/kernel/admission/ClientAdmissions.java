// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admission;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.AdmittedClient;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** The admitted clients of one run of a plugin. Thread-safe. */
public final class ClientAdmissions implements Registration {
    private final Broker broker;

    /** The map does not change, and each set is confined to its event loop. */
    private final Map<EventExecutor, Set<AdmittedConnection>> byLoop = new HashMap<>();

    private final Registration revocations;

    /** Follows revocations for the connections of the given event loops until it is closed. */
    public ClientAdmissions(Broker broker, Iterable<EventExecutor> loops) {
        this.broker = broker;
        loops.forEach(loop -> byLoop.put(loop, new HashSet<>()));
        this.revocations = broker.security().onRevoked(this::revoke);
    }

    /**
     * Admits a client or renews its admission. Must be called on the connection's event loop.
     *
     * @param disconnect closes the connection with a reason
     * @throws RefusedException as {@link Connection#admit} does
     */
    public AdmittedClient admit(
            Connection connection, Admission admission, Consumer<String> disconnect) {
        Channel channel = connection.channel();
        if (!channel.isActive()) {
            throw new RefusedException(Reason.NOT_AUTHENTICATED, AdmittedConnection.CLOSED);
        }
        AdmittedConnection client = channel.pipeline().get(AdmittedConnection.class);
        if (client == null) {
            Set<AdmittedConnection> clients = requireNonNull(byLoop.get(channel.eventLoop()));
            client =
                    new AdmittedConnection(
                            broker, connection, admission.principal(), disconnect, clients::remove);
            clients.add(client);
            channel.pipeline().addFirst(client);
        }
        client.renew(admission);
        return client;
    }

    /**
     * Queues a task on every loop, also on those without clients. The task then runs after an
     * authentication callback that has just found the user valid, and sees its client.
     */
    private void revoke(Set<Principal> principals) {
        byLoop.forEach(
                (loop, clients) -> {
                    try {
                        loop.execute(
                                () -> List.copyOf(clients).forEach(it -> it.revoke(principals)));
                    } catch (RejectedExecutionException _) {
                        // The loop has ended, and its connections are closed.
                    }
                });
    }

    @Override
    public void close() {
        revocations.close();
    }
}
