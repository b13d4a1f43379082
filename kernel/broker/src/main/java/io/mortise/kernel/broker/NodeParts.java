// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.listener.BindRule;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.listener.SlowReaders;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.ProcessMetrics;
import io.mortise.kernel.plugin.BundleStore;
import io.mortise.kernel.plugin.LifecycleLimits;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.SystemExports;
import io.mortise.kernel.runtime.BackgroundThreads;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.JvmMemory;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.ListenerGuard;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Opens the components that a node of every role has. Each method registers the close action. */
final class NodeParts {
    private static final Logger LOG = LoggerFactory.getLogger(NodeParts.class);

    private NodeParts() {}

    static VirtualThreadScheduler scheduler(Closings closings) {
        return closings.add(
                new VirtualThreadScheduler("mortise"),
                scheduler -> {
                    scheduler.close();
                    if (!scheduler.awaitIdle(TimeUnit.SECONDS.toNanos(5))) {
                        LOG.warn("Some background tasks did not end within 5 s");
                    }
                });
    }

    static BrokerMetrics metrics(Closings closings) {
        BrokerMetrics metrics = closings.add(new BrokerMetrics(), BrokerMetrics::close);
        ProcessMetrics.register(metrics.kernel());
        return metrics;
    }

    /**
     * Opens the registry of listeners.
     *
     * @param passive returns true while the node is not active. It must then answer health checks
     *     although its cluster may have no users yet. The admin plugin admits no anonymous caller,
     *     and {@link ActiveServices} checks its listeners again
     */
    static Listeners listeners(
            BrokerOptions options,
            CurrentConfig config,
            PluginEnvironment environment,
            BooleanSupplier passive,
            Closings closings) {
        BindRule rule =
                (name, _) -> {
                    ListenerConfig listener = config.read().listener(name);
                    boolean exempt =
                            passive.getAsBoolean()
                                    && listener.protocol().equals(ListenerConfig.ADMIN);
                    return ListenerGuard.check(
                            options.config(),
                            listener,
                            exempt || !environment.metadata().image().users().isEmpty());
                };
        return closings.add(
                new Listeners(
                        protocol -> new ConfiguredListeners(options, config.read()).of(protocol),
                        rule,
                        environment.clock(),
                        environment.scheduler(),
                        environment.metrics().kernel()),
                Listeners::close);
    }

    /** Protects the memory from new connections and from clients that do not read. */
    static void limitClients(
            Listeners listeners,
            BrokerMemory memory,
            PluginEnvironment environment,
            Closings closings) {
        listeners.limitBy(memory);
        closings.add(
                new SlowReaders(
                        listeners,
                        JvmMemory::directFraction,
                        JvmMemory.maxDirectBytes(),
                        environment.scheduler(),
                        environment.metrics().kernel()),
                SlowReaders::close);
    }

    static PluginHost plugins(
            BrokerOptions options,
            CurrentConfig config,
            PluginEnvironment environment,
            DiskFileLayer files,
            Listeners listeners,
            Closings closings)
            throws IOException {
        ClassLoader loader = NodeParts.class.getClassLoader();
        DiskFileLayer shipped =
                options.bundles() == null ? null : new DiskFileLayer(options.bundles());
        var store =
                new BundleStore(
                        files,
                        shipped,
                        SystemExports.of(loader),
                        environment.metadata(),
                        options.bundleTrust(),
                        environment.clock().wallMillis());
        var host =
                new PluginHost(
                        store,
                        environment.scheduler(),
                        config::plugin,
                        listeners::hold,
                        options.importsDefinitions()
                                ? LifecycleLimits.DEFAULT.withTimeForRecovery()
                                : LifecycleLimits.DEFAULT);
        closings.push(host);
        if (options.bundles() == null) {
            host.addClassPath(loader, options.classPathPlugins());
        }
        host.addBundles();
        return host;
    }

    /** Creates the security services, which write no metadata by themselves. */
    static BrokerSecurity security(
            BrokerOptions options, PluginEnvironment environment, Closings closings) {
        return closings.add(
                new BrokerSecurity(
                        environment.metadata(),
                        environment.scheduler(),
                        environment.clock(),
                        environment.random(),
                        environment.metrics().kernel(),
                        options.config().anonymous(),
                        new BackgroundThreads("mortise-login")),
                BrokerSecurity::close);
    }
}
