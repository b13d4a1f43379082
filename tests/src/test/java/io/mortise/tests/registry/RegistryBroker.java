// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.registry;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;
import io.mortise.tests.distribution.Shipped;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An embedded broker with the registry, a client of that, and the command line. */
record RegistryBroker(Path data, EmbeddedBroker broker, RegistryClient registry)
        implements AutoCloseable {
    /** An Avro record with one string. */
    static final String ORDER =
            "{'type': 'record', 'name': 'O', 'fields': [{'name': 'item', 'type': 'string'}]}";

    static RegistryBroker start(Path data, String... morePlugins) throws Exception {
        return start(data, builder(data, morePlugins), "");
    }

    static EmbeddedBroker.Builder builder(Path data, String... morePlugins) {
        return EmbeddedBroker.builder(data)
                .plugins(
                        Stream.concat(
                                        Stream.of("storage-segment", "schema-registry"),
                                        Stream.of(morePlugins))
                                .toArray(String[]::new));
    }

    static RegistryBroker start(Path data, EmbeddedBroker.Builder builder, String login)
            throws Exception {
        EmbeddedBroker broker = builder.start();
        return new RegistryBroker(
                data, broker, new RegistryClient(broker.port("schema-registry"), login));
    }

    String url() {
        return "http://127.0.0.1:" + broker.port("schema-registry");
    }

    /** Runs a command whose words are separated by spaces, and returns its output. */
    String run(int exitCode, String command) {
        return run(exitCode, command, Map.of());
    }

    String run(int exitCode, String command, Map<String, String> environment) {
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        String[] words =
                Stream.concat(Stream.of(command.split(" ")), Stream.of("--data", data.toString()))
                        .toArray(String[]::new);
        assertThat(Main.run(environment, out, out, words)).as(said.toString()).isEqualTo(exitCode);
        return said.toString();
    }

    /** Sends JSON with single quotes to the admin API, and expects it to succeed. */
    void post(String path, String json) {
        send(path, Map.of(), json.replace('\'', '"').getBytes(UTF_8));
    }

    private void send(String path, Map<String, String> query, byte[] body) {
        var request = new Administration.Request("POST", "/api/v1" + path, query, null, body);
        var response = broker.administration().handle(request).toCompletableFuture().join();
        assertThat(response.status()).as(new String(response.body(), UTF_8)).isEqualTo(200);
    }

    /** Installs a connector plugin of the distribution. */
    void install(String id) throws IOException {
        Path bundle =
                Shipped.jars("connectors").stream()
                        .filter(it -> it.toString().matches(".*-" + id + "-[0-9][^/]*"))
                        .findFirst()
                        .orElseThrow();
        send("/plugins", Map.of("file", id + ".jar"), Files.readAllBytes(bundle));
    }

    /** Publishes a value as Confluent's serializers frame it. */
    void publish(String topic, int id, int... body) {
        ByteBuffer value = ByteBuffer.allocate(5 + body.length).put((byte) 0).putInt(id);
        IntStream.of(body).forEach(it -> value.put((byte) it));
        post(
                "/messages",
                "{'topic': '%s', 'valueBase64': '%s'}"
                        .formatted(topic, Base64.getEncoder().encodeToString(value.array())));
    }

    /** Returns a topic's values, decoded if they name a version of its subject. */
    List<String> values(String topic) {
        return run(0, "consume " + topic + " --format value")
                .lines()
                .filter(it -> !it.equals("no messages"))
                .toList();
    }

    @Override
    public void close() {
        registry.close();
        broker.close();
    }
}
