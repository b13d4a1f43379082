// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.channel.Channel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why the kernel closes a connection, to the logger that protocols use for the same purpose.
 */
final class ConnectionCloseLog {
    private static final Logger CONNECTIONS = LoggerFactory.getLogger("io.mortise.connections");

    private ConnectionCloseLog() {}

    /**
     * Logs the reason for closing a channel.
     *
     * @param why the reason, which must not contain control characters
     */
    static void log(Channel channel, String why) {
        CONNECTIONS.debug("client at {} closed: {}", PeerAddress.of(channel), why);
    }
}
