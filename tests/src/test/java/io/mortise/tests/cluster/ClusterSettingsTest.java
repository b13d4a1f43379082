// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings that must be equal change only when all nodes have the new ones. */
@Tag("deep")
class ClusterSettingsTest {
    @TempDir private Path folder;

    private final Map<Integer, UsersFile> users = new HashMap<>();

    @Test
    void newFilesTakeEffectWithTheLastNodeInEveryOrder() throws Exception {
        try (var cluster =
                new EmbeddedCluster(
                        folder,
                        "security: {anonymous: true, usersFile: authoritative}\n"
                                + "plugins: {auth-builtin: {iterations: 10000}}",
                        (id, builder) ->
                                builder.plugins("storage-segment", "protocol-kafka", "auth-builtin")
                                        .users(requireNonNull(users.get(id))))) {
            for (int id : EmbeddedCluster.NODES) {
                giveFiles(cluster, id, 0);
            }
            cluster.start().awaitVoters(0);
            cluster.command(cluster.awaitActive(), "topic create orders");

            for (int version = 1; version <= 3; version++) {
                // The active node is the first, the second and then the last to be changed.
                List<Integer> order = new ArrayList<>(EmbeddedCluster.NODES);
                Collections.swap(order, cluster.awaitActive(), version - 1);
                for (int id : order) {
                    assertThat(isInForce(cluster, version - 1))
                            .as("before node %d of %s", id, order)
                            .isTrue();
                    giveFiles(cluster, id, version);
                    cluster.stop(id);
                    // While one node is down, the others may already agree on users.yaml.
                    assertThat(retention(cluster)).isEqualTo(retention(version - 1));
                    cluster.start(id);
                    cluster.awaitVoters(id);
                }
                int wanted = version;
                Await.until("the new settings", () -> isInForce(cluster, wanted));
            }

            int stale = cluster.passive();
            giveFiles(cluster, stale, 0);
            cluster.restart(stale);
            int active = cluster.awaitActive();
            int third = 3 - active - stale;
            cluster.stop(third);
            cluster.command(active, "topic create missed");
            cluster.stop(active);
            cluster.start(third);
            assertThat(cluster.awaitActive()).isEqualTo(stale);
            assertThat(isInForce(cluster, 3)).isTrue();
            assertThat(cluster.command(stale, "cluster status"))
                    .contains("differs from this node in the section topics");
        }
    }

    private void giveFiles(EmbeddedCluster cluster, int id, int version) throws ConfigException {
        cluster.configure(id, "topics: {defaults: {retention.ms: '" + retention(version) + "'}}");
        users.put(
                id,
                UsersFile.read(
                        "users.yaml", "users: [{name: user" + version + ", password: secret}]"));
    }

    private static String retention(int version) {
        return "8640000" + version;
    }

    private static String retention(EmbeddedCluster cluster) {
        return cluster.partition("orders").topic().config("retention.ms");
    }

    private static boolean isInForce(EmbeddedCluster cluster, int version) {
        return retention(cluster).equals(retention(version))
                && cluster.command(cluster.awaitActive(), "user list").contains("user" + version);
    }
}
