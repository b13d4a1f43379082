// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.CannedServer;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.Map;

/** A server that announces more data than the connector accepts. */
class ResponseLimitTest {

    /** The client reconnects for 20 seconds before it reports the failure. */
    @Tag("deep")
    @Test
    void aFrameOfTwoGigabytesIsRefused() throws Exception {
        byte[] header = HexFormat.of().parseHex("7ffffff000000010");
        try (var server = new CannedServer(header);
                var harness =
                        new SinkHarness(
                                new PulsarSink(),
                                "c",
                                Map.of("service.url", "pulsar://" + server.address()),
                                "t")) {
            assertThatThrownBy(harness::test)
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("an invalid or oversized frame");
        }
    }
}
