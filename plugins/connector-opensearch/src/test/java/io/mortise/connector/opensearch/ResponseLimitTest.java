// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.opensearch.sink.OpenSearchSink;
import io.mortise.connector.testing.CannedServer;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Map;

/** A server that sends more data than the connector accepts. */
class ResponseLimitTest {

    @Test
    void aBodyOfTwoGigabytesIsRefused() throws Exception {
        byte[] head = "HTTP/1.1 200 OK\r\nContent-Length: 2000000000\r\n\r\n".getBytes(UTF_8);
        assertRefused(Arrays.copyOf(head, 33 << 20), "exceeds capacity: 33554432");
    }

    @Test
    void aHeaderOfAMegabyteIsRefused() throws Exception {
        assertRefused(
                ("HTTP/1.1 200 OK\r\nServer: " + "x".repeat(1 << 20)).getBytes(UTF_8),
                "headers are too large");
    }

    private static void assertRefused(byte[] response, String reason) throws Exception {
        try (var server = new CannedServer(response);
                var harness =
                        new SinkHarness(
                                new OpenSearchSink(),
                                "c",
                                Map.of("connection.url", "http://" + server.address()),
                                "t");
                var run = harness.task()) {
            assertThatThrownBy(run::start)
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining(reason);
        }
    }
}
