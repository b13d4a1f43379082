// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Members are added and removed while clients work. */
@Tag("system")
@Tag("no-rerun")
class MembershipTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void aFourthNodeIsAddedAndTheActiveOneRemoved() throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "").start()) {
            cluster.createTopic("orders", Map.of());
            cluster.produce("orders", List.of("kept"));

            cluster.start(3);
            assertThat(cluster.awaitVoters(3)).containsExactly(0, 1, 2, 3);
            int removed = cluster.awaitActive();
            assertThat(cluster.command(removed, "cluster remove 9"))
                    .contains("node 9 is not a member");
            assertThat(cluster.command(removed, "cluster remove " + removed))
                    .contains("is removed");

            assertThat(cluster.awaitRefusal(removed)).contains("was removed");
            cluster.start(removed);
            assertThat(cluster.awaitRefusal(removed)).contains("was removed");
            assertThat(cluster.awaitVoters(cluster.awaitActive()))
                    .hasSize(3)
                    .doesNotContain(removed);
            cluster.stop(removed);
            int active = cluster.awaitActive();
            cluster.stop(
                    cluster.runningNodes().stream()
                            .filter(id -> id != active)
                            .findFirst()
                            .orElseThrow());
            assertThat(cluster.command(active, "cluster remove " + active))
                    .contains("no majority of the voters would be in sync");
            assertThat(cluster.read("orders")).containsExactly("0=kept");
        }
    }

    /** Each step that a log shows is followed by the kill of the active node or of the new one. */
    @Test
    @Tag("deep")
    void threeNodesBecomeFiveAndThenThreeOthersThroughKills() throws Exception {
        try (var cluster = new ClusterProcesses(folder, 6, "", "electionTimeoutMillis: 2000")) {
            for (int id = 0; id < 3; id++) {
                cluster.reconfigure(id, ", 3@[^\\]]*", "");
                cluster.restart(id);
            }
            cluster.node(cluster.awaitActive()).command("topic", "create", CountingClients.TOPIC);
            try (var clients = new CountingClients(cluster.kafkaBootstrap())) {
                clients.awaitProgress();
                add(cluster, 3, () -> 3);
                add(cluster, 4, cluster::awaitActive);
                clients.awaitProgress();
                remove(cluster, 0);
                remove(cluster, 1);
                cluster.restart(5);
                cluster.awaitVoters(5);
                remove(cluster, 2);

                assertThat(
                                cluster.awaitVoters(5)
                                        .lines()
                                        .filter(it -> it.contains(" yes "))
                                        .map(it -> it.charAt(0)))
                        .containsExactly('3', '4', '5');
                clients.awaitProgress();
                clients.checkStored(cluster.kafkaBootstrap());
            }
        }
    }

    private static void add(ClusterProcesses cluster, int id, Callable<Integer> victim)
            throws Exception {
        cluster.restart(id);
        for (String step :
                List.of(
                        "The members of the cluster are",
                        "copies what it lacks",
                        "has joined its cluster")) {
            cluster.await(step, () -> String.join("", cluster.node(id).logs()).contains(step));
            int killed = victim.call();
            cluster.kill(killed);
            cluster.restart(killed);
        }
        cluster.awaitVoters(id);
    }

    private static void remove(ClusterProcesses cluster, int id) throws Exception {
        cluster.kill(id);
        int active = cluster.awaitActive();
        cluster.await(
                "the removal to begin",
                () -> {
                    try {
                        return !cluster.node(active)
                                .command("cluster", "status")
                                .contains("has not caught up");
                    } catch (IOException deposed) {
                        return false;
                    }
                });
        var request =
                new FutureTask<>(() -> cluster.node(active).command("cluster", "remove", "" + id));
        Thread.ofVirtual().start(request);
        cluster.await(
                "the first step",
                () ->
                        request.isDone()
                                || cluster.node(active)
                                        .log()
                                        .contains("Node " + id + " is leaving"));
        cluster.kill(active);
        cluster.restart(active);
        cluster.awaitVoters(active);
    }

    @Test
    @Tag("deep")
    void aNodeThatMissedTwoChangesCopiesAndVotesForTheNewMembers() throws Exception {
        try (var cluster =
                new EmbeddedCluster(folder, "").with("maxRaftLogBytes: 16777216").start()) {
            cluster.createTopic("large", Map.of());
            for (int id : List.of(3, 4)) {
                cluster.start(id);
                cluster.awaitVoters(id);
            }
            cluster.stop(0);
            cluster.loseDisk(1);
            cluster.start(1);
            Await.until(
                    "the replacement",
                    () -> cluster.status(1).path("members").path(1).path("inSync").asBoolean());
            cluster.produce("large", Collections.nCopies(80, "x".repeat(500_000)));
            Await.until(
                    "the purge",
                    () -> cluster.status(cluster.awaitActive()).path("firstIndex").asLong() > 0);

            cluster.start(0);
            cluster.awaitVoters(0);
            cluster.stop(3);
            cluster.stop(0);
            cluster.produce("large", List.of("last"));
            cluster.stop(2);
            cluster.stop(4);
            cluster.start(0);
            cluster.start(3);

            assertThat(cluster.awaitActive()).isOne();
            assertThat(cluster.read("large")).hasSize(81);
        }
    }
}
