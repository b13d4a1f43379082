// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.listener.PluginListeners;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.spi.admin.AdminProvider;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolProvider;

import org.jspecify.annotations.Nullable;

/**
 * Starts protocol and admin plugins, which differ only in their context.
 *
 * @param <P> the provider's SPI interface
 */
final class ProtocolActivator<P> implements PluginActivator<P> {
    private final Class<P> service;
    private final Starter<P> starter;
    private final ProtocolServices services;
    private final int loops;

    private ProtocolActivator(
            Class<P> service, Starter<P> starter, ProtocolServices services, int loops) {
        this.service = service;
        this.starter = starter;
        this.services = services;
        this.loops = loops;
    }

    static ProtocolActivator<ProtocolProvider> protocols(ProtocolServices services, int loops) {
        return new ProtocolActivator<>(
                ProtocolProvider.class,
                (provider, scope, listeners) ->
                        provider.start(new HostedProtocolContext(scope, services, listeners)),
                services,
                loops);
    }

    /**
     * Returns the activator of admin plugins. They get one event loop, because their traffic is
     * light.
     */
    static ProtocolActivator<AdminProvider> admins(
            ProtocolServices services, Administration administration, ConsoleAccess console) {
        return new ProtocolActivator<>(
                AdminProvider.class,
                (provider, scope, listeners) ->
                        provider.start(
                                new HostedAdminContext(
                                        scope, services, listeners, administration, console)),
                services,
                1);
    }

    @Override
    public Class<P> service() {
        return service;
    }

    @Override
    public ActivePlugin start(PluginScope scope, P provider) throws Exception {
        return startBeside(scope, provider, null);
    }

    @Override
    public ActivePlugin startBeside(
            PluginScope scope, P provider, @Nullable Predecessor predecessor) throws Exception {
        PluginListeners opened =
                ActiveProtocol.openListeners(
                        services.listeners(), scope, loops, services.broker(), predecessor);
        Protocol started = starter.start(provider, scope, opened);
        return new ActiveProtocol(
                started, opened, services.running().add(scope.descriptor().id(), started));
    }

    /** Calls the start method of one SPI interface with its context. */
    private interface Starter<P> {
        Protocol start(P provider, PluginScope scope, PluginListeners listeners) throws Exception;
    }
}
