// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.TestTools;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Brokers that {@code mortise assemble} has made, and their answers about absent features. */
@Tag("system")
@Timeout(600)
class AssembledBrokerTest {
    private static final long MAX_MINIMAL_BYTES = 19L << 20;

    private static final String[] CREATE_CONNECTOR =
            "connector create copier --plugin connector-copy --topics orders --set output.topic=copies"
                    .split(" ", -1);

    @TempDir private static Path shared;

    /** The tests need the admin plugin for the readiness probe. */
    private static Path small;

    @BeforeAll
    static void assembleSmallBroker() throws Exception {
        TestTools.require("mosquitto_pub");
        small = assemble("small", "--with protocol-mqtt,admin-http");
    }

    private static Path assemble(String name, String options) throws Exception {
        Path folder = shared.resolve(name);
        ChildProcess.run(
                "JAVA_HOME='%s' '%s/bin/mortise' assemble '%s' %s"
                        .formatted(
                                System.getProperty("java.home"),
                                BrokerProcess.distribution(),
                                folder,
                                options));
        return folder;
    }

    private static Path smallWith(String parts) throws Exception {
        Path folder = shared.resolve(parts);
        return Files.exists(folder)
                ? folder
                : assemble(parts, "--like '" + small + "' --with " + parts);
    }

    private static void publish(BrokerProcess broker, String payload) throws Exception {
        ChildProcess.run(
                "mosquitto_pub -p %d -t orders/1 -q 1 -m %s".formatted(broker.mqttPort(), payload));
    }

    private static String absent(String feature) {
        return "the feature '" + feature + "' is not installed";
    }

    @Test
    void theMinimalBrokerIsSmall() throws Exception {
        try (Stream<Path> files =
                Files.walk(assemble("minimal", "--with protocol-mqtt,auth-builtin"))) {
            long bytes =
                    files.filter(Files::isRegularFile).mapToLong(it -> it.toFile().length()).sum();
            assertThat(bytes).isLessThanOrEqualTo(MAX_MINIMAL_BYTES);
        }
        assertThat(shared.resolve("minimal/lib/kernel"))
                .isDirectoryNotContaining(
                        "glob:**/{mortise-kernel-roles,mortise-kernel-cluster,ratis}-*");
    }

    @Test
    void routesAndPluginsOfAbsentFeaturesAreRefusedByName(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(small, folder, "").start()) {
            publish(broker, "tea");

            assertThat(broker.command("status")).contains("features  none");
            assertThatThrownBy(() -> broker.command("connector", "list"))
                    .hasMessageContaining(absent("connectors"));
            assertThatThrownBy(() -> broker.command("remote", "status"))
                    .hasMessageContaining(absent("remote"));
            assertThatThrownBy(() -> broker.command("queue", "list"))
                    .hasMessageContaining(absent("operations"));
            assertThat(broker.command("topic", "describe", "orders")).contains("orders");
            for (var plugin :
                    Map.of("connector-jdbc", "connectors", "storage-directory", "remote")
                            .entrySet()) {
                String jar =
                        "%s/plugins/mortise-%s-%s.jar"
                                .formatted(
                                        BrokerProcess.distribution(),
                                        plugin.getKey(),
                                        System.getProperty("mortise.version"));
                assertThatThrownBy(() -> broker.command("plugin", "install", jar))
                        .hasMessageContaining(absent(plugin.getValue()));
                assertThat(broker.command("plugin", "list")).doesNotContain(plugin.getKey());
            }
            assertThat(broker.command("export")).contains("orders");
            assertThat(new AdminClient(broker).metric("mortise_process_uptime_seconds"))
                    .isPositive();
            assertThat(broker.log()).doesNotContain("NoClassDefFoundError", "SEVERE");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    cluster | cluster: {peers: ['0@127.0.0.1:9100', '1@127.0.0.1:9110', '2@127.0.0.1:9120']}
                    remote  | remoteStorage: {store: directory}
                    operations | monitoring: {sysIntervalSeconds: 5}
                    """)
    void settingsOfAbsentFeaturesAreRefused(String feature, String config, @TempDir Path folder)
            throws Exception {
        try (var broker = new BrokerProcess(small, folder, "nodeId: 0\n" + config + "\n")) {
            assertThatThrownBy(() -> broker.launcher("config", "check"))
                    .hasMessageContaining(absent(feature));
            assertThatThrownBy(broker::start).hasMessageContaining(absent(feature));
            assertThat(broker.data().resolve("meta.properties")).doesNotExist();
        }
    }

    @Test
    void anAssemblyWithTheApiButWithoutOperationsIsTrained() throws Exception {
        ChildProcess.run("'" + smallWith("admin-http").resolve("bin/mortise") + "' train");
    }

    @Test
    void aRefusedStartLeavesOlderDataToItsRelease(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(folder)) {
            broker.start();
            Path sink =
                    Files.writeString(
                            folder.resolve("sink.json"),
                            "{\"topics\": \"a\", \"output.topic\": \"b\"}");
            broker.command(
                    "connector",
                    "create",
                    "c",
                    "--plugin",
                    "connector-copy",
                    "--config",
                    sink.toString());
            broker.stop();
            String older = "format.version=" + (DataDirectory.FORMAT_VERSION - 1);
            Path properties = broker.data().resolve("meta.properties");
            Files.writeString(
                    properties,
                    Files.readString(properties)
                            .replace("format.version=" + DataDirectory.FORMAT_VERSION, older));
            try (Stream<Path> jars = Files.list(broker.data().resolve("plugins"))) {
                Files.writeString(
                        jars.filter(it -> it.toString().endsWith(".jar")).findFirst().orElseThrow(),
                        "torn");
            }
            assertThat(broker.launcher("config", "check"))
                    .contains("connector-copy", "is missing or modified");

            broker.installFrom(small);
            assertThatThrownBy(() -> broker.launcher("config", "check"))
                    .hasMessageContaining(absent("connectors"));
            assertThatThrownBy(broker::start).hasMessageContaining(absent("connectors"));
            assertThat(properties).content().contains(older);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "operations, operations",
        "remote, remote",
        "ingest, cluster ingest remote",
        "journal, cluster ingest journal remote"
    })
    void eachFeatureStartsWithOnlyItsRequirements(
            String feature, String expected, @TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(smallWith(feature), folder, "").start()) {
            publish(broker, "tea");

            String listed =
                    broker.command("status").replaceAll("(?s).*features +([^\\n]*).*", "$1");
            assertThat(listed.split(",? +", -1)).containsExactlyInAnyOrder(expected.split(" ", -1));
            assertThat(broker.log()).doesNotContain("NoClassDefFoundError", "SEVERE");
        }
    }

    @Test
    void storedConnectorsWaitForTheirFeature(@TempDir Path folder) throws Exception {
        Path complete = smallWith("connector-copy,operations");
        Path backup = folder.resolve("backup");
        try (var broker = new BrokerProcess(complete, folder, "").start()) {
            assertThat(broker.command("status")).contains("features  connectors, operations\n");
            publish(broker, "tea");
            broker.command(CREATE_CONNECTOR);
            broker.command("backup", "create", backup.toString());
            broker.stop();
            broker.installFrom(small);

            assertThatThrownBy(broker::start)
                    .hasMessageContaining("has connectors, but " + absent("connectors"));
            Path restored = folder.resolve("restored");
            assertThatThrownBy(
                            () ->
                                    broker.launcher(
                                            "backup",
                                            "restore",
                                            backup.toString(),
                                            "--data",
                                            restored.toString()))
                    .hasMessageContaining(absent("connectors"));
            assertThat(restored.resolve("meta.properties")).doesNotExist();

            broker.installFrom(complete);
            broker.start();
            assertThat(broker.command("connector", "list")).contains("copier");
            assertThat(read(broker)).contains("tea");
        }
    }

    @Test
    void aTopicWhoseEngineIsLeftOutIsNotDeletedUnderItsSubscribers(@TempDir Path folder)
            throws Exception {
        Path complete = smallWith("storage-rocksdb,operations");
        try (var broker = new BrokerProcess(complete, folder, "").start()) {
            for (String topic : List.of("orders", "jobs", "unread")) {
                broker.command("topic", "create", topic, "--config", "storage.engine=rocksdb");
            }
            ChildProcess.run(
                    "mosquitto_sub -p %d -i away -c -q 1 -t 'orders/#' -t '$share/g/jobs/#' -E"
                            .formatted(broker.mqttPort()));
            publish(broker, "tea");
            broker.stop();
            broker.installFrom(small);
            broker.start();

            assertThat(
                            new AdminClient(broker)
                                    .call("GET", "/topics/orders")
                                    .path("unavailablePartitions")
                                    .asInt())
                    .isPositive();
            for (String topic : List.of("orders", "jobs")) {
                assertThatThrownBy(() -> broker.command("topic", "delete", topic))
                        .hasMessageContainingAll("unavailable partitions", "--force");
            }
            assertThat(broker.command("topic", "delete", "unread")).contains("is deleted");

            broker.stop();
            broker.installFrom(complete);
            assertThat(read(broker.start())).contains("tea");
        }
    }

    @Test
    void tieredRecordsWaitForTheirFeature(@TempDir Path folder) throws Exception {
        Path complete = smallWith("storage-directory,operations");
        String store =
                "remoteStorage: {store: directory}\nplugins: {storage-directory: {path: '%s'}}\n"
                        .formatted(Files.createDirectory(folder.resolve("bucket")));
        try (var broker = new BrokerProcess(complete, folder, store).start()) {
            broker.command(
                    "topic",
                    "create",
                    "orders",
                    "--config",
                    "remote.storage.enable=true",
                    "--config",
                    "local.retention.ms=0");
            publish(broker, "tea");
            broker.command("remote", "sync");
            broker.stop();
            Path file = folder.resolve("conf/mortise.yaml");
            String settings = Files.readString(file);
            Files.writeString(file, settings.replace(store, ""));
            broker.installFrom(small);

            assertThatThrownBy(broker::start)
                    .hasMessageContaining(
                            "has records in an object store, but " + absent("remote"));

            Files.writeString(file, settings);
            broker.installFrom(complete);
            assertThat(read(broker.start())).contains("tea");
        }
    }

    @Test
    void anAssembledClusterFailsOverAndProtectsAMemberThatLacksAFeature(@TempDir Path folder)
            throws Exception {
        Path plain = smallWith("cluster,operations");
        Path complete = smallWith("cluster,connector-copy,operations");
        try (var cluster = new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 4000")) {
            IntStream.range(0, 3).forEach(id -> cluster.node(id).installFrom(complete));
            int active = cluster.start().awaitInSync();
            int lacking = (active + 1) % 3;
            cluster.stop(lacking);
            cluster.node(lacking).installFrom(plain);
            cluster.restart(lacking);
            BrokerProcess node = cluster.node(cluster.awaitInSync());
            publish(node, "tea");

            String warning = "node " + lacking + " lacks the feature 'connectors'";
            assertThat(node.command("cluster", "status")).contains(warning);
            assertThatThrownBy(() -> node.command(CREATE_CONNECTOR)).hasMessageContaining(warning);

            cluster.kill(active);
            assertThat(read(cluster.node(cluster.awaitActive()))).contains("tea");
        }
    }

    @Test
    void noTopicIsTieredWhileAMemberLacksTheFeatureEvenIfItIsDown(@TempDir Path folder)
            throws Exception {
        Path complete = smallWith("cluster,storage-directory,operations");
        String store =
                "remoteStorage: {store: directory}\nplugins: {storage-directory: {path: '%s'}}\n"
                        .formatted(Files.createDirectory(folder.resolve("bucket")));
        String[] create = {"topic", "create", "cold", "--config", "remote.storage.enable=true"};
        try (var cluster = new ClusterProcesses(folder, 3, store, "electionTimeoutMillis: 4000")) {
            IntStream.range(0, 3).forEach(id -> cluster.node(id).installFrom(complete));
            int lacking = (cluster.start().awaitInSync() + 1) % 3;
            cluster.stop(lacking);
            Path file = cluster.node(lacking).data().resolveSibling("conf/mortise.yaml");
            Files.writeString(file, Files.readString(file).replace(store, ""));
            cluster.node(lacking).installFrom(smallWith("cluster,operations"));
            cluster.restart(lacking);
            BrokerProcess node = cluster.node(cluster.awaitInSync());
            String refusal = "node " + lacking + " lacks the feature 'remote'";
            assertThatThrownBy(() -> node.command(create)).hasMessageContaining(refusal);
            publish(node, "tea");

            cluster.killAll();
            cluster.restart((lacking + 1) % 3);
            cluster.restart((lacking + 2) % 3);

            BrokerProcess next = cluster.node(cluster.awaitActive());
            assertThatThrownBy(() -> next.command(create)).hasMessageContaining(refusal);
        }
    }

    @Test
    void journalGroupsWaitForTheirFeature(@TempDir Path folder) throws Exception {
        Path complete = smallWith("journal,storage-directory,operations");
        String store =
                "remoteStorage: {store: directory}\nplugins: {storage-directory: {path: '%s'}}\n"
                        .formatted(Files.createDirectory(folder.resolve("bucket")));
        try (var cluster = new ClusterProcesses(folder, 3, store, "electionTimeoutMillis: 4000")) {
            cluster.addGroup(1);
            IntStream.range(0, 6).forEach(id -> cluster.node(id).installFrom(complete));
            cluster.start().awaitGroups(1);
            publish(cluster.node(cluster.awaitInSync()), "tea");
            cluster.killAll();
            Path lacking = smallWith("ingest,storage-directory");
            IntStream.range(0, 3).forEach(id -> cluster.node(id).installFrom(lacking));
            for (int id = 0; id < 3; id++) {
                cluster.restart(id);
            }

            Await.until(
                    "the refusal",
                    () -> cluster.logs().contains("uses journal groups, but " + absent("journal")));

            cluster.killAll();
            IntStream.range(0, 3).forEach(id -> cluster.node(id).installFrom(complete));
            cluster.start().awaitGroups(1);
            assertThat(read(cluster.node(cluster.awaitActive()))).contains("tea");
        }
    }

    /** Needs the feature operations. */
    private static String read(BrokerProcess broker) throws IOException {
        return broker.command("consume", "orders", "--from-beginning", "--max-messages", "1");
    }
}
