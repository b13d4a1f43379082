// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.mortise.spi.testing.Await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The positions of two paused connectors: a file source, and a webhook sink that stopped within a
 * transaction. Their plugins are uninstalled before the broker is killed, which keeps 5 MB of jars
 * out of the fixture; the later build installs its own. Since 0.4.0.
 */
final class KeptConnectors implements KeptFeature {
    private static final List<String> PLUGINS = List.of("connector-file", "connector-http");
    private static final String SOURCE = "/connectors/lines";
    private static final String SINK = "/connectors/webhook";
    private static final String FILE = "lines.log";

    private final AdminClient admin;
    private final KafkaClients kafka;
    private final Path file;

    KeptConnectors(BrokerProcess broker) {
        this.admin = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
        this.file = broker.data().resolve("connector-file").resolve(FILE);
    }

    @Override
    public void fill() throws Exception {
        installPlugins();
        admin.createTopic("lines");
        Files.createDirectories(file.getParent());
        Files.writeString(file, "1\n2\n");
        admin.call(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        "lines",
                        "plugin",
                        "connector-file",
                        "settings",
                        Map.of("type", "source", "path", FILE, "topic", "lines")));
        kafka.committedThrough("lines", "2");

        admin.createTopic("events");
        kafka.commit("events", "0", "1", "2", "3", "4", "5");
    }

    @Override
    public void fillMore() throws Exception {
        append("3");
        pause(SOURCE);
        // The connector is created paused, and is given its real address before it first runs.
        admin.call(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        "webhook",
                        "plugin",
                        "connector-http",
                        "topics",
                        List.of("events"),
                        "paused",
                        true,
                        "settings",
                        sinkSettings(1)));
        assertThat(runSinkUntil("2")).containsExactly("0", "1", "2");
        PLUGINS.forEach(plugin -> admin.call("DELETE", "/plugins/" + plugin + "?force=true"));
    }

    @Override
    public void check() throws Exception {
        assertThat(admin.call("GET", SOURCE).path("paused").asBoolean()).isTrue();
        assertThat(admin.call("GET", SINK).path("paused").asBoolean()).isTrue();
        installPlugins();
        assertThat(runSinkUntil("4")).containsExactly("2", "3", "4");

        // The source knows a file by its inode, which unpacking the fixture has changed. Only the
        // inode is replaced here: the byte offset and the checksum remain those of the fixture.
        String stored =
                admin.call("GET", SOURCE + "/positions").path("positions").path(FILE).asText();
        assertThat(stored).matches("6 .+ crc32=\\p{XDigit}+( \\p{XDigit}+ \\d+)?");
        Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        String moved = stored.replaceFirst(" .+ crc32=", " " + inode + " crc32=");
        admin.call("PATCH", SOURCE + "/positions", Map.of("positions", Map.of(FILE, moved)));
        admin.call("POST", SOURCE + "/resume");
        assertThat(append("4")).containsExactly("1", "2", "3", "4");
    }

    @Override
    public void checkAgain() throws Exception {
        assertThat(runSinkUntil("5")).containsExactly("4", "5");
        assertThat(append("5")).containsExactly("1", "2", "3", "4", "5");
    }

    private void installPlugins() {
        PLUGINS.forEach(plugin -> admin.call("POST", "/plugins?id=" + plugin));
    }

    /** Appends a line to the source's file, and returns the topic's values once it has arrived. */
    private List<String> append(String line) throws IOException {
        Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
        return kafka.committedThrough("lines", line);
    }

    /**
     * Runs the sink against a new server that accepts every value but the given one, and pauses the
     * sink when that value has been refused.
     *
     * @return the values received, up to and including the first attempt at the refused one
     */
    private List<String> runSinkUntil(String refused) throws IOException {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String value = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                        received.add(value);
                        exchange.sendResponseHeaders(value.equals(refused) ? 503 : 204, -1);
                    }
                });
        server.start();
        try {
            admin.call(
                    "PATCH", SINK, Map.of("settings", sinkSettings(server.getAddress().getPort())));
            admin.call("POST", SINK + "/resume");
            Await.until("a request with " + refused, () -> received.contains(refused));
            pause(SINK);
        } finally {
            server.stop(0);
        }
        return List.copyOf(received).subList(0, received.indexOf(refused) + 1);
    }

    private static Map<String, Object> sinkSettings(int port) {
        return Map.of("url", "http://127.0.0.1:" + port + "/", "batch.max.records", 1);
    }

    private void pause(String connector) {
        admin.call("POST", connector + "/pause");
        Await.until(
                connector + " to pause",
                () -> admin.call("GET", connector).at("/status/state").asText().equals("PAUSED"));
    }
}
