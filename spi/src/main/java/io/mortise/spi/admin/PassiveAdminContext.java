// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The services that an admin plugin has on a node of a cluster that is not the active node. Only
 * {@link #relay} needs an active node. The other methods may be called from any thread.
 */
@ProviderType
public interface PassiveAdminContext extends PluginContext {
    /**
     * Returns what this node answers itself: its health, its metrics, and its {@linkplain
     * Administration#isNodeRoute node routes}. It refuses other requests with status 503, and has
     * no login sessions.
     */
    Administration administration();

    /** Returns the security service, which uses this node's copy of the users and rules. */
    Security security();

    /** Returns the budget for the memory of requests and responses. */
    MemoryBudget memory();

    /** As {@link AdminContext#listen}. */
    Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor);

    /** As {@link AdminContext#serve}. */
    Registration serve(Pages pages);

    /** As {@link AdminContext#pages}. */
    @Nullable Pages pages();

    /**
     * Returns true if a token has the form of a login session's token. Only the active node can
     * check such a token.
     */
    boolean mayBeSessionToken(byte[] token);

    /**
     * Passes an HTTP/1 connection to the same listener of the active node, where it has a {@link
     * Connection#relayEndpoint}. If no active node accepts it, the kernel responds with status 503
     * and closes it. Call this on the connection's event loop, before anything has been written.
     * The plugin must remove its handlers, and must not use the connection afterwards.
     *
     * @param received all bytes that the plugin has read from the connection; taken
     */
    void relay(Connection connection, ByteBuf received);
}
