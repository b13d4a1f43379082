// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.selector;

import org.jspecify.annotations.Nullable;

/** The values to which the identifiers of a selector refer, for one message. */
@FunctionalInterface
interface Headers {
    /**
     * Returns the value of an identifier, or null if it has none. It is a String, or for a typed
     * message also a Long, Double or Boolean.
     */
    @Nullable Object get(String name);

    /** Returns true if the type rules of JMS apply, so that text is never converted. */
    default boolean isTyped() {
        return false;
    }
}
