// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.tests.cluster.ClusterNetwork.Link;
import io.mortise.tests.cluster.History.Fault;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The rounds of {@link ClusterFaultsTest} that drop packets between nodes. Clients reach all nodes
 * throughout. Each round ends with a healed network and all nodes in sync.
 */
final class NetworkFaults {
    /** Exceeds two election timeouts, so that every node has reacted to the cut. */
    private static final Duration MIN_CUT = Duration.ofSeconds(5);

    private static final int FLAPS = 5;

    // A flap may be shorter or longer than the election timeout of 1 to 2 s.
    private static final int MIN_FLAP_MILLIS = 300;
    private static final int MAX_FLAP_MILLIS = 3_000;

    /** Selects the packets of a node that are dropped. */
    enum Direction {
        INBOUND("to"),
        OUTBOUND("from"),
        BOTH("to and from");

        private final String preposition;

        Direction(String preposition) {
            this.preposition = preposition;
        }
    }

    private final ClusterNetwork network;
    private final ClusterProcesses cluster;
    private final FaultRun run;
    private final Random random;

    NetworkFaults(ClusterNetwork network, ClusterProcesses cluster, FaultRun run, Random random) {
        this.network = network;
        this.cluster = cluster;
        this.run = run;
        this.random = random;
    }

    /** Drops the packets between a node and all others. */
    void cutOff(int id, String role, Direction direction) throws IOException, InterruptedException {
        network.cut(links(id, direction));
        Fault fault =
                run.recordFault(
                        "the cut of the links %s %s node %d"
                                .formatted(direction.preposition, role, id));
        Thread.sleep(MIN_CUT);
        cluster.awaitUnreachable(id);
        awaitProgressAndHeal(fault);
    }

    /** Drops the packets between two nodes. The other nodes still reach both. */
    void separate(int active, int follower) throws IOException, InterruptedException {
        network.cut(List.of(new Link(active, follower), new Link(follower, active)));
        Fault fault =
                run.recordFault(
                        "the cut between active node " + active + " and passive node " + follower);
        Thread.sleep(MIN_CUT);
        awaitProgressAndHeal(fault);
    }

    /**
     * Cuts a node off and reconnects it several times. Clients need to continue only afterwards.
     */
    void flap(int active) throws IOException, InterruptedException {
        List<Link> links = links(active, Direction.BOTH);
        network.cut(links);
        Fault fault = run.recordFault("the first flap of the links of active node " + active);
        for (int flap = 1; flap < FLAPS; flap++) {
            pause();
            network.heal();
            pause();
            network.cut(links);
        }
        pause();
        network.heal();
        run.awaitProgress(fault);
        awaitRecovery(fault);
    }

    private void pause() throws InterruptedException {
        Thread.sleep(Duration.ofMillis(random.nextInt(MIN_FLAP_MILLIS, MAX_FLAP_MILLIS)));
    }

    /** A majority is still connected, so all clients must continue during the cut. */
    private void awaitProgressAndHeal(Fault fault) throws IOException, InterruptedException {
        run.awaitProgress(fault);
        network.heal();
        awaitRecovery(fault);
    }

    private void awaitRecovery(Fault fault) throws InterruptedException {
        long healedNanos = System.nanoTime();
        int active = cluster.awaitInSync();
        System.out.printf(
                "Healed after %.1f s; all nodes were in sync with node %d %.1f s later%n",
                (healedNanos - fault.nanos()) / 1e9,
                active,
                (System.nanoTime() - healedNanos) / 1e9);
        run.awaitFurtherProgress();
    }

    private List<Link> links(int id, Direction direction) {
        List<Link> links = new ArrayList<>();
        for (int other = 0; other < cluster.size(); other++) {
            if (other != id && direction != Direction.OUTBOUND) {
                links.add(new Link(other, id));
            }
            if (other != id && direction != Direction.INBOUND) {
                links.add(new Link(id, other));
            }
        }
        return links;
    }
}
