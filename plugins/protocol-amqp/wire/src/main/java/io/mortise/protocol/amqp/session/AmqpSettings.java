// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.plugin.PluginConfig;

/**
 * The plugin's settings; plugin.json documents them.
 *
 * @param maxMessageBytes largest body taken
 * @param maxFrameBytes offered to clients, which may ask for less
 * @param maxChannels likewise, per connection
 * @param heartbeatSeconds likewise; 0: none unless the client wants them
 * @param handshakeTimeoutSeconds until a connection must be open
 * @param diskFreeLimitBytes with less on a disk of their messages publishers wait; 0: they never do
 * @param maxConnectionsPerUser at once; -1: any number
 * @param maxConnectionsPerVirtualHost likewise
 * @param maxChannelsPerUser likewise, on all its connections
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
     * Whose behaviour clients find, and are told of. They look at product and version: Celery sets
     * its prefetch count for each consumer anew, not for the channel, on anything but RabbitMQ from
     * 3.3 on. So this moves when the behaviour does, and no setting changes it. What runs here in
     * truth is the property {@code platform}.
     */
    public static final String RABBITMQ_VERSION = "4.0.0";

    /** The least that a peer must take (AMQP 0-9-1, 4.2.3). */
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
                    "protocol-amqp: " + key + " is " + value + ", not " + least + " to " + most);
        }
        return (int) value;
    }
}
