// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mortise.connector.opensearch.sink.OpenSearchSink;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A cluster that answers some documents with an error that the sink does not know. */
class UnknownErrorTest {
    private final Set<String> stored = ConcurrentHashMap.newKeySet();
    private final HttpServer cluster =
            HttpServer.create(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    0,
                    "/",
                    this::answer);

    UnknownErrorTest() throws IOException {
        cluster.start();
    }

    @AfterEach
    void stopCluster() {
        cluster.stop(0);
    }

    @Test
    void aDocumentThatFailsAloneIsRejected() throws Exception {
        try (var harness = harness("all", "a", "bad", "c");
                var run = harness.task()) {
            run.finish();

            assertThat(run.rejected())
                    .singleElement()
                    .satisfies(
                            it -> {
                                assertThat(it.source().offset()).isEqualTo(1);
                                assertThat(it.why()).contains("null_pointer_exception");
                            });
        }
        assertThat(stored).containsExactlyInAnyOrder("{\"a\":1}", "{\"c\":1}");
    }

    @Test
    void withoutToleranceTheSinkFails() throws Exception {
        try (var harness = harness("none", "a", "bad");
                var run = harness.task()) {
            assertThatThrownBy(run::finish)
                    .isNotInstanceOf(RetriableException.class)
                    .hasMessageContaining("other records are accepted");
        }
    }

    @Test
    void anErrorOfAllDocumentsRejectsNone() throws Exception {
        try (var harness = harness("all", "bad1", "bad2", "bad3");
                var run = harness.task()) {
            for (int attempt = 0; attempt < 5; attempt++) {
                run.start();
                assertThatThrownBy(() -> run.put(3)).isInstanceOf(RetriableException.class);
                run.stop();
            }
            assertThat(run.rejected()).isEmpty();
        }
    }

    private SinkHarness harness(String tolerance, String... fields) {
        var settings =
                Map.of(
                        "connection.url",
                        "http://127.0.0.1:" + cluster.getAddress().getPort(),
                        "errors.tolerance",
                        tolerance);
        var harness = new SinkHarness(new OpenSearchSink(), "c", settings, "t");
        for (int i = 0; i < fields.length; i++) {
            harness.append(0, i, null, ("{\"" + fields[i] + "\":1}").getBytes(UTF_8));
        }
        return harness;
    }

    private void answer(HttpExchange exchange) throws IOException {
        List<String> lines =
                new String(exchange.getRequestBody().readAllBytes(), UTF_8).lines().toList();
        List<String> items = new ArrayList<>();
        for (int i = 1; i < lines.size(); i += 2) {
            if (lines.get(i).contains("bad")) {
                items.add(
                        "{\"index\":{\"status\":500,\"error\":{\"type\":\"null_pointer_exception\"}}}");
            } else {
                stored.add(lines.get(i));
                items.add("{\"index\":{\"status\":201}}");
            }
        }
        byte[] answer = ("{\"items\":" + items + "}").getBytes(UTF_8);
        exchange.sendResponseHeaders(200, answer.length);
        exchange.getResponseBody().write(answer);
        exchange.close();
    }
}
