// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.node.HostedContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.trace.BrokerTracing;
import io.mortise.kernel.trace.GuardedTracer;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.trace.Tracer;
import io.mortise.spi.trace.TracerProvider;

import java.util.EnumSet;

/** Starts tracing plugins and passes the broker's spans to them. */
public final class TracerActivator implements PluginActivator<TracerProvider> {
    private final PluginEnvironment environment;
    private final BrokerTracing tracing;

    private TracerActivator(PluginEnvironment environment) {
        this.environment = environment;
        this.tracing = new BrokerTracing(environment.clock());
    }

    /**
     * Starts the enabled tracing plugins, and returns the {@link Tracing} to which protocols
     * report.
     */
    public static Tracing open(PluginEnvironment environment, PluginHost plugins)
            throws InterruptedException {
        var activator = new TracerActivator(environment);
        plugins.register(activator);
        plugins.start(EnumSet.of(PluginKind.TRACING));
        return activator.tracing;
    }

    @Override
    public Class<TracerProvider> service() {
        return TracerProvider.class;
    }

    @Override
    public ActivePlugin start(PluginScope scope, TracerProvider provider) throws Exception {
        Tracer tracer = provider.open(new HostedContext(scope, environment));
        Registration registered = tracing.register(new GuardedTracer(tracer, scope.calls()));
        return drainNanos -> {
            registered.close();
            tracer.close();
        };
    }
}
