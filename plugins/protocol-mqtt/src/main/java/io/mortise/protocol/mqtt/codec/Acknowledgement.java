// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

/**
 * PUBACK, PUBREC, PUBREL or PUBCOMP (MQTT 5.0, 3.4 to 3.7). The decoder reuses one instance, which
 * is valid until the next frame is decoded.
 */
public final class Acknowledgement implements Packet {
    private final Properties properties;
    private PacketType type;
    private int packetId;
    private ReasonCode reason;

    /** Creates a packet to send. The type must be PUBACK, PUBREC, PUBREL or PUBCOMP. */
    public Acknowledgement(
            PacketType type, int packetId, ReasonCode reason, Properties properties) {
        this.type = type;
        this.packetId = packetId;
        this.reason = reason;
        this.properties = properties;
    }

    /** Creates the decoder's reusable instance. */
    Acknowledgement() {
        this(PacketType.PUBACK, 0, ReasonCode.SUCCESS, new Properties());
    }

    void reset(PacketType newType, int newPacketId) {
        type = newType;
        packetId = newPacketId;
        reason = ReasonCode.SUCCESS;
        properties.clear();
    }

    void reason(ReasonCode newReason) {
        reason = newReason;
    }

    /** Returns the packet type: PUBACK, PUBREC, PUBREL or PUBCOMP. */
    public PacketType type() {
        return type;
    }

    /** Returns the packet identifier, 1 to 65535. */
    public int packetId() {
        return packetId;
    }

    /** Returns the reason code, which is Success if the packet omitted it. */
    public ReasonCode reason() {
        return reason;
    }

    /** Returns the Reason String and User Properties, if any. */
    public Properties properties() {
        return properties;
    }
}
