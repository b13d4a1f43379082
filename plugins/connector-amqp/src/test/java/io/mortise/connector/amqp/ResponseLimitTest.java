// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.CannedServer;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.Map;

/** A server that announces more data than the connector accepts. */
class ResponseLimitTest {

    @Test
    void aFrameOfTwoGigabytesIsRefused() throws Exception {
        byte[] header = HexFormat.of().parseHex("0100007ffffff0");
        try (var server = new CannedServer(header);
                var harness =
                        new SinkHarness(
                                new AmqpSink(),
                                "c",
                                Map.of("connection.uri", "amqp://" + server.address()),
                                "t");
                var run = harness.task()) {
            assertThatThrownBy(run::start)
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("Frame size is invalid (2147483640), maximum");
        }
    }
}
