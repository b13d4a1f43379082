// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.plugin.PluginActivator.RemovalPolicy;
import io.mortise.spi.storage.StorageEngineProvider;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The activator of each SPI interface, and queries for a plugin's dependents. Thread-safe. */
final class Activators {
    private final Map<String, PluginActivator<?>> activators = new ConcurrentHashMap<>();

    void add(PluginActivator<?> activator) {
        activators.put(activator.service().getName(), activator);
    }

    Map<String, PluginActivator<?>> byService() {
        return activators;
    }

    /** Returns the dependents that prevent the plugin from being stopped. */
    List<String> dependentsBlockingStop(PluginDescriptor descriptor) {
        return users(descriptor, parting -> parting != RemovalPolicy.WAITS);
    }

    /** Returns the dependents that prevent even a forced uninstall. */
    List<String> dependentsBlockingForcedUninstall(PluginDescriptor descriptor) {
        return users(descriptor, parting -> parting == RemovalPolicy.NEVER);
    }

    /**
     * Returns the dependents that prevent an unforced uninstall.
     *
     * @param runs whether the plugin is running; if not, those that could never do without it have
     *     found another
     */
    List<String> needs(PluginDescriptor descriptor, boolean runs) {
        return users(descriptor, parting -> runs || parting != RemovalPolicy.NEVER);
    }

    private List<String> users(PluginDescriptor descriptor, Predicate<RemovalPolicy> which) {
        var users = new ArrayList<String>();
        for (PluginActivator<?> activator : activators.values()) {
            // If the bundle is missing, the services that the plugin provides are unknown.
            boolean provided =
                    descriptor.provides().isEmpty()
                            ? activator.parting() == RemovalPolicy.WAITS
                                    || (descriptor.kind() == PluginKind.STORAGE
                                            && activator.service() == StorageEngineProvider.class)
                            : descriptor.provides().contains(activator.service().getName());
            if (provided && which.test(activator.parting())) {
                users.addAll(activator.users(descriptor.id()));
            }
        }
        return users;
    }
}
