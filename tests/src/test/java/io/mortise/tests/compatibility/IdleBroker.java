// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;

/** An embedded broker with every protocol, and without clients. */
final class IdleBroker implements AutoCloseable {
    private final HttpClient http = HttpClient.newHttpClient();
    private final Path data;
    private final EmbeddedBroker broker;

    IdleBroker(Path data) throws IOException, InterruptedException {
        this.data = data;
        broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment",
                                "storage-memory",
                                "auth-builtin",
                                "admin-http",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "protocol-rocketmq",
                                "connector-jdbc",
                                "connector-copy")
                        .start();
    }

    String get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(
                        HttpRequest.newBuilder(
                                        URI.create(
                                                "http://127.0.0.1:" + broker.port("admin") + path))
                                .header(
                                        "Authorization",
                                        "Bearer "
                                                + Files.readString(data.resolve("admin.token"))
                                                        .strip())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return response.body();
    }

    @Override
    public void close() {
        http.close();
        broker.close();
    }
}
