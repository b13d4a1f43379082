// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;

/** The status of a broker that is ready, but cannot supply its list of what needs attention. */
class StatusCommandTest {
    @Test
    void aRefusedListIsReportedAsUnknown() throws IOException {
        assertThat(status(503, "{\"reason\": \"NOT_READY\", \"message\": \"still loading\"}"))
                .containsPattern("attention unknown: .*still loading");
    }

    @Test
    void aStaleListIsReportedWithItsAge() throws IOException {
        assertThat(status(200, "{\"entries\": [], \"staleSeconds\": 300}"))
                .contains("attention unknown: the list has not been updated for 5 min");
    }

    private static String status(int attentionStatus, String attentionBody) throws IOException {
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        boolean attention =
                                exchange.getRequestURI().getPath().endsWith("/attention");
                        byte[] body =
                                (attention ? attentionBody : "{\"ready\": true}").getBytes(UTF_8);
                        exchange.getResponseHeaders().set("Content-Type", "application/json");
                        exchange.sendResponseHeaders(
                                attention ? attentionStatus : 200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        server.start();
        try {
            var printed = new StringWriter();
            var out = new PrintWriter(printed, true);
            String url = "--url=http://127.0.0.1:" + server.getAddress().getPort();
            assertThat(Main.run(Map.of("MORTISE_TOKEN", "any"), out, out, "status", url))
                    .as("%s", printed)
                    .isZero();
            return printed.toString();
        } finally {
            server.stop(0);
        }
    }
}
