// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import io.mortise.connector.redis.sink.RedisSink;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.ValueSample;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import redis.clients.jedis.Protocol.Command;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The sink with a stream for each number, in which a repeat would be seen. */
@Tag("system")
class RedisSinkTest extends SinkConnectorTck {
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
    protected SinkConnector connector() {
        return new RedisSink();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("connection.uri", server.uri(), "redis.key", "kit:${value.id}");
    }

    @Override
    protected Collection<Long> arrived() {
        List<String[]> keys = new ArrayList<>();
        for (Object key : (List<?>) server.ask(Command.KEYS, "kit:*")) {
            if (key.toString().matches("kit:\\d+")) {
                keys.add(new String[] {key.toString()});
            }
        }
        List<Long> numbers = new ArrayList<>();
        List<Object> lengths = keys.isEmpty() ? List.of() : server.askAll(Command.XLEN, keys);
        for (int i = 0; i < keys.size(); i++) {
            for (long n = (Long) lengths.get(i); n > 0; n--) {
                numbers.add(Long.parseLong(keys.get(i)[0].substring("kit:".length())));
            }
        }
        return numbers;
    }

    @Override
    protected Savepoints savepoints() {
        return () -> {
            var copy = server.copyData();
            return () -> {
                server.kill();
                copy.restore();
                server.restart();
            };
        };
    }

    @Override
    protected void away() throws Exception {
        server.kill();
    }

    @Override
    protected void back() throws Exception {
        server.restart();
    }

    @Override
    protected SampleReader sampleReader() {
        return number -> {
            List<?> entries = (List<?>) server.ask(Command.XRANGE, "kit:" + number, "-", "+");
            List<?> fields = (List<?>) ((List<?>) entries.getFirst()).get(1);
            String text = fields.get(fields.indexOf("text") + 1).toString();
            String amount = fields.getLast().toString();
            return new ValueSample(
                    text.equals("null") ? null : text,
                    amount.equals("null") ? null : new BigDecimal(amount));
        };
    }
}
