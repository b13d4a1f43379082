// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.listener.PluginListeners;
import io.mortise.kernel.node.HostedContext;
import io.mortise.kernel.plugin.Capability;
import io.mortise.kernel.plugin.PluginDescriptor;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.TransientDefinitions;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.transaction.Transaction;

/** The context of a protocol plugin. */
class HostedProtocolContext extends HostedContext implements ProtocolContext {
    private final PluginDescriptor descriptor;
    private final ProtocolServices services;
    private final Definitions definitions;
    private final PluginListeners listeners;

    HostedProtocolContext(PluginScope scope, ProtocolServices services, PluginListeners listeners) {
        super(scope, services.environment());
        this.descriptor = scope.descriptor();
        this.services = services;
        this.definitions = services.environment().definitions(descriptor.id());
        this.listeners = listeners;
    }

    @Override
    public final Broker broker() {
        return services.broker();
    }

    @Override
    public final Queues queues() {
        return services.queues();
    }

    @Override
    public final Transaction beginTransaction() {
        return services.transactions().get();
    }

    @Override
    public final Definitions definitions() {
        return definitions;
    }

    @Override
    public final TransientDefinitions transientDefinitions() {
        return services.transientDefinitions()
                .computeIfAbsent(descriptor.id(), _ -> new InMemoryDefinitions());
    }

    @Override
    public final AccessControl accessControl() {
        if (!descriptor.capabilities().contains(Capability.ACCESS_CONTROL)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "%s may not change users and rules: its %s must have \"capabilities\": [\"%s\"]"
                            .formatted(
                                    descriptor.title(),
                                    PluginDescriptor.PATH,
                                    Capability.ACCESS_CONTROL.text()));
        }
        return services.accessControl();
    }

    @Override
    public final Audit audit() {
        return services.audit();
    }

    @Override
    public final ClientSupervision supervision() {
        return services.supervision();
    }

    @Override
    public final Registration listen(ListenerSpec spec, ConnectionAcceptor acceptor) {
        return listeners.listen(spec, acceptor);
    }
}
