// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.protocol;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.security.Principal;
import io.netty.channel.Channel;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The context of a protocol on a broker node. It has sessions, security, supervision, definitions
 * and tracing, and partitions that can only be read and may lag a little. The other services refuse
 * with {@code UNSUPPORTED}.
 */
@ProviderType
public interface StatelessProtocolContext extends ProtocolContext {
    /**
     * Runs a task once this node shows the topics, users and offsets that are committed now. Call
     * it before telling a client that something does not exist. It waits through a failover.
     */
    void sync(Executor executor, Runnable task);

    /**
     * Returns true if a partition may have records that this node learns of only later, because
     * none of its clients reads it. Call {@link #sync} then, before telling a client that it has
     * reached the end.
     */
    boolean mayLag(Partition partition);

    /**
     * Opens a connection to the same listener of the active node, on behalf of an authenticated
     * client. The plugin there sees {@link Connection#forwardedPrincipal}. When either connection
     * closes, so does the other. Call it on the client's event loop.
     *
     * @param connected adds the handlers of the new channel, which uses the same event loop
     */
    void forward(Connection client, Principal principal, Consumer<Channel> connected);

    /** Opens the stream for a client's appends, which ends with its connection. */
    AppendStream openAppends(Connection client);
}
