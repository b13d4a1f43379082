// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.osgi.annotation.versioning.ProviderType;

import java.util.function.Consumer;

/**
 * An append-only list of entries that is stored in the broker's log. Methods may be called from any
 * thread.
 */
@ProviderType
public interface Journal {
    /**
     * Appends an entry and blocks until it is durable.
     *
     * @throws io.mortise.spi.RefusedException if the entry could not be made durable
     */
    void append(byte[] entry);

    /** Passes all entries to the consumer, oldest first. This method blocks. */
    void read(Consumer<byte[]> each);
}
