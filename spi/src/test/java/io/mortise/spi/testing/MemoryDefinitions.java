// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An in-memory store of definitions for a single node. */
public final class MemoryDefinitions implements Definitions {
    private final Map<String, String> texts = new HashMap<>();
    private final List<Listener> listeners = new ArrayList<>();

    @Override
    public synchronized CompletionStage<Boolean> replace(
            String name, @Nullable String expected, @Nullable String text) {
        if (!Objects.equals(texts.get(name), expected)) {
            return CompletableFuture.completedFuture(false);
        }
        if (text == null) {
            texts.remove(name);
        } else {
            texts.put(name, text);
        }
        listeners.forEach(it -> it.changed(name, text));
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public synchronized Registration onChange(Listener listener) {
        texts.forEach(listener::changed);
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }
}
