// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** A broker in this process, and what it tells about itself. */
record WatchedBroker(EmbeddedBroker embedded) implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();

    /** How mosquitto's clients reach it. */
    String mqtt() {
        return " -h 127.0.0.1 -p " + embedded.port("mqtt") + " ";
    }

    /** The beginning of a line of kcat. */
    String kcat() {
        return "kcat -q -b 127.0.0.1:" + embedded.port("kafka") + " ";
    }

    /** A metric summed over its labels, or one series with them; 0 if there is none. */
    double metric(String name) {
        return embedded.administration()
                .metrics()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    void await(String name, long value) {
        Await.until(name + " is " + value, () -> (long) metric(name) == value);
    }

    /** A request of the owner below /api/v1. */
    Administration.Response ask(
            String method, String path, Map<String, String> query, String body) {
        var request =
                new Administration.Request(
                        method, "/api/v1" + path, query, "application/json", body.getBytes(UTF_8));
        return embedded.administration().handle(request).toCompletableFuture().join();
    }

    JsonNode statistics(Map<String, String> query) {
        Administration.Response response = ask("GET", "/statistics", query, "");
        assertThat(response.status()).as(new String(response.body(), UTF_8)).isEqualTo(200);
        try {
            return JSON.readTree(response.body());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        embedded.close();
    }
}
