// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Upgrades a cluster whose release does not support the minimum feature level. */
@Timeout(1_800)
@Tag("deep")
@Tag("no-rerun")
class SkippedReleaseTest {
    @Test
    void aNewNodeStopsBesideRunningOnesAndAStoppedClusterIsUpgraded(@TempDir Path folder)
            throws Exception {
        Path older = RollingUpgradeTest.buildRelease(folder, "825918c28", "0.8.0-SNAPSHOT");
        List<Integer> nodes = List.of(0, 1, 2);
        try (var cluster = new ClusterProcesses(folder.resolve("cluster"), nodes.size(), "")) {
            nodes.forEach(id -> cluster.node(id).installFrom(older));
            int upgraded = (cluster.start().awaitInSync() + 1) % nodes.size();
            cluster.node(cluster.awaitActive()).command("topic", "create", "kept");
            cluster.stop(upgraded);
            cluster.node(upgraded).installFrom(BrokerProcess.distribution());

            assertThat(cluster.node(upgraded).launch().waitFor()).isEqualTo(1);

            assertThat(cluster.node(upgraded).log()).contains("upgrade all nodes to 0.9.0 first");
            cluster.node(upgraded).installFrom(older);
            cluster.restart(upgraded);
            assertThat(cluster.node(cluster.awaitInSync()).command("cluster", "status"))
                    .contains("feature level 16");

            for (int id : nodes) {
                cluster.stop(id);
                cluster.node(id).installFrom(BrokerProcess.distribution());
            }
            BrokerProcess active = cluster.node(cluster.start().awaitInSync());
            cluster.await(
                    "the latest level",
                    () ->
                            new AdminClient(active)
                                            .call("GET", "/cluster")
                                            .at("/replication/featureLevel")
                                            .asInt()
                                    == FeatureLevel.LATEST.number());
            assertThat(active.command("topic", "list")).contains("kept");
        }
    }
}
