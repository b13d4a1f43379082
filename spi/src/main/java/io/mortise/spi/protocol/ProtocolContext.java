// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.transaction.Transaction;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/** The services that the kernel provides to a protocol plugin. */
@ProviderType
public interface ProtocolContext extends PluginContext {
    Broker broker();

    /** Returns the queues of this node. */
    Queues queues();

    /**
     * Begins a transaction that can span topics and queues.
     *
     * @throws io.mortise.spi.RefusedException with {@code UNSUPPORTED} if this broker does not
     *     support transactions
     */
    Transaction beginTransaction();

    /** Returns the store for the objects that clients define through this plugin. */
    Definitions definitions();

    /** Returns the store for objects that are not durable, or null if this node has no queues. */
    @Nullable TransientDefinitions transientDefinitions();

    /**
     * Returns the broker's users and access rules, for a protocol through which clients administer
     * them.
     *
     * @throws io.mortise.spi.RefusedException if the plugin's descriptor does not declare {@code
     *     "capabilities": ["access-control"]}
     */
    AccessControl accessControl();

    /** Returns the audit log, in which administrative changes are recorded. */
    Audit audit();

    /** Returns the means by which operators control and observe individual clients. */
    ClientSupervision supervision();

    /**
     * Opens the listener that the specification names, on the addresses configured for it in
     * mortise.yaml. Also opens every listener in that file that has this name as its {@code
     * protocol}. Returns when the listeners accept connections.
     *
     * @throws io.mortise.spi.RefusedException if an address is in use or the security rules forbid
     *     it. The message says which line of the configuration to change
     */
    Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor);
}
