// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;

/**
 * Upgrades a cluster of the previous release node by node, under the workloads of the fault
 * checker. It builds that release from the repository's history, unless the system property {@code
 * mortise.previous} or the variable {@code MORTISE_PREVIOUS} names its unpacked distribution.
 */
@Tag("deep")
@Tag("no-rerun")
class RollingUpgradeTest {
    private static final String PREVIOUS_COMMIT = "48c7d5b3c";
    private static final String PREVIOUS_VERSION = "0.9.0-SNAPSHOT";
    private static final FeatureLevel PREVIOUS_LEVEL = FeatureLevel.of(22);

    /** False while this build has the formats of the previous release, which can then return. */
    private static final boolean RAISES_FORMAT =
            FeatureLevel.LATEST.formatVersion() > PREVIOUS_LEVEL.formatVersion();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static Path previous;
    private static Path current;

    @BeforeAll
    static void build(@TempDir Path folder) throws Exception {
        previous = previousRelease(folder);
        current = BrokerProcess.distribution();
    }

    @Test
    void nodesOfBothReleasesLeadAndTheLevelRisesWithTheLastUpgrade() throws Exception {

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
            if (!FeatureLevel.LATEST.equals(PREVIOUS_LEVEL)) {
                assertThat(cluster.node(first).command("cluster", "status"))
                        .contains(
                                "feature level " + PREVIOUS_LEVEL.number(),
                                "node " + last + " runs the older release");
            }

            int undone = cluster.awaitActive() == first ? first : second;
            restart(cluster, run, undone, previous);
            restart(cluster, run, undone, current);
            restart(cluster, run, last, current);
            awaitLatestFormat(cluster, last);
            if (!RAISES_FORMAT) {
                restart(cluster, run, last, previous);
            }
            run.stopAndCheck();

            if (RAISES_FORMAT) {
                cluster.stop(last);
                cluster.node(last).installFrom(previous);
                assertThat(cluster.node(last).launch().waitFor()).isEqualTo(1);
                assertThat(cluster.node(last).log()).contains("use a newer version");
            }
        }
    }

    /** The clients use only the broker nodes. Their streams have both releases at either end. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClusterWithBrokerNodesIsUpgradedInEitherOrder(boolean membersFirst) throws Exception {
        try (var postgres = new PostgresServer();
                var cluster = new ClusterProcesses(directory, 3, FaultRun.BROKER_CONFIG);
                var run = new FaultRun(cluster)) {
            List<Integer> brokerNodes = List.of(cluster.addBrokerNode(), cluster.addBrokerNode());
            IntStream.range(0, 5).forEach(id -> cluster.node(id).installFrom(previous));
            cluster.start();
            run.start(postgres, directory);
            int active = cluster.awaitInSync();
            List<Integer> order =
                    new ArrayList<>(List.of((active + 1) % 3, (active + 2) % 3, active));
            order.addAll(membersFirst ? 3 : 0, brokerNodes);

            for (int id : order) {
                assertThat(formatVersion(cluster, 0)).isEqualTo(PREVIOUS_LEVEL.formatVersion());
                restart(cluster, run, id, current);
            }

            awaitLatestFormat(cluster, 0);
            run.beginBurst();
            int last = cluster.awaitInSync();
            cluster.kill(last);
            run.awaitProgress(run.recordFault("a failover at the new level"));
            run.stopAndCheck();
        }
    }

    @Test
    void anUpgradedClusterGainsUsesAndRemovesAJournalGroup() throws Exception {
        String store =
                "  storage-directory: {path: '%s'}\nremoteStorage: {store: directory}\n"
                        .formatted(Files.createDirectory(directory.resolve("bucket")));
        try (var postgres = new PostgresServer();
                var cluster = new ClusterProcesses(directory, 3, FaultRun.BROKER_CONFIG + store);
                var run = new FaultRun(cluster)) {
            int brokerNode = cluster.addBrokerNode();
            cluster.addBrokerNode();
            IntStream.range(0, 5).forEach(id -> cluster.node(id).installFrom(previous));
            cluster.start();
            run.start(postgres, directory);
            for (int id = 0; id < 5; id++) {
                restart(cluster, run, id, current);
            }
            List<Integer> group = cluster.addGroup(1);
            cluster.start().awaitGroups(1);
            BrokerProcess entry = cluster.node(brokerNode);

            entry.command(
                    "topic",
                    "config",
                    "kafka-idempotent",
                    "--set",
                    "remote.storage.enable=true",
                    "--set",
                    "write.path=journal");
            cluster.await(
                    "packs",
                    () -> cluster.awaitGroups(1).getFirst().path("bytes").asLong() > 20_000);
            run.beginBurst();
            entry.command("topic", "config", "kafka-idempotent", "--set", "write.path=members");
            entry.command("cluster", "remove", "--group", "1");
            for (int id : group) {
                assertThat(cluster.awaitExit(id)).contains("was removed");
            }

            run.awaitProgress(run.recordFault("the removal of the group"));
            run.stopAndCheck();
        }
    }

    private static void awaitLatestFormat(ClusterProcesses cluster, int id)
            throws InterruptedException {
        cluster.await(
                "the format version of this build",
                () -> formatVersion(cluster, id) == FeatureLevel.LATEST.formatVersion());
    }

    private static int formatVersion(ClusterProcesses cluster, int id) {
        var properties = new Properties();
        try (var in = Files.newInputStream(cluster.node(id).data().resolve("meta.properties"))) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Integer.parseInt(properties.getProperty("format.version"));
    }

    /** Follows the manual's procedure for one node. */
    private static void restart(ClusterProcesses cluster, FaultRun run, int id, Path home)
            throws Exception {
        run.beginBurst();
        cluster.stop(id);
        var stop = run.recordFault("the stop of node " + id);
        // 0.9.0 advertises a stopped member, so a share consumer that uses it awaits its return.
        boolean advertised = cluster.node(cluster.awaitActive()).home().equals(previous);
        run.awaitProgress(stop, topic -> !(advertised && topic.equals("kafka-share")));
        cluster.node(id).installFrom(home);
        cluster.restart(id);
        if (id < cluster.size()) {
            cluster.node(id).command("cluster", "status", "--wait");
        } else {
            cluster.await("broker node " + id, cluster.node(id)::ready);
        }
        run.awaitProgress(stop);
    }

    private static Path previousRelease(Path folder) throws IOException, InterruptedException {
        String given = System.getProperty("mortise.previous", System.getenv("MORTISE_PREVIOUS"));
        return given != null
                ? Path.of(given)
                : buildRelease(folder, PREVIOUS_COMMIT, PREVIOUS_VERSION);
    }

    /** Builds the distribution of a commit, and returns its folder. */
    static Path buildRelease(Path folder, String commit, String version)
            throws IOException, InterruptedException {
        Path tree = Files.createDirectory(folder.resolve("previous"));
        ChildProcess.run("git -C .. archive %s | tar -x -C '%s'".formatted(commit, tree));
        var builder = new ProcessBuilder(tree.resolve("mortise").toString(), "help");
        try (var build = new ChildProcess(builder, null, Duration.ofMinutes(20))) {
            build.succeeds();
        }
        return tree.resolve("distribution/target/mortise-" + version);
    }
}
