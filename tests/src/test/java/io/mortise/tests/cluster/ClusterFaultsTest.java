// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.spi.testing.Seeds;
import io.mortise.tests.cluster.History.Fault;
import io.mortise.tests.cluster.NetworkFaults.Direction;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * Stock clients of all four protocols and a connector run while nodes are killed, suspended and cut
 * off, and their disks hang or lose power. {@link HistoryChecker} has the rules that their
 * histories must follow.
 *
 * <p>The system property {@code mortise.rounds} is a number of shuffled rounds, or a
 * comma-separated list of their names. {@code mortise.seed} repeats the random choices of a run.
 */
@Tag("system")
@Tag("no-rerun")
class ClusterFaultsTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final int DEEP_ROUNDS = 40;

    /** The second round has a majority only if the deposed node has rejoined. */
    private static final List<Round> DEFAULT_ROUNDS =
            List.of(Round.DROP_TO_ACTIVE, Round.KILL_ACTIVE, Round.POWER_LOSS);

    /** These clients log each failed attempt to connect. */
    private static final List<Logger> CLIENT_LOGGERS =
            List.of(Logger.getLogger("org.apache.kafka"), Logger.getLogger("com.rabbitmq"));

    private enum Round {
        KILL_ACTIVE,
        SUSPEND_ACTIVE,
        KILL_ALL,
        KILL_FOLLOWER,
        SUSPEND_FOLLOWER,
        ISOLATE_ACTIVE,
        ISOLATE_FOLLOWER,
        DROP_TO_ACTIVE,
        DROP_FROM_ACTIVE,
        DROP_TO_FOLLOWER,
        DROP_FROM_FOLLOWER,
        CUT_ONE_LINK,
        FLAP_ACTIVE,
        RESET_DURING_FORCE,
        POWER_LOSS,
        POWER_LOSS_WITH_ABSENT_NODES,
        SLOW_ACTIVE_DISK,
        HANG_ACTIVE_DISK,
        HANG_FOLLOWER_DISK,
        EMPTY_ACTIVE_DISK,
        EMPTY_FOLLOWER_DISK,
        KILL_BROKER_NODES,
        SUSPEND_BROKER_NODES,
        ISOLATE_BROKER_NODES,
        RESET_BROKER_NODES,
        LOSE_SITE,
        SWITCH_SITE;

        /** Such a round ends the cluster of the members, so it must be the last. */
        boolean needsStandby() {
            return name().endsWith("_SITE");
        }

        boolean needsBrokerNodes() {
            return name().endsWith("_BROKER_NODES");
        }
    }

    /** The logs and the data of a failed run are kept. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Random random = new Random(Seeds.choose(getClass()));
    private final Map<Logger, Level> logLevels = new HashMap<>();

    @BeforeEach
    void silenceClients() {
        for (Logger logger : CLIENT_LOGGERS) {
            logLevels.put(logger, logger.getLevel());
            logger.setLevel(Level.OFF);
        }
    }

    @AfterEach
    void restoreLogLevels() {
        logLevels.forEach(Logger::setLevel);
    }

    @Test
    void threeNodesKeepEveryGuaranteeThroughFaults() throws Exception {
        check(3, rounds());
    }

    @Test
    @Tag("deep")
    void fiveNodesKeepEveryGuaranteeThroughFaults() throws Exception {
        check(5, List.of(Round.POWER_LOSS_WITH_ABSENT_NODES, Round.RESET_DURING_FORCE));
    }

    @Test
    @Tag("deep")
    void tieredTopicsKeepEveryGuaranteeThroughFaults() throws Exception {
        String tiering =
                """
                  storage-directory: {path: '%s'}
                remoteStorage: {store: directory, cycleSeconds: 2}
                logs: {retentionCheckSeconds: 1}
                topics: {defaults: {remote.storage.enable: true, local.retention.ms: 0, segment.ms: 1}}
                """
                        .formatted(Files.createDirectory(directory.resolve("bucket")));
        check(
                3,
                List.of(
                        Round.SUSPEND_ACTIVE,
                        Round.KILL_ACTIVE,
                        Round.ISOLATE_ACTIVE,
                        Round.EMPTY_FOLLOWER_DISK,
                        Round.POWER_LOSS),
                tiering);
        assertThat(directory.resolve("bucket/logs")).isNotEmptyDirectory();
    }

    @Test
    @Tag("deep")
    void brokerNodesKeepEveryGuaranteeThroughFaults() throws Exception {
        check(
                3,
                List.of(
                        Round.RESET_BROKER_NODES,
                        Round.KILL_ACTIVE,
                        Round.KILL_BROKER_NODES,
                        Round.SUSPEND_ACTIVE,
                        Round.SUSPEND_BROKER_NODES,
                        Round.ISOLATE_ACTIVE,
                        Round.ISOLATE_BROKER_NODES));
    }

    @Test
    @Tag("deep")
    void topicsInTheStoreKeepEveryGuaranteeThroughFaults() throws Exception {
        try (var postgres = new PostgresServer();
                var minio = new MinioBucket(directory);
                var cluster =
                        new ClusterProcesses(
                                directory, 3, FaultRun.BROKER_CONFIG + minio.config(2));
                var run = new FaultRun(cluster)) {
            List<Integer> writers = List.of(cluster.addBrokerNode(), cluster.addBrokerNode());
            MinioBucket.awaitReady(cluster.start());
            run.start(postgres, directory);
            for (int id : writers) {
                cluster.await("packs", () -> minio.packCount() > 2 * writers.size());
                kill(id, "broker", cluster, run);
                MinioBucket.awaitReady(cluster, writers.size());
                kill(cluster.awaitInSync(), "active", cluster, run);
                MinioBucket.awaitReady(cluster, writers.size());

                run.beginBurst();
                minio.kill();
                Fault outage = run.recordFault("the kill of the store");
                run.awaitPublishers(outage);
                minio.restart();
                run.awaitProgress(outage);
                MinioBucket.awaitReady(cluster, writers.size());
            }
            run.stopAndCheck();
            cluster.await("the end of the packs", () -> minio.packCount() == 0);
            run.compareReplicas();
        }
    }

    @Test
    @Tag("deep")
    void aPromotedStandbyKeepsEveryGuaranteeUpToItsLag() throws Exception {
        check(3, List.of(Round.KILL_ACTIVE, Round.LOSE_SITE));
    }

    @Test
    @Tag("deep")
    void plannedSwitchesKeepEveryGuarantee() throws Exception {
        check(3, List.of(Round.SWITCH_SITE));
    }

    private void check(int size, List<Round> rounds) throws Exception {
        check(size, rounds, "");
    }

    private void check(int size, List<Round> rounds, String moreConfig) throws Exception {
        int brokerNodes = rounds.stream().anyMatch(Round::needsBrokerNodes) ? 2 : 0;
        int standbys = rounds.getLast().needsStandby() ? 1 : 0;
        var disks = new FaultyDisks(directory, size + brokerNodes + standbys);
        try (var postgres = new PostgresServer();
                var network = new ClusterNetwork(directory, size + brokerNodes + standbys);
                var cluster =
                        ClusterProcesses.inNetwork(
                                directory,
                                network,
                                disks,
                                brokerNodes,
                                0,
                                standbys,
                                FaultRun.BROKER_CONFIG + moreConfig);
                var run = new FaultRun(cluster)) {
            network.forwardFromNodes(postgres.port());
            network.start();

            System.out.println("Rounds " + rounds + ", files in " + directory);
            cluster.start();
            run.start(postgres, directory);
            var cuts = new NetworkFaults(network, cluster, run, random);
            var combined = new CombinedFaults(network, disks, cluster, run, random);
            for (Round round : rounds) {
                play(round, cluster, run, cuts, combined, new SiteFaults(network, cluster, run));
            }
            run.stopAndCheck();
            if (standbys == 0) {
                run.compareReplicas();
            }
        }
    }

    /** If this test fails as well, the cause is in recovery or a client, not in replication. */
    @Test
    @Tag("deep")
    void singleNodeKeepsEveryGuaranteeThroughKills() throws Exception {
        System.out.println("Files in " + directory);
        try (var postgres = new PostgresServer();
                var cluster = new ClusterProcesses(directory, 1, FaultRun.BROKER_CONFIG);
                var run = new FaultRun(cluster)) {
            cluster.start();
            run.start(postgres, directory);
            for (int round = 0; round < 3; round++) {
                killAll(cluster, run);
            }
            run.stopAndCheck();
        }
    }

    private List<Round> rounds() {
        String chosen = System.getProperty("mortise.rounds");
        if (chosen == null) {
            return DEEP ? shuffledRounds(DEEP_ROUNDS) : DEFAULT_ROUNDS;
        }
        return chosen.matches("[0-9]+")
                ? shuffledRounds(Integer.parseInt(chosen))
                : Stream.of(chosen.split(",")).map(Round::valueOf).toList();
    }

    /** Returns rounds in a random order, in which all kinds are about equally frequent. */
    private List<Round> shuffledRounds(int count) {
        List<Round> kinds = new ArrayList<>(List.of(Round.values()));
        kinds.removeIf(it -> it.needsBrokerNodes() || it.needsStandby());
        Collections.shuffle(kinds, random);
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            rounds.add(kinds.get(i % kinds.size()));
        }
        Collections.shuffle(rounds, random);
        return rounds;
    }

    /**
     * A round does not wait for a node that the previous one killed or suspended to rejoin, so
     * faults can overlap.
     */
    private void play(
            Round round,
            ClusterProcesses cluster,
            FaultRun run,
            NetworkFaults cuts,
            CombinedFaults combined,
            SiteFaults sites)
            throws Exception {
        long startNanos = System.nanoTime();
        int active = cluster.awaitActive();
        int follower = follower(active, cluster);
        switch (round) {
            case KILL_ACTIVE -> kill(active, "active", cluster, run);
            case SUSPEND_ACTIVE -> suspend(active, "active", cluster, run);
            case KILL_FOLLOWER -> kill(follower, "passive", cluster, run);
            case SUSPEND_FOLLOWER -> suspend(follower, "passive", cluster, run);
            case KILL_ALL -> killAll(cluster, run);
            case ISOLATE_ACTIVE -> cuts.cutOff(active, "active", Direction.BOTH);
            case ISOLATE_FOLLOWER -> cuts.cutOff(follower, "passive", Direction.BOTH);
            case DROP_TO_ACTIVE -> cuts.cutOff(active, "active", Direction.INBOUND);
            case DROP_FROM_ACTIVE -> cuts.cutOff(active, "active", Direction.OUTBOUND);
            case DROP_TO_FOLLOWER -> cuts.cutOff(follower, "passive", Direction.INBOUND);
            case DROP_FROM_FOLLOWER -> cuts.cutOff(follower, "passive", Direction.OUTBOUND);
            case CUT_ONE_LINK -> cuts.separate(active, follower);
            case FLAP_ACTIVE -> cuts.flap(active);
            case RESET_DURING_FORCE -> combined.resetDuringForce();
            case POWER_LOSS -> combined.losePower(/* withAbsentNodes= */ false);
            case POWER_LOSS_WITH_ABSENT_NODES -> combined.losePower(/* withAbsentNodes= */ true);
            case SLOW_ACTIVE_DISK -> combined.delayActiveDisk(3_000);
            case HANG_ACTIVE_DISK -> combined.delayActiveDisk(Long.MAX_VALUE);
            case HANG_FOLLOWER_DISK -> combined.hangFollowerDisk();
            case EMPTY_ACTIVE_DISK -> emptyDisk(active, cluster, run);
            case EMPTY_FOLLOWER_DISK -> emptyDisk(follower, cluster, run);
            case LOSE_SITE -> sites.loseMembers();
            case SWITCH_SITE -> sites.switchSites(5);
            case KILL_BROKER_NODES,
                    SUSPEND_BROKER_NODES,
                    ISOLATE_BROKER_NODES,
                    RESET_BROKER_NODES -> {
                for (int id : cluster.brokerNodes()) {
                    playOnBrokerNode(round, id, cluster, run, cuts);
                }
            }
        }
        System.out.printf("%s took %.1f s%n", round, (System.nanoTime() - startNanos) / 1e9);
    }

    private static void playOnBrokerNode(
            Round round, int id, ClusterProcesses cluster, FaultRun run, NetworkFaults cuts)
            throws Exception {
        switch (round) {
            case KILL_BROKER_NODES -> kill(id, "broker", cluster, run);
            case SUSPEND_BROKER_NODES -> suspend(id, "broker", cluster, run);
            case ISOLATE_BROKER_NODES -> cuts.cutOff(id, "broker", Direction.BOTH);
            default -> cuts.reset(id);
        }
        cluster.await("broker node " + id, cluster.node(id)::ready);
    }

    private static void killAll(ClusterProcesses cluster, FaultRun run) throws Exception {
        run.beginBurst();
        cluster.killAll();
        Fault fault = run.recordFault("the kill of all nodes");
        cluster.start();
        run.awaitProgress(fault);
    }

    private static void emptyDisk(int id, ClusterProcesses cluster, FaultRun run) throws Exception {
        cluster.awaitInSync();
        run.beginBurst();
        cluster.loseDisk(id);
        Fault fault = run.recordFault("the loss of the disk of node " + id);
        cluster.restart(id);
        run.awaitProgress(fault);
        cluster.awaitVoters(id);
    }

    private int follower(int active, ClusterProcesses cluster) {
        return (active + 1 + random.nextInt(cluster.size() - 1)) % cluster.size();
    }

    /** All clients must continue while the node is down. */
    private static void kill(int id, String role, ClusterProcesses cluster, FaultRun run)
            throws Exception {
        run.beginBurst();
        cluster.kill(id);
        run.awaitProgress(run.recordFault("the kill of " + role + " node " + id));
        cluster.restart(id);
        run.awaitFurtherProgress();
    }

    /**
     * All publishers must continue while the node is suspended. Consumers need to continue only
     * after it resumes, because a long poll or the sink's database transaction can wait for it.
     */
    private static void suspend(int id, String role, ClusterProcesses cluster, FaultRun run)
            throws Exception {
        run.beginBurst();
        cluster.suspend(id);
        Fault fault = run.recordFault("the suspension of " + role + " node " + id);
        cluster.awaitActive();
        run.awaitPublishers(fault);
        cluster.resume(id);
        run.awaitProgress(fault);
        cluster.awaitActive();
        run.awaitFurtherProgress();
    }
}
