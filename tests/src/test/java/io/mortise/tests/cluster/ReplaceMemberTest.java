// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Nodes that have lost their disk or their Raft log return without a command. */
@Tag("system")
@Tag("no-rerun")
class ReplaceMemberTest {
    @TempDir private Path folder;

    @Test
    void aNodeWithoutItsRaftLogWaitsForAnActiveOneAndReturnsAsANewMember() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.createTopic("orders", Map.of());
            cluster.produce("orders", List.of("kept"));
            cluster.awaitVoters(2);
            cluster.runningNodes().forEach(cluster::stop);
            Files.move(cluster.data(2).resolve("cluster/raft"), folder.resolve("raft"));

            cluster.start(2);
            Await.until(
                    "the warning",
                    () -> cluster.command(2, "cluster status").contains("Raft log is missing"));
            assertThat(cluster.data(2).resolve("cluster.old")).doesNotExist();
            cluster.start(0);
            cluster.start(1);

            assertThat(cluster.awaitVoters(2)).containsExactly(0, 1, 2);
            assertThat(cluster.data(2).resolve("cluster.old/identity")).exists();
            cluster.stop(cluster.awaitActive());
            assertThat(cluster.read("orders")).containsExactly("0=kept");
        }
    }

    @Test
    @Tag("deep")
    void allDisksAreReplacedInTurnAndAnOldOneIsRefused() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").withKey().start()) {
            cluster.createTopic(CountingClients.TOPIC, Map.of());
            cluster.awaitInSync();
            try (var clients = new CountingClients(cluster.bootstrap())) {
                List<Path> old = new ArrayList<>();
                for (int id : EmbeddedCluster.NODES) {
                    clients.awaitProgress();
                    old.add(cluster.loseDisk(id));
                    cluster.start(id);
                    cluster.awaitVoters(id);
                }

                cluster.loseDisk(0);
                Files.move(old.getFirst(), cluster.data(0));
                cluster.start(0);

                assertThat(cluster.awaitRefusal(0)).contains("replaced by another data directory");
                clients.awaitProgress();
                clients.checkStored(cluster.bootstrap());
            }
        }
    }

    @Test
    @Tag("deep")
    void twoEmptyNodesFormNoMajorityWithTheThird() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.createTopic("orders", Map.of());
            cluster.produce("orders", List.of("kept"));
            cluster.awaitVoters(0);
            cluster.stop(0);
            Path disk = cluster.loseDisk(1);
            cluster.loseDisk(2);
            for (int id : EmbeddedCluster.NODES) {
                cluster.start(id);
            }

            assertThat(cluster.command(1, "cluster status --wait 15"))
                    .contains("no node is active", "mortise cluster recover");
            assertThat(cluster.data(1).resolve("cluster/members")).doesNotExist();

            cluster.loseDisk(1);
            Files.move(disk, cluster.data(1));
            cluster.start(1);
            cluster.awaitVoters(2);
            assertThat(cluster.read("orders")).containsExactly("0=kept");
        }
    }
}
