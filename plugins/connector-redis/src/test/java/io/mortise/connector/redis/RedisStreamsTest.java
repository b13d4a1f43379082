// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.redis.source.RedisStreams;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import redis.clients.jedis.Protocol.Command;

import java.util.List;
import java.util.Map;

/** Streams by plain positions. */
@Tag("system")
class RedisStreamsTest extends SourceConnectorTck {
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
        return Map.of("connection.uri", server.uri(), "redis.streams", "kit");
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

    /** Otherwise a restart would begin at its latest entry again, and pass over those before. */
    @Test
    void whereAQuietStreamBeginsIsKeptThoughAnotherIsBusy() throws Exception {
        var settings =
                Map.of(
                        "connection.uri",
                        server.uri(),
                        "redis.streams",
                        "busy,quiet",
                        "startup.mode",
                        "latest");
        try (var harness = new SourceHarness(connector(), "two", settings);
                SourceRun run = harness.task()) {
            run.start();
            server.askAll(Command.XADD, List.<String[]>of(new String[] {"busy", "*", "id", "1"}));
            run.commit(run.poll());
            assertThat(harness.positions()).containsEntry("quiet", "0-0");
        }
    }
}
