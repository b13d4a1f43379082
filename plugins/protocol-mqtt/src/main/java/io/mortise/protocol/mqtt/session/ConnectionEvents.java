// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.session;

import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.Subscription;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reports what a client does as events, if the broker stores them. */
public final class ConnectionEvents {
    /** The reason if the client sent DISCONNECT. */
    public static final String NORMAL = "normal";

    /** The reason if the client did not read what was sent to it. */
    public static final String SLOW_READER = "slow_reader";

    static final String BANNED = "banned";
    static final String CONNECTION_LOST = "connection_lost";
    static final String INTERNAL_ERROR = "internal_error";

    private ConnectionEvents() {}

    /** Returns the reason of a connection that the broker ends with this code. */
    static String reason(ReasonCode code) {
        return code.name().toLowerCase(Locale.ROOT);
    }

    /** Reports an accepted CONNECT. */
    public static void connected(
            ClientConnection connection, Connect packet, int keepAliveSeconds) {
        if (isEnabled(connection)) {
            Map<String, Object> details = new LinkedHashMap<>();
            details.put("listener", connection.connection().listener());
            details.put("version", packet.version().number());
            details.put("cleanStart", packet.cleanStart());
            details.put("sessionPresent", connection.session().present());
            details.put("keepAliveSeconds", keepAliveSeconds);
            details.put("sessionExpirySeconds", connection.sessionExpirySeconds());
            record(connection, "connected", details);
        }
    }

    static void disconnected(ClientConnection connection, String reason, String message) {
        if (isEnabled(connection)) {
            Map<String, Object> details = new LinkedHashMap<>();
            details.put("reason", reason);
            details.put("message", message);
            record(connection, "disconnected", details);
        }
    }

    /** Reports each filter of a SUBSCRIBE that was granted. */
    public static void subscribed(
            ClientConnection connection, List<Subscription> filters, List<ReasonCode> results) {
        for (int i = 0; isEnabled(connection) && i < filters.size(); i++) {
            if (!results.get(i).isError()) {
                Map<String, Object> details = new LinkedHashMap<>();
                details.put("filter", filters.get(i).filter());
                details.put("qos", results.get(i).value());
                record(connection, "subscribed", details);
            }
        }
    }

    /** Reports each filter of an UNSUBSCRIBE that was removed. */
    public static void unsubscribed(
            ClientConnection connection, List<String> filters, List<ReasonCode> results) {
        for (int i = 0; isEnabled(connection) && i < filters.size(); i++) {
            if (results.get(i) == ReasonCode.SUCCESS) {
                record(connection, "unsubscribed", Map.of("filter", filters.get(i)));
            }
        }
    }

    private static boolean isEnabled(ClientConnection connection) {
        return connection.loop().supervision().recordsEvents();
    }

    private static void record(
            ClientConnection connection, String event, Map<String, Object> details) {
        connection.loop().supervision().recordEvent(connection.identity(), event, details);
    }
}
