// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** Tracks a connection's client address: the socket's peer, or the address in a PROXY header. */
final class PeerAddress {
    private static final AttributeKey<InetSocketAddress> CLIENT =
            AttributeKey.valueOf(PeerAddress.class, "client");

    private PeerAddress() {}

    static void proxied(Channel channel, InetSocketAddress client) {
        channel.attr(CLIENT).set(client);
    }

    /** Returns the client's address, or null if the socket was reset before it was first read. */
    static @Nullable SocketAddress of(Channel channel) {
        return channel.hasAttr(CLIENT) ? channel.attr(CLIENT).get() : channel.remoteAddress();
    }
}
