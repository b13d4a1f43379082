// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.RefusedException;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Data directories and settings with which a node must not start. */
@Tag("system")
class ClusterStartTest {
    @TempDir private Path folder;

    @Test
    void aSingleNodeRemainsOneUntilTheOthersHaveAnswered() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "")) {
            cluster.startAlone(0);
            cluster.stop(0);

            cluster.start(0);
            assertThat(cluster.command(0, "cluster status"))
                    .contains("all nodes must run to found the cluster");
            cluster.stop(0);

            assertThat(cluster.startAlone(0).isActive()).isTrue();
        }
    }

    @Test
    void theDirectoryOfAMemberIsRefusedWithoutTheSectionAndLeftUntouched() throws Exception {
        var cluster = new EmbeddedCluster(folder, "");
        cluster.start(0).close();
        Map<Path, Integer> before = contents(cluster.data(0));

        assertThatThrownBy(() -> EmbeddedCluster.builder(cluster.data(0)).start())
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("has no section 'cluster'");

        assertThat(contents(cluster.data(0))).isEqualTo(before);
        assertThat(cluster.data(0).resolve("meta.properties"))
                .content()
                .contains("cluster.member=true");
    }

    private static Map<Path, Integer> contents(Path data) throws IOException {
        Map<Path, Integer> hashes = new HashMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                hashes.put(
                        file,
                        Files.isRegularFile(file) ? Arrays.hashCode(Files.readAllBytes(file)) : 0);
            }
        }
        return hashes;
    }

    @Test
    void checkAndStartRefuseAMissingKey() {
        var builder =
                EmbeddedCluster.builder(folder.resolve("data"))
                        .config(
                                "cluster: {peers: [0@127.0.0.1:1000, 1@127.0.0.1:1002,"
                                        + " 2@127.0.0.1:1004], preview: true, key: absent.key}");

        assertThatThrownBy(builder::check)
                .hasMessageContaining("cluster.key")
                .hasMessageContaining("mortise cluster key");
        assertThatThrownBy(builder::start).hasMessageContaining("absent.key");

        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void aNodeWhosePortIsTakenGivesUpItsLeadership() throws Exception {
        Logger supervisor = Logger.getLogger("io.mortise.kernel.role.MemberSupervisor");
        List<String> logged = new CopyOnWriteArrayList<>();
        supervisor.setFilter(record -> logged.add(record.getMessage()));
        var blocked = new AtomicInteger(-1);
        try (var taken = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress());
                var cluster =
                        new EmbeddedCluster(
                                folder,
                                "",
                                (id, builder) -> {
                                    if (id == blocked.get()) {
                                        builder.port("mqtt", taken.getLocalPort());
                                    }
                                })) {
            blocked.set(cluster.start().passive());
            cluster.stop(blocked.get());
            cluster.start(blocked.get());

            cluster.elect(
                    blocked.get(),
                    () -> {
                        Await.until(
                                "the node's resignation",
                                () ->
                                        logged.stream()
                                                .anyMatch(
                                                        it ->
                                                                it.contains(
                                                                        "may serve more: plugin"
                                                                            + " 'protocol-mqtt' has"
                                                                            + " failed")));
                        return null;
                    });

            // The node serves what it can if it is elected again, so it must not be a candidate.
            cluster.stop(blocked.get());
            cluster.mqtt("afterwards").disconnect();
        } finally {
            supervisor.setFilter(null);
        }
    }

    @Test
    void aNodeWithoutAMajorityServesNoClientsAndSaysWhy() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "")) {
            EmbeddedBroker alone = cluster.start(0);

            assertThat(alone.isActive()).isFalse();
            assertThat(alone.endpoints()).isEmpty();
            assertThat(cluster.command(0, "cluster status"))
                    .contains("no node is active", "node 1 is unreachable");
            assertThat(cluster.command(0, "topic list"))
                    .contains("no node of the cluster is active");
        }
    }

    @Test
    void aNodeWhoseNameResolvesToLoopbackSaysSo() throws Exception {
        Path hosts =
                Files.writeString(
                        folder.resolve("hosts"),
                        "127.0.0.1 localhost\n127.0.1.1 a\n127.0.0.11 b\n127.0.0.12 c\n");
        String config =
                "cluster: {peers: ['0@a:%d', '1@b:%<d', '2@c:%<d'], key: cluster.key}\n"
                        .formatted(FreePorts.range(2));
        try (var node = new BrokerProcess(folder, config)) {
            var output = new PrintWriter(new StringWriter());
            Main.run(
                    output,
                    output,
                    "cluster",
                    "key",
                    folder.resolve("conf/cluster.key").toString());
            node.under("env", "MORTISE_JAVA_OPTS=-Djdk.net.hosts.file=" + hosts).launch();

            Await.until("the warning", () -> node.log().contains("this node listens on 127.0.1.1"));
        }
    }

    @Test
    void aWrongStateIndexIsRefusedByTheCheckAndBeforeAnyElection() throws Exception {
        String config = "state: {index: rockdb}";
        var builder =
                EmbeddedBroker.builder(folder.resolve("checked"))
                        .bundles(BrokerProcess.distribution().resolve("plugins"));

        assertThat(builder.config("state: {index: rocksdb}").check()).isEmpty();
        assertThatThrownBy(builder.config(config)::check)
                .hasMessageContaining("state.index is 'rockdb'");
        try (var cluster = new EmbeddedCluster(folder, config)) {
            assertThatThrownBy(() -> cluster.start(0))
                    .hasMessageContaining("state.index is 'rockdb'");
        }
    }
}
