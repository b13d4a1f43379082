// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Has Docker Compose resolve the Compose file, and runs its services without a container engine.
 */
@Tag("deep")
@Timeout(600)
final class ComposeTest {
    private static final Path DISTRIBUTION =
            Path.of(System.getProperty("mortise.root"), "distribution");
    private static final String PASSWORD = "a-long-password";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void needsAPassword() throws Exception {
        try (ChildProcess compose = resolve("")) {
            assertThat(compose.fails()).contains("choose a password");
        }
    }

    @Test
    void theServicesFormAClusterThatSurvivesANode() throws Exception {
        JsonNode services;
        try (ChildProcess compose = resolve(PASSWORD)) {
            services = Helm.YAML.readTree(compose.succeeds()).get("services");
        }
        assertThat(services.findValuesAsText("image"))
                .containsOnly("mortise:" + System.getProperty("mortise.version"));
        assertThat(services.findValuesAsText("published")).doesNotHaveDuplicates();
        LoopbackContainer key = container("key", services.get("key"));
        String createKey = services.at("/key/entrypoint/2").asText();
        assertThat(key.exec(createKey)).contains("Created");
        assertThat(key.exec(createKey)).as("a second start keeps the key").isEmpty();

        List<LoopbackContainer> nodes = new ArrayList<>();
        Map<String, String> hosts = new HashMap<>();
        for (String name : List.of("node0", "node1", "node2")) {
            requirePublished(services.get(name), "KAFKA", 9092);
            requirePublished(services.get(name), "ROCKETMQ", 9876);
            nodes.add(container(name, services.get(name)));
            hosts.put(name, nodes.getLast().address());
        }
        List<ChildProcess> brokers = new ArrayList<>();
        try {
            for (LoopbackContainer node : nodes) {
                node.setHosts(hosts);
                brokers.add(node.start(List.of("mortise", "start")));
            }
            for (LoopbackContainer node : nodes) {
                node.exec("mortise cluster status --wait");
                awaitHealthy(node);
            }
            mqtt(nodes.getFirst(), "mosquitto_pub -r -m 21.5");
            brokers.getFirst().process().destroy();
            brokers.getFirst().succeeds();
            awaitHealthy(nodes.getLast());
            assertThat(mqtt(nodes.getLast(), "mosquitto_sub -C 1 -W 60")).isEqualTo("21.5\n");
        } finally {
            brokers.forEach(ChildProcess::close);
        }
    }

    private ChildProcess resolve(String password) throws IOException {
        var builder =
                new ProcessBuilder(
                        TestTools.program("docker-compose", "docker-compose").toString(),
                        "--file=" + DISTRIBUTION.resolve("compose/compose.yaml"),
                        "config");
        builder.environment().clear();
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("DOCKER_HOST", "unix://" + directory.resolve("no-engine"));
        builder.environment().put("MORTISE_ADMIN_PASSWORD", password);
        return new ChildProcess(builder, null, Duration.ofMinutes(1));
    }

    private LoopbackContainer container(String name, JsonNode service) throws IOException {
        var container = new LoopbackContainer(directory.resolve(name));
        container.writeConfig(
                "/etc/mortise/mortise.yaml",
                Files.readString(DISTRIBUTION.resolve("packages/image/image.yaml")));
        service.path("environment")
                .properties()
                .forEach(it -> container.setVariable(it.getKey(), it.getValue().asText()));
        for (JsonNode volume : service.get("volumes")) {
            container.mount(
                    volume.get("target").asText(),
                    directory.resolve("volume-" + volume.get("source").asText()));
        }
        return container;
    }

    private static void requirePublished(JsonNode service, String listener, int port) {
        String advertised =
                service.at("/environment/MORTISE_LISTENERS__" + listener + "__ADVERTISED").asText();
        assertThat(service.get("ports"))
                .filteredOn(it -> it.get("target").asInt() == port)
                .map(it -> "localhost:" + it.get("published").asText())
                .containsExactly(advertised);
    }

    /** Waits until the image's health check passes. */
    private static void awaitHealthy(LoopbackContainer node) throws Exception {
        JsonNode image =
                Helm.YAML.readTree(DISTRIBUTION.resolve("packages/image/base.json").toFile());
        node.exec(
                "until %s; do sleep 1; done"
                        .formatted(image.at("/config/Healthcheck/Test/1").asText()));
    }

    private static String mqtt(LoopbackContainer node, String client) throws Exception {
        return node.exec(
                "%s -h %s -u admin -P %s -q 1 -t factory/temp"
                        .formatted(client, node.address(), PASSWORD));
    }
}
