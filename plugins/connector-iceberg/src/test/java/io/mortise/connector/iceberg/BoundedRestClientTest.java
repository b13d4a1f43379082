// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;

import org.apache.iceberg.rest.ErrorHandlers;
import org.apache.iceberg.rest.auth.AuthSession;
import org.apache.iceberg.rest.responses.ConfigResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

final class BoundedRestClientTest {
    private static final byte[] CONFIG = "{\"defaults\":{\"a\":\"b\"}}".getBytes(UTF_8);

    @Test
    void readsABodyAtTheLimit() throws IOException {
        HttpHandler exact =
                exchange -> {
                    exchange.sendResponseHeaders(200, CONFIG.length);
                    exchange.getResponseBody().write(CONFIG);
                    exchange.close();
                };
        assertThat(get(exact).defaults()).containsEntry("a", "b");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 500})
    void abandonsAnEndlessBody(int status) {
        HttpHandler endless =
                exchange -> {
                    exchange.getResponseHeaders().add("Location", "/moved");
                    exchange.sendResponseHeaders(status, 0);
                    while (true) {
                        exchange.getResponseBody().write(CONFIG);
                    }
                };
        assertThatThrownBy(() -> get(endless))
                .hasRootCauseMessage("the catalog's response exceeds %d bytes", CONFIG.length);
    }

    @Test
    void refusesALongHeader() {
        HttpHandler verbose =
                exchange -> {
                    exchange.getResponseHeaders().add("Note", "x".repeat(20_000));
                    exchange.sendResponseHeaders(204, -1);
                };
        assertThatThrownBy(() -> get(verbose)).rootCause().hasMessageContaining("line length");
    }

    private static ConfigResponse get(HttpHandler handler) throws IOException {
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", handler);
        server.start();
        String uri = "http://127.0.0.1:" + server.getAddress().getPort();
        try (var client = BoundedRestClient.create(Map.of("uri", uri), 60_000, CONFIG.length)) {
            return client.withAuthSession(AuthSession.EMPTY)
                    .get(
                            "v1/config",
                            ConfigResponse.class,
                            Map.of(),
                            ErrorHandlers.defaultErrorHandler());
        } finally {
            server.stop(0);
        }
    }
}
