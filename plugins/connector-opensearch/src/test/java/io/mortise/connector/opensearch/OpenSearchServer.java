// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.TcpProxy;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real OpenSearch on loopback, behind a proxy that tests can close. */
final class OpenSearchServer implements AutoCloseable {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final Path folder = Files.createTempDirectory("opensearch");
    private final int port = FreePorts.next();
    private final HttpClient http = HttpClient.newHttpClient();
    private final ServerProcess process;
    private final TcpProxy gate;

    OpenSearchServer() throws IOException, InterruptedException {
        process =
                ServerProcess.start(
                        folder,
                        port,
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx400m",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                classPath(),
                                getClass().getPackageName() + ".OpenSearchNode",
                                folder.toString(),
                                Integer.toString(port),
                                Integer.toString(FreePorts.next())));
        gate = new TcpProxy(TcpProxy.to(port));
        ConnectorBroker.await(
                () -> ask("GET", "_cluster/health?wait_for_status=yellow", "").has("status"),
                () -> "OpenSearch is not ready");
    }

    /**
     * Of this module's tests, as the build wrote it down: tests of other modules have their own.
     */
    private static String classPath() throws IOException {
        Path target =
                Path.of(System.getProperty("mortise.root"), "plugins/connector-opensearch/target");
        return target.resolve("test-classes")
                + File.pathSeparator
                + Files.readString(target.resolve("test-class-path")).strip();
    }

    /** Without the gate. */
    String directUrl() {
        return "http://127.0.0.1:" + port;
    }

    String url() {
        return "http://127.0.0.1:" + gate.port();
    }

    TcpProxy gate() {
        return gate;
    }

    /** Its answer, whatever it is. */
    JsonNode ask(String method, String path, String body) throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
                        .header("Content-Type", "application/json")
                        .method(method, BodyPublishers.ofString(body, UTF_8))
                        .build();
        return JSON.readTree(http.send(request, BodyHandlers.ofByteArray()).body());
    }

    /** All documents of an index or several. */
    List<JsonNode> documents(String index) throws IOException, InterruptedException {
        ask("POST", index + "/_refresh", "");
        List<JsonNode> found = new ArrayList<>();
        ask("GET", index + "/_search?size=10000&version=true", "")
                .path("hits")
                .path("hits")
                .forEach(found::add);
        return found;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        gate.close();
        http.close();
        process.kill(); // nobody wants its data
        ServerProcess.delete(folder);
    }
}
