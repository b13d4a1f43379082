// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.security.Principal;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Map;

/** An accepted connection. On its event loop. */
@ProviderType
public interface Connection {
    Channel channel();

    /** The client: the peer of the socket, or whom a trusted proxy named in its PROXY header. */
    InetSocketAddress remote();

    /** The name of the listener that it came by: that of the spec, or one more of that protocol. */
    String listener();

    /** Whether the bytes came over TLS. */
    boolean encrypted();

    /**
     * The certificate by which the client has shown itself over TLS, signed by an authority that
     * the listener believes; known once its first bytes have come. Null if it showed none.
     */
    default @Nullable X509Certificate certificate() {
        return null; // of a connection without TLS
    }

    /**
     * Says who the client is, for lists of clients; the last call counts.
     *
     * @param name as the client calls itself: a client id or a connection's name; may be empty
     * @param principal null while it is not known
     */
    default void identified(String name, @Nullable Principal principal) {
        // of a connection that no list shows
    }

    /**
     * The first whole frame was good (for a protocol with authentication: the client is known): the
     * first-frame time-out ends and read buffers may grow.
     */
    void established();

    /**
     * Gives the client another first-frame time-out. Call it when reading resumes after the plugin
     * made a client wait in the middle of a frame.
     */
    default void extendFirstFrameTimeout() {
        // of a connection without that time-out
    }

    /**
     * For a plugin that speaks HTTP: offers the kernel a GET that asks for a WebSocket. If the
     * listener has MQTT over WebSocket at that path, the kernel removes the plugin's handlers,
     * answers, and moves the connection to the plugin of MQTT or closes it. Call it when all
     * earlier requests are answered.
     *
     * @param target path and query, as in the request line
     * @param headers borrowed
     * @return true: the connection is not the plugin's any more, which must neither use nor close
     *     it; false: nothing has happened
     */
    default boolean upgradeToWebSocket(String target, Iterable<Map.Entry<String, String>> headers) {
        return false; // of a listener without WebSocket
    }
}
