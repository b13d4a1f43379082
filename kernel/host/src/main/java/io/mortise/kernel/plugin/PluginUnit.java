// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.List;
import java.util.function.BooleanSupplier;

/** One version of a plugin and access to its classes. Called under the lock of its slot. */
interface PluginUnit {
    PluginDescriptor descriptor();

    /** The bundle's file, or {@code class path}. */
    String file();

    /** Returns whether the plugin is shipped with the broker, and its signer. */
    Origin origin();

    /** Returns the problems that prevent it from running, found without loading a class. */
    List<String> faults();

    /**
     * Makes the classes available and returns their loader.
     *
     * @throws io.mortise.spi.RefusedException if the bundle cannot be resolved
     */
    ClassLoader open();

    /** Returns true if a class is the plugin's own, given the loader from {@link #open}. */
    default boolean owns(Class<?> type, ClassLoader opened) {
        return opened.equals(type.getClassLoader());
    }

    /**
     * Loads and verifies the plugin's own classes without running any of its code, so that a later
     * start is quicker. Needs no lock.
     *
     * @param wanted returns false when the rest is to be skipped
     */
    default void preload(BooleanSupplier wanted) {}

    /**
     * Releases the classes so that the loader can be collected. They must not be used afterwards.
     */
    default void close() {}

    /** Removes the bundle from the framework. Call it only after {@link #close}. */
    default void uninstall() {}

    /** Returns true if the unit has a loader of its own, which {@link #close} releases. */
    default boolean unloads() {
        return false;
    }
}
