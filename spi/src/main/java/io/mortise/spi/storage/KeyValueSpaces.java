// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;

/**
 * An optional capability of a {@link StorageEngine}: ordered key-value spaces alongside its logs.
 * Methods may be called from any thread.
 */
@ConsumerType
public interface KeyValueSpaces {
    /**
     * Opens a space, creating an empty one if it does not exist.
     *
     * @param name 1 to 200 characters from {@code a-z 0-9 . _ -}
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if the space is already open
     */
    KeyValueSpace openSpace(String name) throws IOException;

    /**
     * Deletes a closed space and its content. Has no effect if the space does not exist.
     *
     * @throws IllegalStateException if the space is open
     */
    void deleteSpace(String name) throws IOException;

    /** Returns true if the content of spaces survives a restart of the engine. */
    boolean persistent();
}
