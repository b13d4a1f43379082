// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.session;

import io.mortise.protocol.mqtt.codec.TopicSyntax;
import io.mortise.spi.broker.ShareStrategies;
import io.mortise.spi.plugin.PluginConfig;

/**
 * The plugin's settings, which are documented in plugin.json.
 *
 * @param maxPacketBytes the maximum size of a received packet, including the fixed header
 * @param maxControlBytes the maximum size of a packet other than PUBLISH, and of the properties of
 *     a PUBLISH. Both take many times their size on the heap once they are decoded
 * @param receiveMaximum the maximum number of unacknowledged QoS 1 and 2 publishes from one client
 * @param maxInflight the maximum number of unacknowledged QoS 1 and 2 deliveries to one client
 * @param maxSessionExpirySeconds the maximum time that a session is kept without a connection
 * @param maxKeepAliveSeconds the maximum keep alive granted to 5.0 clients
 * @param connectTimeoutSeconds the time within which a complete, valid CONNECT must arrive
 * @param maxInboundTopicAliases the Topic Alias Maximum that is announced to clients
 * @param maxOutboundTopicAliases the maximum number of aliases in deliveries to one client
 * @param responseInformation the template of the Response Information; empty if none is given
 * @param shareStrategies select the member of a shared subscription that receives a message
 * @param sharedQos2ForCleanSessions whether a shared subscription is granted QoS 2 although its
 *     session ends with the connection
 */
public record MqttSettings(
        int maxPacketBytes,
        int maxControlBytes,
        int receiveMaximum,
        int maxInflight,
        long maxSessionExpirySeconds,
        int maxKeepAliveSeconds,
        int connectTimeoutSeconds,
        int maxInboundTopicAliases,
        int maxOutboundTopicAliases,
        String responseInformation,
        ShareStrategies shareStrategies,
        boolean sharedQos2ForCleanSessions) {

    // The descriptor has no defaults for these, because one depends on whether the other is set.
    private static final int DEFAULT_MAX_PACKET_BYTES = 16 << 20;
    private static final int DEFAULT_MAX_CONTROL_BYTES = 1 << 20;

    /** Reads the settings, refusing values that MQTT cannot express. */
    public static MqttSettings from(PluginConfig config) {
        return new MqttSettings(
                packetBytes(config, "maxPacketBytes", DEFAULT_MAX_PACKET_BYTES),
                packetBytes(
                        config,
                        "maxControlBytes",
                        packetBytes(config, "maxPacketBytes", DEFAULT_MAX_CONTROL_BYTES)),
                (int) ranged(config, "receiveMaximum", 1, 65_535),
                (int) ranged(config, "maxInflight", 1, 65_535),
                ranged(config, "maxSessionExpirySeconds", 0, 0xFFFFFFFFL),
                (int) ranged(config, "maxKeepAliveSeconds", 0, 65_535),
                (int) ranged(config, "connectTimeoutSeconds", 1, 3_600),
                (int) ranged(config, "maxInboundTopicAliases", 0, 65_535),
                (int) ranged(config, "maxOutboundTopicAliases", 0, 65_535),
                topicOrEmpty(config, "responseInformation"),
                StrategySettings.from(config),
                config.flag("sharedQos2ForCleanSessions"));
    }

    private static int packetBytes(PluginConfig config, String key, int unset) {
        return config.optional(key) == null ? unset : (int) ranged(config, key, 64, 268_435_460);
    }

    private static String topicOrEmpty(PluginConfig config, String key) {
        String value = config.text(key);
        if (!value.isEmpty() && !TopicSyntax.isName(value)) {
            throw new IllegalArgumentException(
                    "protocol-mqtt: "
                            + key
                            + " is '"
                            + value
                            + "', but must be a topic name without wildcards, or empty");
        }
        return value;
    }

    private static long ranged(PluginConfig config, String key, long least, long most) {
        long value = config.integer(key);
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    "protocol-mqtt: "
                            + key
                            + " is "
                            + value
                            + ", but must be "
                            + least
                            + " to "
                            + most);
        }
        return value;
    }
}
