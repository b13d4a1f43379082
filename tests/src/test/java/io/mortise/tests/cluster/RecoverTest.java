// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A member becomes a single node after its cluster has lost its majority. */
@Tag("deep")
@Tag("no-rerun")
class RecoverTest {
    @TempDir private Path folder;

    @Test
    void eitherNodeOfTheLastMajorityHasEveryAcknowledgedMessage() throws Exception {
        try (var cluster = new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 2000")) {
            cluster.node(cluster.start().awaitInSync())
                    .command("topic", "create", CountingClients.TOPIC);
            cluster.stop(2);
            cluster.awaitActive();
            assertThatThrownBy(() -> cluster.node(2).launcher("cluster", "recover", "--force"))
                    .hasMessageContaining("needs no recovery");
            var clients = new CountingClients(cluster.kafkaBootstrap());
            try (clients) {
                for (int i = 0; i < 10; i++) {
                    clients.awaitProgress();
                }
                cluster.killAll();
            }

            for (int id : List.of(0, 1)) {
                assertThatThrownBy(() -> cluster.node(id).launcher("cluster", "recover"))
                        .hasMessageContainingAll("ends at term", "Nothing was changed");
                assertThat(cluster.node(id).launcher("cluster", "recover", "--force"))
                        .contains("is now a single node's");
            }

            cluster.reconfigure(1, "(?m)^(cluster:|  (peers|preview|election))", "#$1");
            clients.checkStored(cluster.node(1).start().bootstrap());
            cluster.reconfigure(1, "#", "");
            cluster.loseDisk(1);
            cluster.loseDisk(2);
            cluster.start().awaitVoters(0);
            cluster.loseDisk(0);
            clients.checkStored(cluster.node(cluster.awaitActive()).bootstrap());
        }
    }

    @Test
    void deletedRecordsStayDeletedAndUnfinishedWorkIsRefused() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.createTopic("orders", Map.of());
            cluster.produce("orders", List.of("deleted", "kept"));
            try (Admin admin = cluster.admin()) {
                admin.deleteRecords(
                                Map.of(
                                        new TopicPartition("orders", 0),
                                        RecordsToDelete.beforeOffset(1)))
                        .all()
                        .get();
            }
            int id = cluster.awaitActive();
            int epoch = cluster.partition("orders").leaderEpoch();
            String clusterId = cluster.active().broker().clusterId();
            cluster.runningNodes().forEach(cluster::stop);

            Path marker = Files.createFile(cluster.data(id).resolve("cluster/copying"));
            assertThatThrownBy(() -> cluster.member(id).recover(true))
                    .hasMessageContaining("has not finished copying");
            Files.delete(marker);
            assertThatThrownBy(() -> cluster.member(id).plugins("storage-memory").recover(true))
                    .hasMessageContaining("while logs are unavailable");
            Files.createFile(cluster.data(id).resolve("recovering"));
            assertThatThrownBy(() -> cluster.start(id))
                    .hasMessageContaining("recover --force' again");
            cluster.member(id).recover(true);

            assertThat(cluster.startAlone(id).broker().clusterId()).isEqualTo(clusterId);
            assertThat(cluster.read("orders")).containsExactly("1=kept");
            assertThat(cluster.partition("orders").leaderEpoch()).isGreaterThan(epoch + 1_000);
        }
    }
}
