// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One entry below {@code listeners:}.
 *
 * @param protocol the listener that a plugin asks for, of which this is one more; or its own name
 * @param enabled false: its port stays closed
 * @param bind addresses; loopback unless said otherwise
 * @param port 0: the plugin's usual one
 * @param advertised what clients are told; null: where the listener is
 * @param tls null: plain
 * @param webSocket null: none
 * @param proxies addresses and networks that send a PROXY header; empty: none is expected
 * @param maxConnections at once; one more is closed as it comes
 * @param where file and line of {@code bind}, for messages
 * @param declared file and line of the listener itself, for messages
 */
public record ListenerConfig(
        String name,
        String protocol,
        boolean enabled,
        List<String> bind,
        int port,
        @Nullable Advertised advertised,
        @Nullable Tls tls,
        @Nullable WebSocket webSocket,
        List<String> proxies,
        int maxConnections,
        String where,
        String declared) {
    /** Where a listener is that mortise.yaml does not name: on this machine only. */
    public static final List<String> LOOPBACK = List.of("127.0.0.1", "::1");

    /** Connections at once where nothing is said. */
    public static final int MAX_CONNECTIONS = 100_000;

    /** The protocol whose listeners speak HTTP, and MQTT over WebSocket at one path. */
    public static final String ADMIN = "admin";

    public ListenerConfig {
        bind = List.copyOf(bind);
        proxies = List.copyOf(proxies);
    }

    ListenerConfig onFreePort() {
        return new ListenerConfig(
                name,
                protocol,
                enabled,
                bind,
                0,
                advertised,
                tls,
                webSocket,
                proxies,
                maxConnections,
                where,
                declared);
    }

    /**
     * What clients are told.
     *
     * @param host an IPv6 address without brackets
     * @param port 0: the port that is bound
     */
    public record Advertised(String host, int port) {}

    /**
     * PEM files.
     *
     * @param certificate the chain, the server's own first
     * @param key not encrypted
     * @param clients authorities whose certificates clients may show, or null if none are asked for
     * @param requireClientCertificate whether clients must show one
     */
    public record Tls(
            String certificate,
            String key,
            @Nullable String clients,
            boolean requireClientCertificate) {}

    /**
     * MQTT over WebSocket.
     *
     * @param path null: every one
     * @param origins of the web pages that may connect, in lower case, or {@code *}; null if none
     *     are named
     * @param asked false where it is on by default only
     */
    public record WebSocket(@Nullable String path, @Nullable List<String> origins, boolean asked) {
        /** What a listener of the administration has unless it says otherwise. */
        static final WebSocket OF_ADMIN = new WebSocket("/mqtt", null, false);
    }

    /** What holds without a line in mortise.yaml. */
    public static ListenerConfig loopback(String name) {
        return new ListenerConfig(
                name,
                name,
                true,
                LOOPBACK,
                0,
                null,
                null,
                name.equals(ADMIN) ? WebSocket.OF_ADMIN : null,
                List.of(),
                MAX_CONNECTIONS,
                "listeners." + name,
                "listeners." + name);
    }
}
