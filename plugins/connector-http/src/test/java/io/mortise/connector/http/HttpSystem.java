// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.OtherSystem;
import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A receiver and a sender of webhooks for the tests of all shipped connectors, which load this
 * class by its name.
 */
public final class HttpSystem implements OtherSystem {
    private final Receiver server = new Receiver();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Integer> sourcePorts = new HashMap<>();

    public HttpSystem() throws Exception {}

    @Override
    public int port() {
        return URI.create(server.url()).getPort();
    }

    @Override
    public List<String> read(String place) throws Exception {
        return server.taken.stream()
                .filter(it -> place.equals(it.headers().getFirst("Place")))
                .map(Receiver.Request::body)
                .toList();
    }

    @Override
    public void write(String place, List<String> values) throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + sourcePorts.get(place)))
                        .timeout(Duration.ofSeconds(20))
                        .header("Content-Type", "application/x-ndjson")
                        .POST(HttpRequest.BodyPublishers.ofString(String.join("\n", values)))
                        .build();
        ConnectorBroker.await(
                () ->
                        client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()
                                == 204,
                () -> place + " takes no request");
    }

    @Override
    public Map<String, String> prepareSource(String place) throws IOException {
        int port = FreePorts.next();
        sourcePorts.put(place, port);
        return Map.of("port", Integer.toString(port));
    }

    @Override
    public AutoCloseable enter(Mode mode, String place) throws Exception {
        server.status = mode == Mode.FULL ? 507 : 503;
        return () -> server.status = 0;
    }

    @Override
    public void close() throws Exception {
        try (server) {
            client.close();
        }
    }
}
