// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.runtime.PluginUse;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Starts the providers of one SPI interface. {@link #start} and {@link ActivePlugin#stop} run on a
 * lifecycle thread of the plugin, whose context class loader is the plugin's loader.
 *
 * @param <P> the SPI interface
 */
public interface PluginActivator<P> {
    /** The SPI interface. */
    Class<P> service();

    /**
     * Starts a provider. Resources that need cleanup are registered with the scope, which the host
     * closes if this method throws and after the plugin stops.
     */
    ActivePlugin start(PluginScope scope, P provider) throws Exception;

    /**
     * Starts a provider while the previous version, which can hand over its connections, still
     * runs.
     */
    default ActivePlugin startBeside(PluginScope scope, P provider, Predecessor predecessor)
            throws Exception {
        return start(scope, provider);
    }

    /**
     * Starts a provider without giving it any work, to learn whether it can start on this node. By
     * default, nothing is started.
     */
    default ActivePlugin startOnTrial(PluginScope scope, P provider) throws Exception {
        return _ -> {};
    }

    /** Returns the names of the resources that currently depend on the plugin. */
    default List<String> users(String pluginId) {
        return List.of();
    }

    /** Returns how these dependents behave without the plugin. */
    default RemovalPolicy parting() {
        return RemovalPolicy.BY_FORCE;
    }

    /** How dependents behave without their plugin, which determines whether it may be removed. */
    enum RemovalPolicy {
        /** Dependents wait. A stop is allowed, but an uninstall must be forced. */
        WAITS,
        /**
         * Dependents fail with retriable errors. A stop is refused; an uninstall must be forced.
         */
        BY_FORCE,
        /** Dependents require the plugin. A stop and even a forced uninstall are refused. */
        NEVER
    }

    /** A started provider. */
    interface ActivePlugin {
        /** Returns true if the provider is ready to serve. Thread-safe. */
        default boolean ready() {
            return true;
        }

        /** Returns true if the provider cannot refresh its keys. Thread-safe. */
        default boolean hasStaleKeys() {
            return false;
        }

        /**
         * Returns how the provider serves its callers, or null if the kernel records that in {@link
         * PluginScope#calls}.
         */
        default @Nullable PluginUse usage() {
            return null;
        }

        /** Returns the means to pass the provider's connections to its next version, or null. */
        default @Nullable Predecessor asPredecessor() {
            return null;
        }

        /** Drains the provider for up to {@code drainNanos}, then closes it. Called once. */
        void stop(long drainNanos) throws Exception;
    }

    /** A started provider whose connections can survive an upgrade. */
    interface Predecessor {
        /**
         * Moves connections to a provider from {@link #startBeside}. Blocks. The provider is
         * stopped afterwards.
         *
         * @throws io.mortise.spi.RefusedException if the handover has failed and was reverted. The
         *     successor is stopped instead
         */
        HandoverResult handOver(ActivePlugin successor);
    }
}
