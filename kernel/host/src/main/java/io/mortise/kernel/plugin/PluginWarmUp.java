// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.spi.protocol.ProtocolProvider;
import io.mortise.spi.protocol.WarmUpClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Prepares the code of a host's protocols before clients need it. All methods block. */
public final class PluginWarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(PluginWarmUp.class);

    /** The engine that a broker with the default settings needs. */
    private static final String DEFAULT_ENGINE = "storage-segment";

    private final PluginHost host;

    public PluginWarmUp(PluginHost host) {
        this.host = host;
    }

    /**
     * Loads the classes of the enabled protocols.
     *
     * @param wanted returns false when the plugins are about to be started or closed
     */
    public void preload(BooleanSupplier wanted) {
        for (PluginUnit unit : enabledProtocols()) {
            try {
                if (wanted.getAsBoolean()) {
                    unit.preload(wanted);
                }
            } catch (RuntimeException failed) {
                LOG.debug("Cannot preload {}", unit.descriptor().title(), failed);
            }
        }
    }

    /** Returns false if the host lacks the storage plugin that {@link #lendTo} needs. */
    public boolean canLend() {
        return engine() != null;
    }

    /** Gives a scratch broker the default engine and the protocols that have a client. */
    public void lendTo(PluginHost scratch, WarmUpLoader mark) {
        List<PluginUnit> units = new ArrayList<>(enabledProtocols());
        units.removeIf(it -> clientProvider(it) == null);
        PluginUnit engine = engine();
        if (engine != null) {
            units.add(engine);
        }
        units.forEach(it -> scratch.add(new BorrowedUnit(it, mark.over(it.open()))));
    }

    /** Returns a new client for each protocol that runs and has one, by plugin id. */
    public Map<String, WarmUpClient> clients() {
        Map<String, WarmUpClient> clients = new TreeMap<>();
        for (PluginUnit unit : units(PluginKind.PROTOCOL, PluginState.ACTIVE)) {
            ServiceLoader.Provider<ProtocolProvider> provider = clientProvider(unit);
            if (provider != null) {
                clients.put(unit.descriptor().id(), (WarmUpClient) provider.get());
            }
        }
        return clients;
    }

    private List<PluginUnit> enabledProtocols() {
        return units(PluginKind.PROTOCOL, PluginState.INSTALLED);
    }

    /** Only the shipped engine is known to allow a second instance in its class loader. */
    private @Nullable PluginUnit engine() {
        return units(PluginKind.STORAGE, PluginState.ACTIVE).stream()
                .filter(it -> it.descriptor().id().equals(DEFAULT_ENGINE) && it.origin().shipped())
                .findFirst()
                .orElse(null);
    }

    private List<PluginUnit> units(PluginKind kind, PluginState state) {
        return host.slots().ofKinds(Set.of(kind)).stream()
                .filter(it -> it.status().state() == state)
                .map(PluginSlot::unit)
                .toList();
    }

    /** Runs none of the plugin's code. */
    private static ServiceLoader.@Nullable Provider<ProtocolProvider> clientProvider(
            PluginUnit unit) {
        try {
            ClassLoader loader = unit.open();
            return ServiceLoader.load(ProtocolProvider.class, loader).stream()
                    .filter(it -> WarmUpClient.class.isAssignableFrom(it.type()))
                    .filter(it -> unit.owns(it.type(), loader))
                    .findFirst()
                    .orElse(null);
        } catch (RuntimeException | ServiceConfigurationError | LinkageError failed) {
            LOG.debug("Cannot find the client of {}", unit.descriptor().title(), failed);
            return null;
        }
    }
}
