// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import io.mortise.connector.redis.source.RedisStreams;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import redis.clients.jedis.Protocol.Command;

import java.util.List;
import java.util.Map;

/** Streams in a consumer group. */
@Tag("deep")
class RedisGroupTest extends SourceConnectorTck {
    private static RedisServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new RedisServer();
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @Override
    protected SourceConnector connector() {
        return new RedisStreams();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of(
                "connection.uri", server.uri(), "redis.streams", "kit", "redis.group", "mortise");
    }

    @Override
    protected void give(List<Long> numbers) {
        server.askAll(
                Command.XADD,
                numbers.stream()
                        .map(number -> new String[] {"kit", "*", "id", number.toString()})
                        .toList());
    }

    @Override
    protected void away() throws Exception {
        server.kill();
    }

    @Override
    protected void back() throws Exception {
        server.restart();
    }
}
