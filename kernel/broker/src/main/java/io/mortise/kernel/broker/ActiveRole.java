// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.client.ClientSupervisor;
import io.mortise.kernel.control.ControlServer;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.quota.TenantQuotas;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;

/** The steps of {@link ActiveServices} that differ between a single node and an elected member. */
public interface ActiveRole {
    /** Returns the view of the other nodes, or null on a single node. */
    @Nullable ClusterPeers peers();

    /** Adds the routes below {@code /cluster}. */
    void addClusterRoutes(AdminRouter router, Broker broker);

    /** Activates an optional service. */
    void activate(NodeService service, ActiveNode active) throws IOException;

    BrokerSecurity openSecurity();

    ConsoleAccess openConsole(BrokerSecurity security) throws IOException;

    /**
     * Returns the sessions, queues and positions, which have not been started. Their append order
     * continues after that of earlier leaders or processes.
     */
    ClientState openState(BrokerSecurity security) throws IOException;

    /**
     * Takes over the leases of broker nodes, before the sessions are started.
     *
     * @return an action that begins to serve those nodes, once the sessions are replayed
     */
    Consumer<ClientSupervisor> lendSessions(
            SessionRegistry sessions, DeliveryServices services, TenantQuotas quotas);

    /**
     * Frees the admin ports for the plugins of the active node. Close the result after their start.
     */
    Registration handOverAdminPorts();

    /** Stops the plugins that serve clients, when the node is closed. */
    void stopServing(Set<PluginKind> kinds) throws InterruptedException;

    /** Returns the control socket if the node has opened it already. */
    @Nullable ControlServer control();
}
