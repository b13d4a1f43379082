// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.http.sink.HttpSink;
import io.mortise.connector.testing.CannedServer;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.Test;

import java.util.Map;

/** A server that sends more data than the sink keeps. */
class ResponseLimitTest {

    @Test
    void onlyTheStartOfALargeBodyIsKept() throws Exception {
        // The status collapses white space, so it would show "end" if the whole body were kept.
        String body = "busy" + " ".repeat(1 << 20) + "end";
        assertFailure(
                "HTTP/1.1 503 Busy\r\nContent-Length: " + body.length() + "\r\n\r\n" + body,
                "the server answers 503: busy");
    }

    @Test
    void aHeaderOfAMegabyteIsRefused() throws Exception {
        assertFailure("HTTP/1.1 200 OK\r\nServer: " + "x".repeat(1 << 20), "headers are too large");
    }

    private static void assertFailure(String response, String ending) throws Exception {
        try (var server = new CannedServer(response.getBytes(UTF_8));
                var harness =
                        new SinkHarness(
                                new HttpSink(),
                                "c",
                                Map.of("url", "http://" + server.address()),
                                "t");
                var run = harness.task()) {
            harness.append(0, 0, null, "{}".getBytes(UTF_8));
            run.start();
            assertThatThrownBy(() -> run.put(1))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageEndingWith(ending);
        }
    }
}
