// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads one partition from its own position, without affecting other readers. All methods must be
 * called on the event loop with which the reader was opened.
 */
@ProviderType
public interface MessageReader extends AutoCloseable {
    /** Resumes delivery after the listener returned false. */
    void resume();

    /** Closes the reader. No further messages are delivered. */
    @Override
    void close();

    /** The equivalent of {@link Messages.Listener} for {@link Session#read}. */
    @ConsumerType
    @FunctionalInterface
    interface Listener {
        /**
         * Offers the next message, with the contract of {@link Messages.Listener#deliver}.
         *
         * @param delivery the message as it was published, without a delivery id
         */
        boolean deliver(long offset, Delivery delivery);
    }
}
