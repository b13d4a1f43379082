// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.listener.Handover;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.listener.PluginListeners;
import io.mortise.kernel.plugin.HandoverResult;
import io.mortise.kernel.plugin.PluginActivator.ActivePlugin;
import io.mortise.kernel.plugin.PluginActivator.Predecessor;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.runtime.PluginUse;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.ConnectionHandover;
import io.mortise.spi.protocol.Protocol;

import org.jspecify.annotations.Nullable;

/** A protocol with the listeners that it opened. */
public record ActiveProtocol(Protocol protocol, PluginListeners listeners, Registration running)
        implements ActivePlugin, Predecessor {
    /** After the drain, connections may linger for this fraction of its timeout. */
    private static final int LINGER_DIVISOR = 4;

    /**
     * Opens the listener scope of a protocol's run, on the event loops of its predecessor if it has
     * one.
     */
    public static PluginListeners openListeners(
            Listeners all,
            PluginScope scope,
            int loops,
            Broker broker,
            @Nullable Predecessor predecessor) {
        PluginListeners opened =
                scope.add(all.open(scope.descriptor().id(), loops, scope.loader()));
        opened.admitClientsTo(broker);
        if (predecessor instanceof ActiveProtocol previous) {
            opened.inheritLoops(previous.listeners);
        }
        return opened;
    }

    @Override
    public boolean ready() {
        return protocol.ready();
    }

    @Override
    public PluginUse usage() {
        return listeners.usage();
    }

    @Override
    public @Nullable Predecessor asPredecessor() {
        return protocol instanceof ConnectionHandover ? this : null;
    }

    @Override
    public HandoverResult handOver(ActivePlugin successor) {
        if (!(successor instanceof ActiveProtocol next
                && next.protocol instanceof ConnectionHandover adopter)) {
            return result(0, "the new version cannot take over connections");
        }
        var handover =
                new Handover(
                        new Handover.Run(listeners, (ConnectionHandover) protocol),
                        new Handover.Run(next.listeners, adopter));
        String objection = handover.run();
        return result(
                handover.kept(),
                objection == null
                        ? "they stayed busy for 10 s, or their listener was removed"
                        : objection);
    }

    private HandoverResult result(int kept, String reason) {
        int closed = listeners.connections();
        return new HandoverResult(kept, closed, closed == 0 ? null : reason);
    }

    @Override
    public void stop(long drainNanos) throws Exception {
        running.close();
        listeners.stopListening();
        try {
            protocol.drain(drainNanos);
        } finally {
            if (drainNanos > 0) {
                listeners.closeConnections(drainNanos / LINGER_DIVISOR);
            } else {
                listeners.closeConnections();
            }
            try {
                protocol.close();
            } finally {
                listeners.close();
            }
        }
    }
}
