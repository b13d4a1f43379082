// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import io.mortise.tests.cluster.ClusterNetwork.Link;
import io.mortise.tests.cluster.History.Fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The rounds of {@link ClusterFaultsTest} that combine bad disks with absent nodes, connection
 * resets and power loss.
 */
final class CombinedFaults {
    private static final int SLOW_FORCE_MILLIS = 300;
    private static final int RECONNECT_MILLIS = 2_500;

    private final ClusterNetwork network;
    private final FaultyDisks disks;
    private final ClusterProcesses cluster;
    private final FaultRun run;
    private final Random random;

    CombinedFaults(
            ClusterNetwork network,
            FaultyDisks disks,
            ClusterProcesses cluster,
            FaultRun run,
            Random random) {
        this.network = network;
        this.disks = disks;
        this.cluster = cluster;
        this.run = run;
        this.random = random;
    }

    /**
     * The leader resends entries to a follower that is still forcing some of them, and whose
     * confirmation every commit needs. That follower and the absent nodes then form the majority.
     */
    void resetDuringForce() throws Exception {
        List<Integer> absent = killMinority();
        int active = cluster.awaitActive();
        int follower = runningExcept(active).getFirst();
        List<Link> toFollower = List.of(new Link(active, follower));
        run.beginBurst();
        disks.hang(follower);
        pause(4 * SLOW_FORCE_MILLIS);

        network.cut(toFollower); // The entry that the next confirmation releases is lost.
        disks.releaseOnce(follower);
        pause(SLOW_FORCE_MILLIS);
        network.reset(active);
        network.heal();
        network.reset(active); // An attempt to reconnect during the cut would wait for a second.

        pause(RECONNECT_MILLIS);

        network.cut(toFollower); // Confirmations arrive, but no later request can fill a gap.
        disks.heal(follower);
        pause(RECONNECT_MILLIS / 2);
        List<Integer> killed = runningExcept(follower);
        for (int id : killed) {
            cluster.kill(id);
        }
        network.reset(follower);
        network.heal();
        Fault fault = run.recordFault("a reset while node " + follower + " forced its log");
        for (int id : absent) {
            cluster.restart(id);
        }
        run.awaitProgress(fault);
        cluster.start();
    }

    /** All running nodes lose power while they force entries. */
    void losePower(boolean withAbsentNodes) throws Exception {
        if (withAbsentNodes) {
            killMinority();
        }
        List<Integer> running = runningExcept(-1);
        running.forEach(id -> disks.delay(id, random.nextInt(50, SLOW_FORCE_MILLIS)));
        network.reset(running.getFirst());
        run.beginBurst();
        running.forEach(disks::hang);
        pause(SLOW_FORCE_MILLIS);
        cluster.killAll();
        for (int id : running) {
            disks.heal(id);
            System.out.printf(
                    "Node %d lost %d sectors%n",
                    id, disks.loseUnforcedBytes(id, cluster.node(id).data(), random));
        }
        Fault fault = run.recordFault("the power loss of the nodes " + running);
        cluster.start();
        run.awaitProgress(fault);
    }

    /** Another node must take over while every force of the active node takes this long. */
    void delayActiveDisk(long millis) throws Exception {
        int active = cluster.awaitInSync();
        run.beginBurst();
        disks.delay(active, millis);
        cluster.await("another active node", () -> cluster.awaitActive() != active);
        continueAndHeal(active);
    }

    void hangFollowerDisk() throws Exception {
        int follower = runningExcept(cluster.awaitInSync()).getFirst();
        run.beginBurst();
        disks.hang(follower);
        for (int resets = 0; resets < 3; resets++) {
            pause(random.nextInt(RECONNECT_MILLIS));
            network.reset(follower);
        }
        continueAndHeal(follower);
    }

    private void continueAndHeal(int id) throws InterruptedException {
        Fault fault = run.recordFault("the bad disk of node " + id);
        run.awaitPublishers(fault);
        disks.heal(id);
        run.awaitProgress(fault);
        cluster.awaitInSync();
    }

    /** Kills as many passive nodes as the cluster tolerates, and returns their ids. */
    private List<Integer> killMinority() throws InterruptedException {
        List<Integer> absent = runningExcept(cluster.awaitInSync()).subList(0, cluster.size() / 2);
        for (int id : absent) {
            cluster.kill(id);
        }
        run.awaitProgress(run.recordFault("the kill of the passive nodes " + absent));
        return absent;
    }

    /** Returns the running nodes but one, in a random order. */
    private List<Integer> runningExcept(int excluded) {
        List<Integer> ids =
                IntStream.range(0, cluster.size())
                        .filter(id -> id != excluded && cluster.node(id).isAlive())
                        .boxed()
                        .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(ids, random);
        return ids;
    }

    private static void pause(int millis) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(millis);
    }
}
