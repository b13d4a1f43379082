// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.util.Map;

/** Calls the HTTP API of a running {@link BrokerProcess} with its admin token. */
public final class AdminClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final BrokerProcess broker;

    public AdminClient(BrokerProcess broker) {
        this.broker = broker;
    }

    /** Sends a request without a body to a path below {@code /api/v1}. It must succeed. */
    public JsonNode call(String method, String path) {
        return parse(send(method, "/api/v1" + path, ""));
    }

    /** Sends a request with a JSON body to a path below {@code /api/v1}. It must succeed. */
    public JsonNode call(String method, String path, Map<String, ?> body) {
        return parse(send(method, "/api/v1" + path, JSON.valueToTree(body).toString()));
    }

    /** Creates a topic with one partition whose records never expire. */
    void createTopic(String name) {
        call(
                "POST",
                "/topics",
                Map.of("name", name, "partitions", 1, "configs", Map.of("retention.ms", "-1")));
    }

    /** Returns the number of offsets in all partitions of a topic, or 0 if it does not exist. */
    public long recordCount(String topic) {
        if (!call("GET", "/topics").findValuesAsText("name").contains(topic)) {
            return 0;
        }
        long count = 0;
        for (JsonNode partition : call("GET", "/topics/" + topic).path("partitionDetails")) {
            count +=
                    partition.path("logEndOffset").asLong()
                            - partition.path("logStartOffset").asLong();
        }
        return count;
    }

    /** Returns the value of a metric, whose name includes its labels, if any. */
    public double metric(String name) {
        return send("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String send(String method, String path, String body) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            String token = Files.readString(broker.data().resolve("admin.token")).strip();
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(
                                    URI.create("http://127.0.0.1:" + broker.adminPort() + path))
                            .header("Authorization", "Bearer " + token)
                            .method(method, BodyPublishers.ofString(body));
            if (!body.isEmpty()) {
                request.header("Content-Type", "application/json");
            }
            HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
            assertThat(response.statusCode())
                    .as("%s %s: %s", method, path, response.body())
                    .isEqualTo(200);
            return response.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
