// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.plugin;

import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * Stores the objects that clients define through a plugin, such as AMQP's exchanges and bindings,
 * in the cluster metadata. A definition is a named text, and the kernel interprets neither the name
 * nor the text. Definitions are available on every node and survive restarts and upgrades of the
 * plugin.
 *
 * <p>Use definitions for state that changes on explicit request, not with each message. Methods may
 * be called from any thread.
 */
@ProviderType
public interface Definitions {
    /**
     * Sets or removes a definition if its current text is the expected one (compare-and-set).
     *
     * @param expected the expected text, or null if the definition is expected not to exist
     * @param text the new text, or null to remove the definition
     * @return a stage that completes on the metadata thread. Its value is true once the change is
     *     committed and all listeners on this node have been notified, or false if the current text
     *     differed and nothing was changed. It may fail with a {@link
     *     io.mortise.spi.RefusedException}
     */
    CompletionStage<Boolean> replace(String name, @Nullable String expected, @Nullable String text);

    /**
     * Registers a listener. It receives all existing definitions before this method returns, and
     * then every change in commit order.
     */
    Registration onChange(Listener listener);

    /** A listener for changes of definitions. */
    @FunctionalInterface
    interface Listener {
        /**
         * Called for a definition that exists or has changed. Calls are made one at a time on the
         * metadata thread and must not block.
         *
         * @param text the current text, or null if the definition was removed
         */
        void changed(String name, @Nullable String text);
    }
}
