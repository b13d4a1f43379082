// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.CommittedRecords;
import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The packaged broker with half its usual heap, administered by HTTP. It ends when that is full.
 */
final class PackagedBroker implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Soft references go at once, so that whatever stays in memory is really held. */
    private static final String OPTIONS =
            "-Xms128m -Xmx256m -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m"
                    + " -XX:SoftRefLRUPolicyMSPerMB=0";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final BrokerProcess process;
    private final KafkaProducer<String, String> producer;

    /** Starts it with what users bring for these routes, and without any connector plugin. */
    PackagedBroker(Path directory, List<Route> routes) throws Exception {
        boolean connect =
                routes.stream().anyMatch(it -> it.archive() != null || it.entry() != null);
        process =
                new BrokerProcess(
                        directory,
                        connect ? "  kafka-connect:\n    port: " + FreePorts.next() + "\n" : "");
        process.under("env", "MORTISE_JAVA_OPTS=" + OPTIONS).start();
        producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", process.bootstrap(), "linger.ms", 1),
                        new StringSerializer(),
                        new StringSerializer());
        try {
            request("DELETE", "/plugins/connector-jdbc", null);
            for (Route route : routes) {
                bringFiles(route);
            }
        } catch (Exception | AssertionError failed) {
            close();
            throw failed;
        }
    }

    private void bringFiles(Route route) throws Exception {
        Path folder = data().resolve(route.plugin());
        if (route.archive() != null) {
            ConnectorArchive.drop(route.archive(), folder);
        } else if (route.entry() != null) {
            String jars = ConnectorArchive.catalogJars().toString();
            command("connector", "install", route.entry(), "--from", jars);
        } else if (route.server() == Server.MYSQL) {
            copy(jar(com.mysql.cj.jdbc.Driver.class), folder.resolve("drivers"));
        } else if (route.server() == Server.MARIADB) {
            copy(jar(org.mariadb.jdbc.Driver.class), folder.resolve("drivers"));
        }
    }

    private static Path jar(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private static void copy(Path file, Path folder) throws IOException {
        Files.copy(
                file,
                Files.createDirectories(folder).resolve(file.getFileName()),
                StandardCopyOption.REPLACE_EXISTING);
    }

    Path data() {
        return process.data();
    }

    long pid() {
        return process.pid();
    }

    String bootstrap() {
        return process.bootstrap();
    }

    String command(String... words) throws IOException {
        return process.command(words);
    }

    /** Kills the broker, and starts it again. */
    void crash() throws IOException, InterruptedException {
        process.kill();
        process.start(Duration.ofMinutes(5)); // It verifies the jars of all installed entries.
    }

    int mqttPort() {
        return process.mqttPort();
    }

    Footprint footprint() throws Exception {
        return Footprint.of(process.pid());
    }

    void install(String plugin) throws Exception {
        upload("/plugins", plugin);
    }

    /** Replaces it by another copy of the same bundle. */
    void upgrade(String plugin) throws Exception {
        upload("/plugins?upgrade=true", plugin);
    }

    private void upload(String path, String plugin) throws Exception {
        String file = "mortise-" + plugin + "-" + System.getProperty("mortise.version") + ".jar";
        Path offered = process.home().resolve("connectors", file);
        Path bundle = Files.exists(offered) ? offered : process.home().resolve("plugins", file);
        JsonNode status =
                send(
                        "POST",
                        path,
                        "application/java-archive",
                        HttpRequest.BodyPublishers.ofFile(bundle));
        assertThat(status.path("state").asText()).as(status.toString()).isEqualTo("ACTIVE");
    }

    /** Asks below /api/v1; fails if it is refused. */
    JsonNode request(String method, String path, @Nullable Object body) throws Exception {
        String json = body == null ? "" : JSON.writeValueAsString(body);
        return send(method, path, "application/json", HttpRequest.BodyPublishers.ofString(json));
    }

    private JsonNode send(String method, String path, String type, HttpRequest.BodyPublisher body)
            throws Exception {
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + process.adminPort()
                                                + "/api/v1"
                                                + path))
                        .timeout(Duration.ofMinutes(5))
                        .header(
                                "Authorization",
                                "Bearer " + Files.readString(data().resolve("admin.token")).strip())
                        .header("Content-Type", type)
                        .method(method, body)
                        .build();
        var response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return JSON.readTree(response.body());
    }

    /** Returns when they are durable. */
    void produce(String topic, List<String> values) throws Exception {
        for (var sent :
                values.stream()
                        .map(it -> producer.send(new ProducerRecord<>(topic, it)))
                        .toList()) {
            sent.get(1, TimeUnit.MINUTES);
        }
    }

    List<String> consume(String topic) {
        return CommittedRecords.values(process.bootstrap(), topic);
    }

    @Override
    public void close() throws InterruptedException {
        try (process;
                http) {
            producer.close(Duration.ZERO);
        }
    }
}
