// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.protocol.TransientDefinitions;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** The transient definitions of one plugin, shared by all its runs. */
final class InMemoryDefinitions implements TransientDefinitions {
    private final Map<String, String> texts = new LinkedHashMap<>();
    private final List<Definitions.Listener> listeners = new CopyOnWriteArrayList<>();

    @Override
    public synchronized void put(String name, @Nullable String text) {
        String before = text == null ? texts.remove(name) : texts.put(name, text);
        if (!Objects.equals(before, text)) {
            listeners.forEach(listener -> listener.changed(name, text));
        }
    }

    @Override
    public synchronized Registration onChange(Definitions.Listener listener) {
        texts.forEach(listener::changed);
        listeners.add(listener);
        return PluginResources.of(listener).own(() -> listeners.remove(listener));
    }
}
