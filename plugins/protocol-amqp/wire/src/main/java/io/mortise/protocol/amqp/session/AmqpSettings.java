// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.plugin.PluginConfig;

/**
 * The plugin's settings, which plugin.json documents.
 *
 * @param maxMessageBytes the maximum body size
 * @param maxFrameBytes the maximum frame size offered to clients, which may ask for less
 * @param maxChannels the maximum number of channels per connection offered to clients
 * @param heartbeatSeconds the interval offered to clients; 0 means none unless the client asks for
 *     one
 * @param handshakeTimeoutSeconds the time within which a connection must be open
 * @param diskFreeLimitBytes the free disk space below which publishers are blocked; 0 disables
 *     blocking
 * @param maxConnectionsPerUser the limit of concurrent connections, or -1 for unlimited
 * @param maxConnectionsPerVirtualHost the limit of concurrent connections, or -1 for unlimited
 * @param maxChannelsPerUser the limit across all of a user's connections, or -1 for unlimited
 */
public record AmqpSettings(
        int maxMessageBytes,
        int maxFrameBytes,
        int maxChannels,
        int heartbeatSeconds,
        int handshakeTimeoutSeconds,
        long diskFreeLimitBytes,
        int maxConnectionsPerUser,
        int maxConnectionsPerVirtualHost,
        int maxChannelsPerUser) {
    /**
     * The RabbitMQ version that the plugin emulates and reports. Clients check the product and
     * version: Celery, for example, sets its prefetch count per consumer instead of per channel on
     * anything but RabbitMQ 3.3 or later. The value therefore changes only with the behaviour and
     * is not configurable. The property {@code platform} names the real product.
     */
    public static final String RABBITMQ_VERSION = "4.0.0";

    /** The frame size that every peer must accept (AMQP 0-9-1, 4.2.3). */
    public static final int MIN_FRAME_BYTES = 4096;

    /** Reads the settings, refusing values that AMQP cannot express. */
    public static AmqpSettings from(PluginConfig config) {
        return new AmqpSettings(
                ranged(config, "maxMessageBytes", 0, 512 * 1024 * 1024),
                ranged(config, "maxFrameBytes", MIN_FRAME_BYTES, 16 * 1024 * 1024),
                ranged(config, "maxChannels", 1, 65_535),
                ranged(config, "heartbeatSeconds", 0, 65_535),
                ranged(config, "handshakeTimeoutSeconds", 1, 3_600),
                Math.max(0, config.integer("diskFreeLimitBytes")),
                ranged(config, "maxConnectionsPerUser", -1, Integer.MAX_VALUE),
                ranged(config, "maxConnectionsPerVirtualHost", -1, Integer.MAX_VALUE),
                ranged(config, "maxChannelsPerUser", -1, Integer.MAX_VALUE));
    }

    private static int ranged(PluginConfig config, String key, int least, int most) {
        long value = config.integer(key);
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    "protocol-amqp: "
                            + key
                            + " is "
                            + value
                            + ", but must be in the range "
                            + least
                            + " to "
                            + most);
        }
        return (int) value;
    }
}
