// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import io.mortise.spi.Durability;

import java.util.Map;
import java.util.Set;

/** The storage engines that the plugin host provides on this node. Thread-safe and non-blocking. */
@FunctionalInterface
public interface EngineCatalog {
    /** Returns the durability levels that each engine supports, by {@code storage.engine} name. */
    Map<String, Set<Durability>> engines();

    /** Returns true if it is known that every installed storage plugin is running. */
    default boolean isComplete() {
        return false;
    }
}
