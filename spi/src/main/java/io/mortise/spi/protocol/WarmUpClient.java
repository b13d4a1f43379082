// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.runtime.Clock;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.io.IOException;
import java.nio.channels.ByteChannel;

/**
 * An optional ability of a {@link ProtocolProvider}: it acts as a client of its own protocol, so
 * that its code is loaded and linked before real clients need it.
 *
 * <p>A passive member of a cluster starts the plugin once in a scratch broker, calls {@link
 * #exchangeMessages}, and stops it again. That broker has the default settings, no users and no
 * ports. It shares the plugin's class loader with the real broker, which may start the plugin at
 * any time. The plugin must therefore keep no state in static fields, and use no resources but
 * those of its {@link ProtocolContext}.
 */
@ConsumerType
public interface WarmUpClient {
    /**
     * Sends and receives messages as a typical client does. It is called on a new instance of the
     * provider, after the protocol has become ready, and may block.
     *
     * @return the number of messages that were received
     * @throws IOException if the broker's response is not the expected one
     */
    int exchangeMessages(Dialer broker, int messages) throws IOException;

    /** Connects to the listeners of a broker in this process. */
    @ProviderType
    interface Dialer {
        /**
         * Opens a blocking connection, which the caller closes. Its operations fail when the
         * warm-up is cancelled, and if the broker does not respond for two minutes.
         */
        ByteChannel connect(String listener) throws IOException;

        /** Returns the broker's clock, for the timestamps of messages. */
        Clock clock();
    }
}
