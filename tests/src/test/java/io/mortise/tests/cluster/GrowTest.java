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
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A single node becomes a cluster. */
@Tag("system")
@Tag("no-rerun")
class GrowTest {
    private static final Map<String, String> IN_MEMORY =
            Map.of("storage.engine", "memory", "durability", "MEMORY");

    @TempDir private Path folder;

    @Test
    void theFoundersDataAndSettingsOutliveItsDisk() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "")) {
            cluster.configure(0, "topics: {defaults: {retention.ms: '-1'}}");
            cluster.startAlone(0);
            cluster.createTopic(CountingClients.TOPIC, Map.of());
            createTopicsWithAHistory(cluster);
            String clusterId = cluster.active().broker().clusterId();
            int epoch = cluster.partition("trimmed").leaderEpoch();
            try (var clients = new CountingClients(cluster.bootstrap())) {
                clients.awaitProgress();

                cluster.start(1);
                cluster.start(2);
                cluster.stop(0);
                cluster.start(0);
                cluster.awaitActive();
                assertThat(cluster.partition("trimmed").leaderEpoch()).isGreaterThan(epoch);
                cluster.createTopic("during", Map.of());
                cluster.produce("during", List.of("the copy"));
                cluster.awaitVoters(0);
                cluster.loseDisk(0);
                cluster.start(0);
                cluster.awaitVoters(0);

                clients.awaitProgress();
                clients.checkStored(cluster.bootstrap());
            }
            assertThat(cluster.active().broker().clusterId()).isEqualTo(clusterId);
            assertThat(cluster.read("during")).containsExactly("0=the copy");
            assertThat(cluster.read("trimmed")).containsExactly("1=kept");
            assertThat(cluster.read("to-disk")).containsExactly("0=on disk");
            cluster.produce("to-memory", List.of("later"));
            assertThat(cluster.read("to-memory")).containsExactly("1=later");
            assertThat(cluster.partition("trimmed").topic().config("retention.ms")).isEqualTo("-1");
        }
    }

    private static void createTopicsWithAHistory(EmbeddedCluster cluster) throws Exception {
        cluster.createTopic("trimmed", Map.of());
        cluster.produce("trimmed", List.of("deleted", "kept"));
        try (Admin admin = cluster.admin()) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition("trimmed", 0),
                                    RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
        cluster.createTopic("to-disk", IN_MEMORY);
        move(cluster, "to-disk", Map.of("storage.engine", "segment", "durability", "OS"));
        cluster.produce("to-disk", List.of("on disk"));
        cluster.createTopic("to-memory", Map.of());
        move(cluster, "to-memory", IN_MEMORY);
        cluster.produce("to-memory", List.of("lost at the restart"));
    }

    private static void move(EmbeddedCluster cluster, String topic, Map<String, String> configs) {
        cluster.active()
                .broker()
                .topics()
                .alterConfig(cluster.partition(topic).topic().id(), new HashMap<>(configs))
                .toCompletableFuture()
                .join();
    }

    @Test
    @Tag("deep")
    void dataThatAClusterCannotCopyIsRefusedAndStaysASingleNodes() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "")) {
            cluster.startAlone(0);
            cluster.createTopic("mixed", Map.of());
            cluster.produce("mixed", List.of("on disk"));
            move(cluster, "mixed", IN_MEMORY);
            cluster.stop(0);
            for (int id : EmbeddedCluster.NODES) {
                cluster.start(id);
            }

            assertThat(cluster.awaitRefusal(0)).contains("topic 'mixed' has moved to memory");

            cluster.startAlone(0);
            move(cluster, "mixed", Map.of("storage.engine", "segment", "durability", "DISK"));
            cluster.restart(0);
            cluster.stop(0);
            assertThat(cluster.read("mixed")).containsExactly("0=on disk");
        }
    }

    @Test
    @Tag("deep")
    void recordsAroundDamageOnTheFounderAreCopied() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "")) {
            cluster.startAlone(0);
            cluster.createTopic("orders", Map.of());
            for (String value : List.of("before", "damaged-record", "after")) {
                cluster.produce("orders", List.of(value));
            }
            cluster.stop(0);
            assertThat(
                            ClusterDiskTest.corrupt(
                                    cluster.data(0).resolve("logs/segment"), "damaged-record"))
                    .isPositive();

            cluster.start().awaitVoters(1);
            cluster.loseDisk(0);

            assertThat(cluster.read("orders")).containsExactly("0=before", "2=after");
        }
    }

    @Test
    @Tag("deep")
    void aBackupIsRefusedByItsOwnClusterAndBecomesANewOne() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.createTopic("orders", Map.of());
            cluster.produce("orders", List.of("saved"));
            cluster.awaitInSync();
            Path backup = folder.resolve("backup");
            cluster.command(cluster.awaitActive(), "backup create " + backup);
            int restored = cluster.passive();
            cluster.loseDisk(restored);
            cluster.member(restored).restore(backup);

            cluster.start(restored);
            assertThat(cluster.awaitRefusal(restored)).contains("has the data of a single node");

            cluster.stop(restored);
            for (int id : cluster.runningNodes()) {
                cluster.loseDisk(id);
            }
            cluster.start().awaitVoters(restored);
            cluster.loseDisk(restored);
            assertThat(cluster.read("orders")).containsExactly("0=saved");

            int survivor = cluster.awaitActive();
            cluster.runningNodes().forEach(cluster::stop);
            Files.write(cluster.data(survivor).resolve("cluster/checkpoint"), new byte[1]);
            assertThatThrownBy(() -> cluster.member(survivor).recover(true))
                    .hasMessageContaining("Raft log cannot be applied");
        }
    }
}
