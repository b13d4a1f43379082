// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Named texts that last as long as this node's non-durable queues: they survive a stop or an
 * upgrade of the plugin, but not a restart of the broker or a failover. Both versions of a plugin
 * share them during an upgrade. Methods may be called from any thread.
 *
 * <p>They are kept on the heap. Ask {@link io.mortise.spi.runtime.MemoryBudget#admit} before adding
 * one for a client.
 */
@ProviderType
public interface TransientDefinitions {
    /**
     * Sets a definition. If that changes it, all listeners are called on this thread before the
     * method returns.
     *
     * @param text the new text, or null to remove the definition
     */
    void put(String name, @Nullable String text);

    /**
     * Registers a listener. It receives the existing definitions in the order of their creation
     * before this method returns, and then every change. Calls are made one at a time, and must
     * neither block nor call {@link #put}.
     */
    Registration onChange(Definitions.Listener listener);
}
