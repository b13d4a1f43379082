// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

/** The supported MQTT versions. */
public enum ProtocolVersion {
    /** MQTT 3.1.1, protocol level 4. */
    V3_1_1(4),
    /** MQTT 5.0, protocol level 5. */
    V5(5),
    /** MQTT 3.1, protocol level 3. Its packets have the format of 3.1.1. */
    V3_1(3);

    private final int level;

    ProtocolVersion(int level) {
        this.level = level;
    }

    /** The Protocol Level byte of a CONNECT. */
    public int level() {
        return level;
    }

    /** Returns the Protocol Name of a CONNECT. */
    public String protocolName() {
        return this == V3_1 ? "MQIsdp" : "MQTT";
    }

    /** Returns the version number, such as {@code 3.1.1}. */
    public String number() {
        return switch (this) {
            case V3_1 -> "3.1";
            case V3_1_1 -> "3.1.1";
            case V5 -> "5.0";
        };
    }

    /** Returns true for MQTT 5.0, whose packets carry properties and reason codes. */
    public boolean isV5() {
        return this == V5;
    }
}
