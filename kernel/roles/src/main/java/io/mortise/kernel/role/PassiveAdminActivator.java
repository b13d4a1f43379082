// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.AdminJson;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.InactiveNode;
import io.mortise.kernel.broker.ActiveProtocol;
import io.mortise.kernel.broker.ConsoleAccess;
import io.mortise.kernel.control.ControlServer;
import io.mortise.kernel.control.PluginRequests;
import io.mortise.kernel.listener.ConnectionRelay;
import io.mortise.kernel.listener.ConnectionRelay.AdminOptions;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.listener.PluginListeners;
import io.mortise.kernel.node.Closings;
import io.mortise.kernel.node.HostedContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginActivator.ActivePlugin;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.LoginSessions;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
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
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Starts the admin plugins that can run on a node that is not the active one. The others stay idle.
 */
final class PassiveAdminActivator implements PluginActivator<AdminProvider> {
    private final InactiveNode node;
    private final PluginEnvironment environment;
    private final Listeners ports;
    private final MemoryBudget memory;
    private final BrokerSecurity security;
    private final ConsoleAccess console;
    private final ConnectionRelay relay;
    private final AdminRouter api;
    private final AdminOptions relayOptions;

    PassiveAdminActivator(
            InactiveNode node,
            PluginEnvironment environment,
            Listeners ports,
            MemoryBudget memory,
            BrokerSecurity security,
            ConsoleAccess console,
            ConnectionRelay relay)
            throws IOException {
        this.node = node;
        this.environment = environment;
        this.ports = ports;
        this.memory = memory;
        this.security = security;
        this.console = console;
        this.relay = relay;
        this.api = console.newRouter(node);
        this.relayOptions =
                new AdminOptions(
                        console.logins().adminTokenDigest(),
                        PassiveAdminActivator::unavailableResponse);
    }

    AdminRouter api() {
        return api;
    }

    /** Returns a complete HTTP response with status 503, for a request that cannot be relayed. */
    private static byte[] unavailableResponse(String why) {
        String message = "the request was not sent to an active node: " + why;
        byte[] body = AdminJson.refused(new Refusal(Reason.NOT_READY, message)).body();
        return ("HTTP/1.1 503 Service Unavailable\r\n"
                        + "content-type: application/json; charset=utf-8\r\n"
                        + "cache-control: no-store\r\n"
                        + "x-content-type-options: nosniff\r\n"
                        + "connection: close\r\n"
                        + ("content-length: " + body.length + "\r\n\r\n")
                        + new String(body, UTF_8))
                .getBytes(UTF_8);
    }

    /** Opens the control socket, or returns null if that fails. */
    @Nullable ControlServer openControl(Path data, PluginHost plugins, Closings closings) {
        try {
            return closings.add(
                    ControlServer.open(
                            data, api, new PluginRequests(plugins), environment.scheduler()),
                    ControlServer::close);
        } catch (IOException failed) {
            LoggerFactory.getLogger(PassiveAdminActivator.class)
                    .warn("Cannot open the control socket: {}", PlainFailure.text(failed));
            return null;
        }
    }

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
                scope.add(ports.open(scope.descriptor().id(), 1, scope.loader()));
        return new ActiveProtocol(
                passive.startPassive(new Context(scope, listeners)), listeners, () -> {});
    }

    @Override
    public ActivePlugin startOnTrial(PluginScope scope, AdminProvider provider) throws Exception {
        if (!(provider instanceof PassiveAdminProvider passive)) {
            return _ -> {};
        }
        Protocol started = passive.startPassive(new Context(scope, null));
        return _ -> started.close();
    }

    private final class Context extends HostedContext implements PassiveAdminContext {
        private final PluginScope scope;

        /** Null in a trial, which gets no connections and serves no pages. */
        private final @Nullable PluginListeners listeners;

        Context(PluginScope scope, @Nullable PluginListeners listeners) {
            super(scope, environment);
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
            return memory;
        }

        @Override
        public Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor) {
            return listeners == null ? () -> {} : listeners.listen(spec, acceptor);
        }

        @Override
        public Registration serve(Pages pages) {
            return listeners == null ? () -> {} : scope.add(console.serve(pages));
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
                node.activeNode();
            } catch (RefusedException refused) {
                received.release();
                byte[] response = unavailableResponse(refused.refusal().message());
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
