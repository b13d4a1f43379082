// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A listener as mortise.yaml has it below {@code listeners:}.
 *
 * @param addresses to bind; of the two loopback addresses, one that the machine lacks is skipped.
 *     None: the listener is switched off
 * @param port 0 for any free one, -1 for the default of the protocol
 * @param tls null for plain connections
 * @param maxConnections connections at once; one more is closed as it comes
 * @param advertisedHost what clients are told, or null for the first address
 * @param advertisedPort what clients are told, or 0 for the port bound
 * @param webSocket null for none
 * @param proxies null if connections begin with no PROXY header
 */
public record ListenerSettings(
        List<String> addresses,
        int port,
        @Nullable Tls tls,
        int maxConnections,
        @Nullable String advertisedHost,
        int advertisedPort,
        @Nullable WebSocket webSocket,
        @Nullable Proxies proxies) {
    /** Connections at once where nothing else is configured. */
    public static final int MAX_CONNECTIONS = 100_000;

    /** Both loopback addresses, the protocol's port. */
    public static final ListenerSettings DEFAULT =
            new ListenerSettings(List.of("127.0.0.1", "::1"), -1, null, MAX_CONNECTIONS, null, 0);

    public ListenerSettings {
        addresses = List.copyOf(addresses);
        if (port < -1 || port > 65_535 || maxConnections < 1) {
            throw new IllegalArgumentException(
                    "a listener needs a port up to 65535 and room for a connection");
        }
    }

    /** Without WebSocket and PROXY protocol. */
    public ListenerSettings(
            List<String> addresses,
            int port,
            @Nullable Tls tls,
            int maxConnections,
            @Nullable String advertisedHost,
            int advertisedPort) {
        this(addresses, port, tls, maxConnections, advertisedHost, advertisedPort, null, null);
    }

    /** The same on another port. */
    public ListenerSettings withPort(int newPort) {
        return new ListenerSettings(
                addresses,
                newPort,
                tls,
                maxConnections,
                advertisedHost,
                advertisedPort,
                webSocket,
                proxies);
    }

    boolean enabled() {
        return !addresses.isEmpty();
    }

    boolean requiresClientCertificate() {
        return tls != null && tls.requireClientCertificate();
    }

    /** Whether every connection begins with a WebSocket handshake. */
    boolean webSocketOnly() {
        return webSocket != null && webSocket.mode() == WebSocket.Mode.ONLY;
    }

    /**
     * TLS for a listener.
     *
     * @param files reads them as they are now; may block, and throws {@link
     *     io.mortise.spi.RefusedException} if one cannot be read. Equal for the same files
     * @param requireClientCertificate whether a client without one is refused
     */
    public record Tls(Supplier<Pem> files, boolean requireClientCertificate) {}

    /**
     * What the PEM files of a listener hold.
     *
     * @param certificate chain, the server's own first
     * @param key not encrypted
     * @param clients authorities whose certificates clients may show, or null if none are asked for
     */
    public record Pem(String certificate, String key, @Nullable String clients) {
        @Override
        public String toString() {
            return "Pem"; // the key is a secret
        }
    }

    /**
     * MQTT over WebSocket.
     *
     * @param path null for every one
     * @param origins of the web pages that may connect, in lower case, or {@code *}; null if none
     *     are named
     * @param anonymous whether the broker lets in clients without credentials
     */
    public record WebSocket(
            Mode mode, @Nullable String path, @Nullable List<String> origins, boolean anonymous) {
        /** What else the listener speaks. */
        public enum Mode {
            /** Nothing else. */
            ONLY,
            /** HTTP, whose plugin hands over the connections that ask for the path. */
            BESIDE_HTTP,
            /** The same, but only for clients that a listener of MQTT would let in, too. */
            WHERE_MQTT_IS
        }
    }

    /**
     * Who connects in the name of clients, and says so with a PROXY header.
     *
     * @param from as it is written in the configuration
     * @param trusted whether an address is among these
     */
    public record Proxies(List<String> from, Predicate<InetAddress> trusted) {}
}
