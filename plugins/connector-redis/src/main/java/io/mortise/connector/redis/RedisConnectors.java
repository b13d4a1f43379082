// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import io.mortise.connector.redis.sink.RedisSink;
import io.mortise.connector.redis.source.RedisChannels;
import io.mortise.connector.redis.source.RedisStreams;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;

import java.util.List;

/** The plugin's entry point, which provides the Redis sink and the stream and channel sources. */
public final class RedisConnectors implements ConnectorProvider {
    @Override
    public List<Connector> connectors() {
        return List.of(new RedisSink(), new RedisStreams(), new RedisChannels());
    }
}
