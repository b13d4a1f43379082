// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote.service;

import io.mortise.kernel.node.HostedContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.remote.MonitoredStore;
import io.mortise.spi.Registration;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.objects.ObjectStoreProvider;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Opens the object store that {@code remoteStorage.store} names. */
record ObjectStoreActivator(
        PluginEnvironment environment, @Nullable String name, MonitoredStore target)
        implements PluginActivator<ObjectStoreProvider> {
    @Override
    public Class<ObjectStoreProvider> service() {
        return ObjectStoreProvider.class;
    }

    @Override
    public PluginActivator.ActivePlugin start(PluginScope scope, ObjectStoreProvider provider)
            throws Exception {
        if (!provider.name().equals(name)) {
            LoggerFactory.getLogger(ObjectStoreActivator.class)
                    .warn(
                            "{} is not used, because remoteStorage.store is not '{}'",
                            scope.descriptor().title(),
                            provider.name());
            return _ -> {};
        }
        ObjectStore store = provider.open(new HostedContext(scope, environment));
        Registration attached = target.attach(store, scope.loader(), scope.calls());
        return _ -> {
            attached.close();
            store.close();
        };
    }

    @Override
    public PluginActivator.ActivePlugin startOnTrial(
            PluginScope scope, ObjectStoreProvider provider) throws Exception {
        if (!provider.name().equals(name)) {
            return _ -> {};
        }
        ObjectStore store = provider.open(new HostedContext(scope, environment));
        return _ -> store.close();
    }
}
