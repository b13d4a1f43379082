// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.spi.testing.Seeds;
import io.mortise.tests.cluster.History.Fault;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The fault checker of {@link ClusterFaultsTest} on a cluster with all roles, of which two at a
 * time are killed, suspended or cut off. All topics have {@code write.path=journal}.
 */
@Tag("system")
@Tag("deep")
@Tag("no-rerun")
class JournalFaultPairsTest {
    private static final int BROKER_NODES = 2;
    private static final int GROUPS = 2;
    private static final int NODES = 3 + BROKER_NODES + GROUPS * ClusterProcesses.GROUP_SIZE;
    private static final int SLOW_FORCE_MILLIS = 300;

    /** Leaves a small machine the time to restart nodes. Each fault still meets a burst. */
    private static final Duration STEP_INTERVAL = Duration.ofSeconds(1);

    private enum Victim {
        ACTIVE_NODE,
        BROKER_NODE,
        FIRST_LEADER,
        FIRST_FOLLOWER,
        SECOND_LEADER
    }

    enum Kind {
        KILL,
        SUSPENSION,
        CUT
    }

    private static final List<List<Victim>> PAIRS =
            List.of(
                    List.of(Victim.FIRST_LEADER, Victim.ACTIVE_NODE),
                    List.of(Victim.FIRST_LEADER, Victim.BROKER_NODE),
                    List.of(Victim.FIRST_LEADER, Victim.FIRST_FOLLOWER),
                    List.of(Victim.FIRST_LEADER, Victim.SECOND_LEADER),
                    List.of(Victim.ACTIVE_NODE, Victim.BROKER_NODE));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Random random = new Random(Seeds.choose(getClass()));
    private FaultyDisks disks;
    private ClusterNetwork network;
    private ClusterProcesses cluster;
    private FaultRun run;

    @ParameterizedTest
    @EnumSource
    void everyGuaranteeHoldsWhileTwoNodesFail(Kind kind) throws Throwable {
        check(
                () -> {
                    for (List<Victim> pair : PAIRS) {
                        play(kind, pair);
                    }
                });
    }

    @Test
    void everyGuaranteeHoldsAcrossPowerLosses() throws Throwable {
        check(
                () -> {
                    losePower();
                    losePower();
                });
    }

    private void check(Executable faults) throws Throwable {
        String config =
                """
                  storage-directory: {path: '%s'}
                remoteStorage: {store: directory, cycleSeconds: 10}
                topics: {defaults: {remote.storage.enable: true, write.path: journal}}
                """
                        .formatted(Files.createDirectory(directory.resolve("bucket")));
        disks = new FaultyDisks(directory, NODES);
        try (var postgres = new PostgresServer();
                var _ = network = new ClusterNetwork(directory, NODES);
                var _ =
                        cluster =
                                ClusterProcesses.inNetwork(
                                        directory,
                                        network,
                                        disks,
                                        BROKER_NODES,
                                        GROUPS,
                                        0,
                                        FaultRun.BROKER_CONFIG + config);
                var _ = run = new FaultRun(cluster)) {
            network.forwardFromNodes(postgres.port());
            network.start();
            for (int id = 0; id < NODES; id++) {
                // The optimizing compilers of so many JVMs would occupy a small machine.
                cluster.node(id).disableOptimizingCompiler();
            }
            cluster.start().awaitGroups(GROUPS);
            run.start(postgres, directory);
            run.pacePublishers(STEP_INTERVAL);
            faults.execute();
            run.stopAndCheck();
        }
    }

    /** Returns the status of the groups, once each of their leaders has taken packs. */
    private List<JsonNode> awaitUse() throws InterruptedException {
        cluster.awaitInSync();
        cluster.await(
                "packs in each group",
                () ->
                        cluster.awaitGroups(GROUPS).stream()
                                .allMatch(it -> it.path("writtenBytes").asLong() > 0));
        return cluster.awaitGroups(GROUPS);
    }

    private static List<Integer> nodesOf(JsonNode group) {
        return group.path("members").valueStream().map(it -> it.path("id").asInt()).toList();
    }

    private int find(Victim victim, List<JsonNode> groups) throws InterruptedException {
        int leader = groups.getFirst().path("leader").asInt();
        return switch (victim) {
            case ACTIVE_NODE -> cluster.awaitActive();
            case BROKER_NODE -> cluster.brokerNodes().get(random.nextInt(BROKER_NODES));
            case FIRST_LEADER -> leader;
            case FIRST_FOLLOWER ->
                    nodesOf(groups.getFirst()).stream()
                            .filter(id -> id != leader)
                            .findAny()
                            .orElseThrow();
            case SECOND_LEADER -> groups.getLast().path("leader").asInt();
        };
    }

    /** Publishers must continue during the fault, and consumers after it. */
    private void play(Kind kind, List<Victim> pair) throws Exception {
        List<JsonNode> groups = awaitUse();
        List<Integer> ids = List.of(find(pair.getFirst(), groups), find(pair.getLast(), groups));
        run.beginBurst();
        for (int id : ids) {
            switch (kind) {
                case KILL -> cluster.kill(id);
                case SUSPENSION -> cluster.suspend(id);
                case CUT ->
                        network.cut(
                                new NetworkFaults(network, cluster, run, random)
                                        .links(id, NetworkFaults.Direction.BOTH));
            }
        }
        Fault fault = run.recordFault(kind + " of " + pair + ", the nodes " + ids);
        run.awaitPublishers(fault);
        for (int id : ids) {
            switch (kind) {
                case KILL -> cluster.restart(id);
                case SUSPENSION -> cluster.resume(id);
                case CUT -> network.heal();
            }
        }
        run.awaitProgress(fault);
        cluster.start();
    }

    /** The journal nodes lose power while they force packs, and the broker nodes their caches. */
    private void losePower() throws Exception {
        List<Integer> ids = awaitUse().stream().flatMap(it -> nodesOf(it).stream()).toList();
        ids.forEach(id -> disks.delay(id, random.nextInt(50, SLOW_FORCE_MILLIS)));
        run.beginBurst();
        ids.forEach(disks::hang);
        TimeUnit.MILLISECONDS.sleep(SLOW_FORCE_MILLIS);
        for (int id : Stream.concat(ids.stream(), cluster.brokerNodes().stream()).toList()) {
            cluster.kill(id);
        }
        for (int id : ids) {
            disks.heal(id);
            System.out.printf(
                    "Node %d lost %d sectors%n",
                    id, disks.loseUnforcedBytes(id, cluster.node(id).data(), random));
        }
        Fault fault = run.recordFault("the power loss of the journal nodes");
        cluster.start();
        run.awaitProgress(fault);
    }
}
