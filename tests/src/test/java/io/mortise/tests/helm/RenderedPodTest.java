// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.process.SharedAotCache;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Does what a kubelet does with the chart's pod, below a directory instead of in a container: fills
 * the volumes, starts the broker with the environment, and probes it.
 */
@Timeout(300)
@Tag("system")
final class RenderedPodTest {
    @TempDir private Path root;
    private final Map<String, Map<String, String>> sources = new HashMap<>();
    private final Map<String, Integer> ports = new HashMap<>();

    @Test
    void passesItsProbesLogsJsonAndLetsTheAdministratorIn() throws Exception {
        Map<String, JsonNode> objects = new Helm(root).render(values());
        var tls = LoopbackCertificate.in(root);
        String password = provide(objects, tls);
        JsonNode pod = objects.get("StatefulSet/shop-mortise").at("/spec/template/spec");
        JsonNode container = pod.at("/containers/0");
        container
                .get("ports")
                .forEach(it -> ports.put(it.get("name").asText(), it.get("containerPort").asInt()));
        mount(pod);

        Path log = root.resolve("log");
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        Process broker = start(container, log);
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls.trusted()).build()) {
            for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
                JsonNode get = container.get(probe).get("httpGet");
                while (status(http, request(get)) != 200) {
                    assertThat(broker.isAlive() && System.nanoTime() < deadline)
                            .as("%s: %s", probe, Files.readString(log))
                            .isTrue();
                    TimeUnit.MILLISECONDS.sleep(100);
                }
            }
            JsonNode metrics = Helm.YAML.readTree("{scheme: https, port: admin, path: /metrics}");
            String reader = Base64.getEncoder().encodeToString("watch:dog".getBytes(UTF_8));
            assertThat(status(http, request(metrics))).isEqualTo(401);
            assertThat(status(http, request(metrics).header("Authorization", "Basic " + reader)))
                    .isEqualTo(200);
            declareQueue(tls, password);
        } finally {
            broker.destroy();
            broker.waitFor();
        }
        assertThat(broker.exitValue()).isZero();
        List<String> lines = Files.readAllLines(log);
        for (String line : lines) {
            assertThat(new ObjectMapper().readTree(line).path("level").asText())
                    .as(line)
                    .isIn("INFO", "WARN");
        }
        assertThat(lines).noneMatch(it -> it.contains(password) || it.contains("has no effect"));
        assertThat(lines.getLast()).contains("\"thread\":\"mortise-stop\",\"message\":\"Stopped\"");
    }

    private static String values() throws IOException {
        var free = new LinkedHashSet<Integer>();
        while (free.size() < 6) {
            free.add(FreePorts.next());
        }
        return """
        bind: [127.0.0.1]
        logFormat: json
        auth: {user: boss, usersSecret: users}
        listeners:
          mqtt: {enabled: false}
          mqtts: {enabled: true, port: %d, tlsSecret: cert, clientCertificates: true}
          mqtt-ws: {enabled: true, port: %d}
          kafka: {port: %d}
          kafka-external: {enabled: true, port: %d, advertised: "localhost:9094"}
          amqp: {enabled: false}
          amqps: {enabled: true, port: %d, tlsSecret: cert}
          admin: {port: %d, tlsSecret: cert}
        config:
          topics: {defaults: {retention.ms: 2592000000}}
        """
                .formatted(free.toArray());
    }

    /** The chart's ConfigMap and Secret, and the user's Secrets; returns the password. */
    private String provide(Map<String, JsonNode> objects, LoopbackCertificate tls)
            throws IOException {
        String config = objects.get("ConfigMap/shop-mortise").at("/data/mortise.yaml").asText();
        String encoded = objects.get("Secret/shop-mortise-admin").at("/data/password").asText();
        String password = new String(Base64.getDecoder().decode(encoded), UTF_8);
        String pem = Files.readString(tls.certificate());
        sources.put("shop-mortise", Map.of("mortise.yaml", below(config)));
        sources.put("shop-mortise-admin", Map.of("password", password));
        sources.put(
                "users",
                Map.of("users.yaml", "users: [{name: watch, password: dog, role: reader}]"));
        sources.put(
                "cert",
                Map.of("tls.crt", pem, "ca.crt", pem, "tls.key", Files.readString(tls.key())));
        return password;
    }

    /** With the container's paths moved below the directory. */
    private String below(String text) {
        return text.replace("/etc/", root + "/etc/").replace("/var/lib/", root + "/var/lib/");
    }

    private void mount(JsonNode pod) throws IOException {
        Map<String, Path> mounts = new HashMap<>();
        for (JsonNode mount : pod.at("/containers/0/volumeMounts")) {
            Path at = Files.createDirectories(Path.of(root + mount.get("mountPath").asText()));
            mounts.put(mount.get("name").asText(), at);
        }
        Files.createDirectory(mounts.get("data").resolve("lost+found")); // as on a new ext4 volume
        for (JsonNode volume : pod.get("volumes")) {
            Path at = mounts.get(volume.get("name").asText());
            for (String source : volume.path("projected").findValuesAsText("name")) {
                fill(at, source);
            }
            if (volume.has("secret")) {
                fill(at, volume.at("/secret/secretName").asText());
            }
        }
    }

    /** Each file is a link into {@code ..data}, as the kubelet makes them. */
    private void fill(Path volume, String source) throws IOException {
        Path data = Files.createDirectories(volume.resolve("..data"));
        for (var file : sources.get(source).entrySet()) {
            Files.writeString(data.resolve(file.getKey()), file.getValue());
            Files.createSymbolicLink(
                    volume.resolve(file.getKey()), Path.of("..data", file.getKey()));
        }
    }

    private Process start(JsonNode container, Path log) throws IOException {
        SharedAotCache.ensure(Shipped.home());
        var builder = new ProcessBuilder(Shipped.home().resolve("bin/mortise").toString(), "start");
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(it -> it.endsWith("_OPTIONS")); // the JVM would name them
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        for (JsonNode each : container.get("env")) {
            environment.put(each.get("name").asText(), below(each.get("value").asText()));
        }
        return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    private HttpRequest.Builder request(JsonNode get) {
        return HttpRequest.newBuilder(
                URI.create(
                        "%s://127.0.0.1:%d%s"
                                .formatted(
                                        get.get("scheme").asText(),
                                        ports.get(get.get("port").asText()),
                                        get.get("path").asText())));
    }

    private static int status(HttpClient http, HttpRequest.Builder request) {
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
        } catch (IOException | InterruptedException notYet) {
            return -1;
        }
    }

    private void declareQueue(LoopbackCertificate tls, String password) throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(ports.get("amqps"));
        factory.useSslProtocol(tls.trusted());
        factory.setUsername("boss");
        factory.setPassword(password);
        factory.setHandshakeTimeout(60_000);
        try (var connection = factory.newConnection()) {
            assertThat(connection.createChannel().queueDeclare().getQueue()).isNotEmpty();
        }
    }
}
