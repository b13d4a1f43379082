// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.channel.Channel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says why the kernel closes a connection, in the log that the protocols tell their reasons to. */
final class Closings {
    private static final Logger CONNECTIONS = LoggerFactory.getLogger("io.mortise.connections");

    private Closings() {}

    /**
     * @param why without control characters
     */
    static void tell(Channel channel, String why) {
        CONNECTIONS.debug("client at {} closed: {}", Peers.of(channel), why);
    }

    /** A client's text as it may stand in a reason. */
    static String printable(String text) {
        return text.replaceAll("[^ -~]", "?");
    }
}
