// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.Executor;

/** Publishes and reads messages for callers that have no {@link Session}. */
@ProviderType
public interface Messages {
    /**
     * Opens a publisher. Must be called on {@code loop}.
     *
     * @param principal the principal whose permissions are checked on each publish
     * @param host the peer's address, as access rules refer to it
     * @param loop a single-threaded executor
     * @param publishable runs when backpressure ends, after {@link Publisher#publishable} returned
     *     false
     * @throws io.mortise.spi.RefusedException with {@code NOT_READY} if the broker is starting or
     *     stopping
     */
    Publisher publisher(Principal principal, String host, Executor loop, Runnable publishable);

    /**
     * Opens a reader that starts at {@code offset}, or at the log start offset if that is higher,
     * and follows new messages. The caller must check that the client is authorized to read. This
     * method and all methods of the reader must be called on {@code loop}.
     *
     * @param loop a single-threaded executor on which the listener is called, never before this
     *     method returns
     */
    MessageReader read(Partition partition, long offset, Executor loop, Listener listener);

    /** Returns access to messages by partition and offset, or null if this broker keeps no logs. */
    @Nullable Records records();

    /**
     * Receives the messages of a reader. It is called on the reader's event loop and must not
     * block.
     */
    @ConsumerType
    @FunctionalInterface
    interface Listener {
        /**
         * Offers the next message that is as durable as its topic requires. Offsets increase but
         * may have gaps: the skipped records were compacted, were deleted by retention, are
         * unreadable, or are not messages.
         *
         * @param message borrowed: valid only during this call
         * @return false if the listener cannot accept the message now. No further messages are
         *     offered until {@link MessageReader#resume} is called
         */
        boolean deliver(StoredMessage message);
    }
}
