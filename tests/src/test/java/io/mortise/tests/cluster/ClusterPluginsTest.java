// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Plugins are installed, upgraded and removed on all nodes, through any node. */
@Tag("system")
class ClusterPluginsTest {
    private static final Path JARS = Path.of("src", "test", "plugins", "0.9.0");

    @TempDir private Path folder;

    @Test
    void aNodeThatWasAwayFetchesThePluginsAndLeadsWithThem() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.awaitInSync();
            int passive = cluster.passive();
            int away = 3 - passive - cluster.awaitActive();
            cluster.stop(away);

            for (String id : List.of("my-storage", "my-lines", "my-files")) {
                assertThat(cluster.command(passive, "plugin install " + JARS.resolve(id + ".jar")))
                        .contains("is active");
            }
            cluster.createTopic("room", Map.of("storage.engine", "my-storage"));
            cluster.produce("room", List.of("before"));
            cluster.start(away);
            cluster.awaitVoters(away);
            cluster.elect(away, () -> cluster.awaitActive(id -> id == away));

            Path file = folder.resolve("room.txt");
            cluster.command(
                    away,
                    "connector create files --plugin my-files --topics room --set file=" + file);
            try (var socket = new Socket("127.0.0.1", cluster.node(away).port("my-lines"))) {
                socket.getOutputStream().write("LOGIN\nPUB room/kitchen after\n".getBytes(UTF_8));
                assertThat(
                                new BufferedReader(
                                                new InputStreamReader(
                                                        socket.getInputStream(), UTF_8))
                                        .lines()
                                        .limit(2))
                        .containsExactly("OK", "OK");
            }
            assertThat(cluster.read("room")).containsExactly("0=before", "1=after");
            Await.until(
                    "the sink's file", () -> file.toFile().length() >= "before after ".length());
            assertThat(file).hasContent("before\nafter");
            assertThat(cluster.command(away, "plugin uninstall my-storage --force"))
                    .contains("needed by topic 'room'");
        }
    }

    @Test
    @Tag("deep")
    void upgradesRemovalsAndLargeJarsReachAllNodes() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.awaitInSync();
            int passive = cluster.passive();
            cluster.command(passive, "plugin install " + JARS.resolveSibling("0.8.0/my-lines.jar"));
            String first = cluster.node(passive).plugins().status("my-lines").bundle();

            cluster.command(passive, "plugin upgrade " + JARS.resolve("my-lines.jar"));
            assertThat(cluster.node(passive).plugins().status("my-lines").bundle())
                    .isNotEqualTo(first);
            cluster.command(passive, "plugin uninstall my-lines");
            for (int id : EmbeddedCluster.NODES) {
                assertThat(cluster.data(id).resolve("plugins"))
                        .isDirectoryNotContaining("glob:**.jar");
            }

            Path large =
                    BrokerProcess.distribution()
                            .resolve(
                                    "connectors/mortise-connector-debezium-"
                                            + System.getProperty("mortise.version")
                                            + ".jar");
            assertThat(cluster.command(passive, "plugin install " + large))
                    .contains("is active")
                    .doesNotContain("node ");
            Files.createFile(
                    Files.createDirectories(cluster.data(0).resolve("connector-debezium/drivers"))
                            .resolve("mysql.jar"));
            Await.until(
                    "the warning",
                    () ->
                            cluster.command(0, "cluster status")
                                    .contains("node 1 lacks connector-debezium/drivers/mysql.jar"));
        }
    }

    @Test
    @Tag("deep")
    void aNodeThatRefusesAJarFailsTheCommand() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.awaitInSync();
            int strict = cluster.passive();
            cluster.configure(strict, "security: {requireSignedPlugins: true}");
            cluster.restart(strict);
            cluster.awaitInSync();

            assertThat(cluster.command(strict, "plugin install " + JARS.resolve("my-lines.jar")))
                    .contains("node " + strict + " refuses", "is not signed");

            assertThat(cluster.command(strict, "plugin list"))
                    .contains("protocol-kafka")
                    .doesNotContain("my-lines");
        }
    }

    @Test
    @Tag("deep")
    void anEngineIsFetchedBeforeItsLogsAreCopiedOrOpened() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.awaitInSync();
            int id = cluster.passive();
            cluster.command(id, "plugin install " + JARS.resolve("my-storage.jar"));
            cluster.createTopic("room", Map.of("storage.engine", "my-storage"));
            cluster.awaitCheckpoint(id, "room");

            cluster.loseDisk(id);
            cluster.start(id);
            cluster.awaitVoters(id);
            cluster.stop(id);
            Files.move(cluster.data(id).resolve("plugins"), folder.resolve("lost-plugins"));
            cluster.start(id);
            cluster.awaitVoters(id);

            cluster.elect(id, () -> cluster.awaitActive(it -> it == id));
            assertThat(cluster.read("room")).containsExactly("0=checkpointed");
        }
    }
}
