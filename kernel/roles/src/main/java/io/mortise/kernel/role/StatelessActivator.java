// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.broker.ActiveProtocol;
import io.mortise.kernel.listener.ConnectionRelay;
import io.mortise.kernel.listener.PluginListeners;
import io.mortise.kernel.mirror.Mirrors;
import io.mortise.kernel.node.HostedContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginActivator.ActivePlugin;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolProvider;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.protocol.StatelessProtocolProvider;
import io.mortise.spi.protocol.TransientDefinitions;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.Principal;
import io.mortise.spi.transaction.Transaction;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Starts the protocols that can run on a broker node. The others stay idle, and are relayed. */
final class StatelessActivator implements PluginActivator<ProtocolProvider> {
    private final PluginEnvironment environment;
    private final StatelessBroker broker;
    private final Mirrors mirrors;
    private final ClientSupervision supervision;
    private final ConnectionRelay relay;
    private final @Nullable AppendService appends;
    private final int loops;
    private final Set<String> served = ConcurrentHashMap.newKeySet();

    StatelessActivator(
            PluginEnvironment environment,
            StatelessBroker broker,
            Mirrors mirrors,
            ClientSupervision supervision,
            ConnectionRelay relay,
            @Nullable AppendService appends,
            int loops) {
        this.appends = appends;
        this.environment = environment;
        this.broker = broker;
        this.mirrors = mirrors;
        this.supervision = supervision;
        this.relay = relay;
        this.loops = loops;
    }

    /** Returns the names of the protocols that have listened on this node. */
    Set<String> served() {
        return served;
    }

    @Override
    public Class<ProtocolProvider> service() {
        return ProtocolProvider.class;
    }

    @Override
    public ActivePlugin start(PluginScope scope, ProtocolProvider provider) throws Exception {
        return startBeside(scope, provider, null);
    }

    @Override
    public ActivePlugin startBeside(
            PluginScope scope, ProtocolProvider provider, @Nullable Predecessor predecessor)
            throws Exception {
        if (!(provider instanceof StatelessProtocolProvider stateless)) {
            return _ -> {};
        }
        PluginListeners listeners =
                ActiveProtocol.openListeners(broker.listeners(), scope, loops, broker, predecessor);
        return new ActiveProtocol(
                stateless.startStateless(new Context(scope, listeners)), listeners, () -> {});
    }

    @Override
    public ActivePlugin startOnTrial(PluginScope scope, ProtocolProvider provider)
            throws Exception {
        if (!(provider instanceof StatelessProtocolProvider stateless)) {
            return _ -> {};
        }
        Protocol started = stateless.startStateless(new Context(scope, null));
        return _ -> started.close();
    }

    private final class Context extends HostedContext implements StatelessProtocolContext {
        /** Null in a trial, which gets no connections. */
        private final @Nullable PluginListeners listeners;

        Context(PluginScope scope, @Nullable PluginListeners listeners) {
            super(scope, environment);
            this.listeners = listeners;
        }

        @Override
        public Transaction beginTransaction() {
            throw StatelessBroker.unsupported("transactions");
        }

        @Override
        public Broker broker() {
            return broker;
        }

        @Override
        public Queues queues() {
            throw StatelessBroker.unsupported("queues");
        }

        @Override
        public Definitions definitions() {
            return environment.definitions(pluginId());
        }

        @Override
        public @Nullable TransientDefinitions transientDefinitions() {
            return null;
        }

        @Override
        public AccessControl accessControl() {
            throw StatelessBroker.unsupported("administration of users");
        }

        @Override
        public Audit audit() {
            throw StatelessBroker.unsupported("audit log");
        }

        @Override
        public ClientSupervision supervision() {
            return supervision;
        }

        @Override
        public Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor) {
            if (listeners == null) {
                return () -> {};
            }
            served.add(spec.name());
            // Without a lease, the users and rules may be out of date.
            return listeners.listen(
                    spec,
                    new ConnectionAcceptor() {
                        @Override
                        public void accept(Connection connection) {
                            if (broker.link().active() == null) {
                                var _ = connection.channel().close();
                            } else {
                                acceptor.accept(connection);
                            }
                        }

                        @Override
                        public byte[] greetingBeforeTls(String listener) {
                            return acceptor.greetingBeforeTls(listener);
                        }

                        @Override
                        public List<String> webSocketSubprotocols(String listener) {
                            return acceptor.webSocketSubprotocols(listener);
                        }
                    });
        }

        @Override
        public void sync(Executor executor, Runnable task) {
            broker.link().uplink().sync(() -> executor.execute(task));
        }

        @Override
        public boolean mayLag(Partition partition) {
            return mirrors.mayLag(partition);
        }

        @Override
        public AppendStream openAppends(Connection client) {
            return appends == null
                    ? AppendService.UNAVAILABLE
                    : appends.openAppends(pluginId(), client);
        }

        @Override
        public void forward(Connection client, Principal principal, Consumer<Channel> connected) {
            relay.forward(client, principal, connected);
        }
    }
}
