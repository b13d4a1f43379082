// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.Property;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.session.MqttSettings;

import org.jspecify.annotations.Nullable;

/** Checks a well-formed PUBLISH for properties that a client may not send. Has no side effects. */
final class PublishRules {

    private static final Fault IDENTIFIER =
            new Fault(ReasonCode.PROTOCOL_ERROR, "subscription identifier from a client");

    private PublishRules() {}

    static @Nullable Fault fault(Publish packet, MqttSettings settings) {
        Properties properties = packet.properties();
        if (properties.isEmpty()) {
            return null;
        }
        if (properties.length() > settings.maxControlBytes()) {
            return new Fault(
                    ReasonCode.PACKET_TOO_LARGE,
                    "properties exceed " + settings.maxControlBytes() + " bytes");
        }
        if (properties.has(Property.TOPIC_ALIAS)) {
            long alias = properties.number(Property.TOPIC_ALIAS, 0);
            if (alias == 0 || alias > settings.maxInboundTopicAliases()) { // 3.3.2.3.4
                return new Fault(
                        ReasonCode.TOPIC_ALIAS_INVALID,
                        "topic alias "
                                + alias
                                + " is 0 or exceeds the Topic Alias Maximum of "
                                + settings.maxInboundTopicAliases());
            }
        }
        return properties.has(Property.SUBSCRIPTION_IDENTIFIER) ? IDENTIFIER : null; // 3.3.4-6
    }
}
