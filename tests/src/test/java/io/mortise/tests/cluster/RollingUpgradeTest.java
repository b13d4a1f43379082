// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Upgrades a cluster of the previous release node by node, under the workloads of the fault
 * checker. It builds that release from the repository's history, unless the system property {@code
 * mortise.previous} names its unpacked distribution.
 */
@Tag("deep")
@Tag("no-rerun")
class RollingUpgradeTest {
    private static final String PREVIOUS_COMMIT = "6995f8d4";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void nodesOfBothReleasesLeadAndTheLevelRisesWithTheLastUpgrade() throws Exception {
        Path previous = previousRelease();
        Path current = BrokerProcess.distribution();
        try (var postgres = new PostgresServer();
                var cluster = new ClusterProcesses(directory, 3, FaultRun.BROKER_CONFIG);
                var run = new FaultRun(cluster)) {
            IntStream.range(0, 3).forEach(id -> cluster.node(id).installFrom(previous));
            cluster.start();
            run.start(postgres, directory);
            int last = cluster.awaitInSync();
            int first = (last + 1) % 3;
            int second = (last + 2) % 3;

            restart(cluster, run, first, current);
            restart(cluster, run, second, current);
            restart(cluster, run, last, previous); // The new release must lead meanwhile.
            assertThat(cluster.node(first).command("cluster", "status"))
                    .contains("feature level 1", "node " + last + " runs the older release");

            int undone = cluster.awaitActive() == first ? first : second;
            restart(cluster, run, undone, previous);
            restart(cluster, run, undone, current);
            restart(cluster, run, last, current);
            Path properties = cluster.node(last).data().resolve("meta.properties");
            cluster.await(
                    "the new format version",
                    () -> cluster.node(last).log().contains("Raised the format version"));
            assertThat(properties)
                    .content()
                    .contains("format.version=" + FeatureLevel.LATEST.formatVersion());
            run.stopAndCheck();

            cluster.stop(last);
            cluster.node(last).installFrom(previous);
            assertThat(cluster.node(last).launch().waitFor()).isEqualTo(1);
            assertThat(cluster.node(last).log()).contains("use a newer version");
        }
    }

    /** Follows the manual's procedure for one node. */
    private static void restart(ClusterProcesses cluster, FaultRun run, int id, Path home)
            throws Exception {
        run.beginBurst();
        cluster.stop(id);
        run.awaitProgress(run.recordFault("the stop of node " + id));
        cluster.node(id).installFrom(home);
        cluster.restart(id);
        cluster.node(id).command("cluster", "status", "--wait");
    }

    private Path previousRelease() throws IOException, InterruptedException {
        String given = System.getProperty("mortise.previous");
        if (given != null) {
            return Path.of(given);
        }
        Path tree = Files.createDirectory(directory.resolve("previous"));
        ChildProcess.run("git -C .. archive %s | tar -x -C '%s'".formatted(PREVIOUS_COMMIT, tree));
        var builder = new ProcessBuilder(tree.resolve("mortise").toString(), "help");
        try (var build = new ChildProcess(builder, null, Duration.ofMinutes(20))) {
            build.succeeds();
        }
        return tree.resolve("distribution/target/mortise-0.6.0-SNAPSHOT");
    }
}
