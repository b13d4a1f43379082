// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.session;

import static java.util.Objects.requireNonNull;

import io.mortise.connections.sasl.SaslExchange;

import org.jspecify.annotations.Nullable;

/**
 * The state of a connection's enhanced authentication (MQTT 5.0, 4.12), which exists if its CONNECT
 * named an Authentication Method. Confined to the connection's event loop.
 */
public final class EnhancedAuthentication {
    /** The progress of the current exchange. */
    public enum Stage {
        /** No exchange is in progress. */
        IDLE,
        /** The broker is processing the client's last message. */
        PROCESSING,
        /** The broker has sent a challenge and awaits the client's AUTH. */
        CHALLENGED
    }

    private final String method;
    private Stage stage = Stage.IDLE;
    private @Nullable SaslExchange exchange;
    private SaslExchange.@Nullable Next next;

    EnhancedAuthentication(String method) {
        this.method = method;
    }

    /** Returns the Authentication Method, which is the same for the whole connection. */
    public String method() {
        return method;
    }

    public Stage stage() {
        return stage;
    }

    /** Starts an exchange whose results go to {@code results}. */
    public void begin(SaslExchange started, SaslExchange.Next results) {
        exchange = started;
        next = results;
        stage = Stage.PROCESSING;
    }

    /** Passes a message of the client to the exchange in progress. */
    public void respond(byte[] message) {
        stage = Stage.PROCESSING;
        requireNonNull(exchange).respond(message, requireNonNull(next));
    }

    /** Records that a challenge was sent. */
    public void challenged() {
        stage = Stage.CHALLENGED;
    }

    /** Discards the exchange after it has succeeded. */
    public void finish() {
        exchange = null;
        next = null;
        stage = Stage.IDLE;
    }
}
