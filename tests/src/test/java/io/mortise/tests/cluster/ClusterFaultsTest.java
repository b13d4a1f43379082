// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.tests.cluster.History.Fault;
import io.mortise.tests.cluster.NetworkFaults.Direction;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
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
 * off. {@link HistoryChecker} has the rules that their histories must follow. The test needs root
 * for its {@link ClusterNetwork}.
 *
 * <p>The system property {@code mortise.rounds} is a number of shuffled rounds, or a
 * comma-separated list of their names. {@code mortise.seed} repeats the random choices of a run.
 */
class ClusterFaultsTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final int DEEP_ROUNDS = 40;

    /** The second round has a majority only if the deposed node has rejoined. */
    private static final List<Round> DEFAULT_ROUNDS =
            List.of(
                    Round.SUSPEND_ACTIVE,
                    Round.KILL_ACTIVE,
                    Round.KILL_ALL,
                    Round.ISOLATE_ACTIVE,
                    Round.CUT_ONE_LINK,
                    Round.DROP_TO_ACTIVE);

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
        FLAP_ACTIVE
    }

    /** The logs and the data of a failed run are kept. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final long seed = Long.getLong("mortise.seed", new Random().nextLong());
    private final Random random = new Random(seed);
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
        try (var postgres = new PostgresServer();
                var network = new ClusterNetwork(directory, 3);
                var cluster =
                        ClusterProcesses.inNetwork(directory, network, FaultRun.BROKER_CONFIG);
                var run = new FaultRun(cluster)) {
            network.forwardFromNodes(postgres.port());
            network.start();
            List<Round> rounds = rounds();
            System.out.println("Seed " + seed + ", rounds " + rounds + ", files in " + directory);
            cluster.start();
            run.start(postgres, directory);
            var cuts = new NetworkFaults(network, cluster, run, random);
            for (Round round : rounds) {
                play(round, cluster, run, cuts);
            }
            run.stopAndCheck();
            run.compareReplicas(DEEP ? 3 : 2);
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
        List<Round> kinds = Arrays.asList(Round.values());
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
    private void play(Round round, ClusterProcesses cluster, FaultRun run, NetworkFaults cuts)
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
        }
        System.out.printf("%s took %.1f s%n", round, (System.nanoTime() - startNanos) / 1e9);
    }

    private static void killAll(ClusterProcesses cluster, FaultRun run) throws Exception {
        run.beginBurst();
        cluster.killAll();
        Fault fault = run.recordFault("the kill of all nodes");
        cluster.start();
        run.awaitProgress(fault);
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
