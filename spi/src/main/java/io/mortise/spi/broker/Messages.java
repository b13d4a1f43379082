// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.Executor;

/** Publishing and reading for whoever has no {@link Session}. */
@ProviderType
public interface Messages {
    /**
     * Opens a publisher. Called on {@code loop}.
     *
     * @param principal whose rights are asked with each publish
     * @param host the peer's address, as rules name it
     * @param loop single-threaded
     * @param publishable runs when publishes are welcome again, after {@link Publisher#publishable}
     *     was false
     * @throws io.mortise.spi.RefusedException NOT_READY: the broker is starting or stopping
     */
    Publisher publisher(Principal principal, String host, Executor loop, Runnable publishable);

    /**
     * Reads a partition from {@code offset} on, or from its start if that is later, and follows it.
     * Whether the client may is the caller's to ask. Called on {@code loop}, as every method of the
     * reader is.
     *
     * @param loop single-threaded; the listener is told there, never before this returns
     */
    MessageReader read(Partition partition, long offset, Executor loop, Listener listener);

    /** Messages by partition and offset; null if this broker keeps no logs. */
    default @Nullable Records records() {
        return null;
    }

    /** Who reads. Every call is made on the reader's loop and must not block. */
    @ConsumerType
    @FunctionalInterface
    interface Listener {
        /**
         * Offers the next message that is as durable as its topic asks. Offsets rise; those between
         * were compacted, were deleted by retention, cannot be read, or are no messages.
         *
         * @param message borrowed: valid during this call
         * @return false if it cannot be taken now: nothing more is offered until {@link
         *     MessageReader#resume}
         */
        boolean deliver(StoredMessage message);
    }
}
