// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorBroker;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Protocol.Command;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** From a client to Redis and back, through a broker. */
@Tag("system")
@Tag("no-rerun")
class RedisBrokerTest {
    private static final int ROUND = 20;

    @TempDir private Path data;

    @Test
    void entriesAreThereOnceThoughBrokerAndServerRestart() throws Exception {
        try (RedisServer server = new RedisServer()) {
            try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-redis")) {
                broker.topic("telemetry", 2);
                broker.connector(
                        "to-redis",
                        "connector-redis",
                        "telemetry",
                        "{\"connection.uri\": \"" + server.uri() + "\"}");
                publish(broker, 0);
                awaitEntries(server, ROUND);
                server.kill();
                publish(broker, 1);
                server.restart();
                awaitEntries(server, 2 * ROUND);
                publish(broker, 2);
            }
            try (ConnectorBroker broker = ConnectorBroker.start(data, "connector-redis")) {
                publish(broker, 3);
                awaitEntries(server, 4 * ROUND);
                broker.connector(
                        "from-redis",
                        "connector-redis",
                        "",
                        """
                        {"type": "streams", "connection.uri": "%s", "redis.streams": "telemetry",
                         "topic": "back"}
                        """
                                .formatted(server.uri()));
                assertThat(broker.read("back", 4 * ROUND))
                        .extracting(ConsumerRecord::value)
                        .contains("{\"n\":\"0\"}", "{\"n\":\"79\"}")
                        .doesNotHaveDuplicates();
            }
            assertThat((List<?>) server.ask(Command.XRANGE, "telemetry", "-", "+"))
                    .extracting(entry -> ((List<?>) entry).get(1).toString())
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, 4 * ROUND).mapToObj(n -> "[n, " + n + "]").toList());
        }
    }

    private static void publish(ConnectorBroker broker, int round) {
        for (int n = round * ROUND; n < (round + 1) * ROUND; n++) {
            broker.publish("telemetry/line" + n % 7, "{\"n\": " + n + "}");
        }
    }

    private static void awaitEntries(RedisServer server, int count) {
        ConnectorBroker.await(
                () -> (Long) server.ask(Command.XLEN, "telemetry") >= count,
                () -> "telemetry has " + server.ask(Command.XLEN, "telemetry"));
    }
}
