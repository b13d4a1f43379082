// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.admin.PassiveAdminApi;
import io.mortise.kernel.admin.PassiveAdministration;
import io.mortise.kernel.admin.StorageRoutes;
import io.mortise.kernel.broker.ProtocolActivator.ActiveProtocol;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.control.ControlServer;
import io.mortise.kernel.listener.ConnectionRelay.AdminOptions;
import io.mortise.kernel.listener.PluginListeners;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.LoginSessions;
import io.mortise.kernel.security.MetadataUsers;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.AdminProvider;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Pages;
import io.mortise.spi.admin.PassiveAdminContext;
import io.mortise.spi.admin.PassiveAdminProvider;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The administration of a cluster's member until it is active: the control socket, the admin
 * plugins, and the authenticators that they need. None of these waits for an active node.
 * Thread-safe.
 *
 * <p>{@link ActiveServices} continues with the same security services, authenticators and control
 * socket, and restarts the admin plugins with their full context.
 */
final class PassiveServices {
    private static final Logger LOG = LoggerFactory.getLogger(PassiveServices.class);
    private static final Set<PluginKind> AUTH = Set.of(PluginKind.AUTH);
    private static final Set<PluginKind> ADMIN = Set.of(PluginKind.ADMIN);
    private static final long FOLLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeServices node;
    private final PluginHost plugins;
    private final MemberRelay relay;
    private final BrokerSecurity security;
    private final ConsoleAccess console;
    private final PassiveAdministration administration;
    private final Administration api;
    private final AdminOptions relayOptions;
    private final @Nullable ControlServer control;

    /** True until the node is activated or closed. Guarded by this. */
    private boolean following = true;

    /**
     * Opens the control socket, and starts the plugins in the background so that they do not delay
     * joining the cluster.
     *
     * @param closings receives the close action of each component that is started
     */
    PassiveServices(NodeServices node, ClusterNode cluster, MemberRelay relay, Closings closings)
            throws IOException {
        PluginEnvironment environment = node.environment();
        this.node = node;
        this.plugins = node.plugins();
        this.relay = relay;
        this.security = ActiveServices.newSecurity(node, closings);
        this.console =
                new ConsoleAccess(
                        node.files(), environment, security, node.listeners(), node.config());
        this.administration =
                new PassiveAdministration(
                        node.directory().nodeId(),
                        BrokerLifecycle.version(),
                        cluster,
                        environment.metadata(),
                        node.listeners(),
                        console.logins(),
                        new StorageRoutes(node.logs(), node.topicNames(), node.disks()::usage),
                        relay::isListening,
                        node.readiness()::health);
        this.api =
                new PassiveAdminApi(
                        administration, console.logins(), security, environment.metrics()::text);
        this.relayOptions =
                new AdminOptions(
                        console.logins().adminTokenDigest(), PassiveAdminApi::unavailableResponse);
        this.control = openControl(closings);
        plugins.register(
                new AuthenticatorActivator(
                        environment,
                        security,
                        new MetadataUsers(environment.metadata()),
                        node.listeners(),
                        node.options().config().anonymous()));
        plugins.register(new AdminActivator());
        closings.push(this::stopPlugins);
        closings.push(environment.scheduler().repeat(this::followDesiredStates, FOLLOW_NANOS));
        environment.scheduler().execute(this::followDesiredStates);
    }

    private @Nullable ControlServer openControl(Closings closings) {
        try {
            return closings.add(
                    ControlServer.open(
                            node.files().root(),
                            administration::handle,
                            node.environment().scheduler()),
                    ControlServer::close);
        } catch (IOException failed) {
            LOG.warn("Cannot open the control socket: {}", PlainFailure.text(failed));
            return null;
        }
    }

    private synchronized void followDesiredStates() {
        if (following) {
            plugins.followDesiredStates(AUTH);
            plugins.followDesiredStates(ADMIN);
        }
    }

    /** Called when the node is elected. The running plugins continue to answer. */
    synchronized void activate() {
        followDesiredStates();
        following = false;
    }

    /**
     * Stops the admin plugins. New connections wait in their ports' backlogs until the plugins have
     * been started again or the result is closed.
     */
    Registration handOverAdminPorts() {
        List<Registration> held =
                plugins.descriptors().stream()
                        .filter(it -> it.kind() == PluginKind.ADMIN)
                        .map(it -> node.listeners().hold(it.id()))
                        .toList();
        plugins.stopKinds(ADMIN);
        return () -> held.forEach(Registration::close);
    }

    private synchronized void stopPlugins() {
        following = false;
        plugins.stopKinds(ADMIN);
    }

    /** Returns true if this node relays clients to a ready active node. */
    boolean isReady() {
        return administration.isReady();
    }

    BrokerSecurity security() {
        return security;
    }

    ConsoleAccess console() {
        return console;
    }

    /** Returns the control socket, or null if it could not be opened. */
    @Nullable ControlServer control() {
        return control;
    }

    /** Starts the admin plugins that can run on a passive node. The others stay idle. */
    private final class AdminActivator implements PluginActivator<AdminProvider> {
        @Override
        public Class<AdminProvider> service() {
            return AdminProvider.class;
        }

        @Override
        public ActivePlugin start(PluginScope scope, AdminProvider provider) throws Exception {
            if (!(provider instanceof PassiveAdminProvider passive)) {
                return _ -> {};
            }
            PluginListeners listeners =
                    scope.add(node.listeners().open(scope.descriptor().id(), 1, scope.loader()));
            return new ActiveProtocol(
                    passive.startPassive(new Context(scope, listeners)), listeners, () -> {});
        }
    }

    private final class Context extends HostedContext implements PassiveAdminContext {
        private final PluginScope scope;
        private final PluginListeners listeners;

        Context(PluginScope scope, PluginListeners listeners) {
            super(scope, node.environment());
            this.scope = scope;
            this.listeners = listeners;
        }

        @Override
        public Administration administration() {
            return api;
        }

        @Override
        public Security security() {
            return security;
        }

        @Override
        public MemoryBudget memory() {
            return node.memory();
        }

        @Override
        public Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor) {
            return listeners.listen(spec, acceptor);
        }

        @Override
        public Registration serve(Pages pages) {
            return scope.add(console.serve(pages));
        }

        @Override
        public @Nullable Pages pages() {
            return console.pages();
        }

        @Override
        public boolean mayBeSessionToken(byte[] token) {
            return LoginSessions.hasSecretForm(token);
        }

        @Override
        public void relay(Connection connection, ByteBuf received) {
            try {
                if (connection.relayEndpoint() != null) {
                    // A second relay would replace the first node's admin token with this node's.
                    throw new RefusedException(
                            Reason.NOT_READY, "the elected node is still starting. Try again");
                }
                administration.activeNode();
            } catch (RefusedException refused) {
                received.release();
                byte[] response = PassiveAdminApi.unavailableResponse(refused.refusal().message());
                connection
                        .channel()
                        .writeAndFlush(Unpooled.wrappedBuffer(response))
                        .addListener(ChannelFutureListener.CLOSE);
                return;
            }
            relay.takeOver(connection, received, relayOptions);
        }
    }
}
