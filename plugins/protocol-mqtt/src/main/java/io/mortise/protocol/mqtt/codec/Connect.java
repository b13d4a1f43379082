// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

import org.jspecify.annotations.Nullable;

/**
 * CONNECT (MQTT 5.0, 3.1).
 *
 * @param cleanStart the Clean Start flag, called Clean Session in 3.1.1
 * @param keepAliveSeconds 0 to 65535; 0 disables the keep alive
 * @param clientId the client identifier as sent; may be empty
 * @param properties the properties; empty in 3.1.1
 * @param password the password as sent; not copied and must not be modified
 * @param bridge true if the protocol level has {@link #BRIDGE_BIT}; never in 5.0
 */
public record Connect(
        ProtocolVersion version,
        boolean cleanStart,
        int keepAliveSeconds,
        String clientId,
        Properties properties,
        @Nullable Will will,
        @Nullable String userName,
        byte @Nullable [] password,
        boolean bridge)
        implements Packet {
    /** The bit of the protocol level with which a mosquitto bridge identifies itself. */
    static final int BRIDGE_BIT = 0x80;

    /** Creates the CONNECT of a client that is not a bridge. */
    public Connect(
            ProtocolVersion version,
            boolean cleanStart,
            int keepAliveSeconds,
            String clientId,
            Properties properties,
            @Nullable Will will,
            @Nullable String userName,
            byte @Nullable [] password) {
        this(
                version,
                cleanStart,
                keepAliveSeconds,
                clientId,
                properties,
                will,
                userName,
                password,
                false);
    }

    /** Returns the Session Expiry Interval. A 3.1.1 session without Clean Session never expires. */
    public long sessionExpirySeconds() {
        return version.isV5()
                ? properties.number(Property.SESSION_EXPIRY_INTERVAL, 0)
                : cleanStart ? 0 : Properties.NEVER;
    }

    /** Omits the user name and password, which must not appear in logs. */
    @Override
    public String toString() {
        return "Connect[" + version + ", clientId=" + clientId + "]";
    }
}
