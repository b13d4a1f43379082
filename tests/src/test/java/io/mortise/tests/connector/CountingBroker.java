// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** A broker with a source that counts, in a process that can be killed. */
final class CountingBroker implements AutoCloseable {
    private static final String PLUGIN = "connector-counting";
    private static final String DESCRIPTOR =
            """
            {
              "id": "connector-counting",
              "kind": "connector",
              "version": "1.0.0",
              "spi": {"io.mortise.spi.connector": "[1.0,2)"},
              "provides": ["io.mortise.spi.connector.ConnectorProvider"],
              "config": {},
              "licence": "Apache-2.0",
              "upgrade": "live"
            }
            """;

    private final Process process;

    /** Kafka's port. */
    final int port;

    private CountingBroker(Process process) throws IOException {
        this.process = process;
        String line = process.inputReader(UTF_8).readLine();
        this.port = Integer.parseInt(Objects.requireNonNull(line, "it ended"));
    }

    /**
     * Starts one on {@code home}, where the first one makes the connector.
     *
     * @param settings of the connector, as a JSON object
     */
    static CountingBroker start(Path home, String settings) throws IOException {
        Path plugin = plugin(home.resolve("plugin"));
        String classPath = plugin + ":" + System.getProperty("java.class.path");
        return new CountingBroker(
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "-Xmx512m",
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-cp",
                                classPath,
                                CountingBroker.class.getName(),
                                home.resolve("data").toString(),
                                settings)
                        .redirectError(home.resolve("log").toFile())
                        .start());
    }

    /** A plugin's classes lie beside its descriptor. */
    private static Path plugin(Path root) throws IOException {
        if (Files.exists(root)) {
            return root;
        }
        Path services = Files.createDirectories(root.resolve("META-INF/services"));
        Files.writeString(
                services.resolve("io.mortise.spi.connector.ConnectorProvider"),
                CountingConnector.class.getName());
        Path about = Files.createDirectories(root.resolve("META-INF/mortise"));
        Files.writeString(about.resolve("plugin.json"), DESCRIPTOR);
        for (String name : new String[] {"CountingConnector", "CountingConnector$Task"}) {
            String file = "io/mortise/tests/connector/" + name + ".class";
            Path target = root.resolve(file);
            Files.createDirectories(target.getParent());
            try (InputStream in = open(file)) {
                Files.copy(in, target);
            }
        }
        return root;
    }

    private static InputStream open(String file) {
        return Objects.requireNonNull(
                CountingBroker.class.getClassLoader().getResourceAsStream(file), file);
    }

    /** SIGKILL. Returns once it is gone. */
    void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    @Override
    public void close() {
        kill();
    }

    /** The process: data directory and the connector's settings. */
    public static void main(String[] arguments) throws Exception {
        var broker =
                EmbeddedBroker.builder(Path.of(arguments[0]))
                        .plugins("storage-segment", "protocol-kafka", PLUGIN)
                        .start();
        if (request(broker, "GET", "/connectors/c", null) == 404) {
            String connector =
                    "{\"name\": \"c\", \"plugin\": \"%s\", \"topics\": [\"%s\"], \"settings\": %s}"
                            .formatted(PLUGIN, CountingConnector.TOPIC, arguments[1]);
            int created = request(broker, "POST", "/connectors", connector);
            if (created >= 300) {
                throw new IllegalStateException("not created: " + created);
            }
        }
        System.out.println(broker.port("kafka"));
        Thread.sleep(Long.MAX_VALUE);
    }

    private static int request(
            EmbeddedBroker broker, String method, String path, @Nullable String body) {
        var request =
                new Administration.Request(
                        method,
                        "/api/v1" + path,
                        Map.of(),
                        body == null ? null : "application/json",
                        body == null ? new byte[0] : body.getBytes(UTF_8));
        return broker.administration().handle(request).toCompletableFuture().join().status();
    }
}
