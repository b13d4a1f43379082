// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.transaction.Transaction;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletableFuture;

/** What a protocol plugin is given. */
@ProviderType
public interface ProtocolContext extends PluginContext {
    Broker broker();

    /** The queues of this node. */
    Queues queues();

    /**
     * Begins a transaction over topics and queues.
     *
     * @throws io.mortise.spi.RefusedException UNSUPPORTED: this broker has none
     */
    default Transaction beginTransaction() {
        throw new RefusedException(Reason.UNSUPPORTED, "this broker has no transactions");
    }

    /** What the plugin keeps of its clients' definitions. */
    Definitions definitions();

    /**
     * The broker's users and rules, for a protocol whose clients administer them.
     *
     * @throws io.mortise.spi.RefusedException the plugin's descriptor does not have {@code
     *     "capabilities": ["access-control"]}
     */
    AccessControl accessControl();

    /** Where changes by administrators are recorded. */
    default Audit audit() {
        return _ -> CompletableFuture.completedFuture(null); // of a broker that keeps no record
    }

    /**
     * Opens the listener of that name on the addresses that mortise.yaml gives it, and every
     * listener there that names it as its {@code protocol}. Returns when they accept connections.
     *
     * @throws io.mortise.spi.RefusedException address in use or refused by the security rules; the
     *     message says which line to change
     */
    Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor);
}
