// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.tests.cluster.History.Fault;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Stock clients of all four protocols and a connector run while nodes are killed and suspended.
 * {@link HistoryChecker} has the rules that their histories must follow. The system property {@code
 * mortise.seed} repeats the order of a deep run's faults.
 */
class ClusterFaultsTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final int DEEP_ROUNDS = 12;

    /** These clients log each failed attempt to connect. */
    private static final List<Logger> CLIENT_LOGGERS =
            List.of(Logger.getLogger("org.apache.kafka"), Logger.getLogger("com.rabbitmq"));

    private enum Round {
        KILL_ACTIVE,
        SUSPEND_ACTIVE,
        KILL_ALL,
        KILL_FOLLOWER,
        SUSPEND_FOLLOWER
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
        if (DEEP) {
            run(3, shuffledRounds(), 3);
        } else {
            // The second round has a majority only if the deposed node has rejoined.
            run(3, List.of(Round.SUSPEND_ACTIVE, Round.KILL_ACTIVE, Round.KILL_ALL), 2);
        }
    }

    /** If this test fails as well, the cause is in recovery or a client, not in replication. */
    @Test
    @Tag("deep")
    void singleNodeKeepsEveryGuaranteeThroughKills() throws Exception {
        run(1, Collections.nCopies(3, Round.KILL_ALL), 1);
    }

    /** Returns each kind of round at least twice. */
    private List<Round> shuffledRounds() {
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < DEEP_ROUNDS; i++) {
            rounds.add(Round.values()[i % Round.values().length]);
        }
        Collections.shuffle(rounds, random);
        return rounds;
    }

    private void run(int nodes, List<Round> rounds, int replicasToCompare) throws Exception {
        System.out.println("Seed " + seed + ", rounds " + rounds + ", files in " + directory);
        try (var postgres = new PostgresServer();
                var cluster = new ClusterProcesses(directory, nodes, FaultRun.BROKER_CONFIG);
                var run = new FaultRun(cluster)) {
            cluster.start();
            run.start(postgres, directory);
            for (Round round : rounds) {
                play(round, cluster, run);
            }
            run.stopAndCheck();
            run.compareReplicas(replicasToCompare);
        }
    }

    /** A round does not wait for the node of the previous one to rejoin, so faults can overlap. */
    private void play(Round round, ClusterProcesses cluster, FaultRun run) throws Exception {
        int active = cluster.awaitActive();
        run.beginBurst();
        switch (round) {
            case KILL_ACTIVE -> kill(active, "active", cluster, run);
            case SUSPEND_ACTIVE -> suspend(active, "active", cluster, run);
            case KILL_FOLLOWER -> kill(follower(active, cluster), "passive", cluster, run);
            case SUSPEND_FOLLOWER -> suspend(follower(active, cluster), "passive", cluster, run);
            case KILL_ALL -> {
                cluster.killAll();
                Fault fault = run.recordFault("the kill of all nodes");
                cluster.start();
                run.awaitProgress(fault);
            }
        }
    }

    private int follower(int active, ClusterProcesses cluster) {
        return (active + 1 + random.nextInt(cluster.size() - 1)) % cluster.size();
    }

    /** All clients must continue while the node is down. */
    private static void kill(int id, String role, ClusterProcesses cluster, FaultRun run)
            throws Exception {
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
