// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.tests.cluster.ClusterNetwork.Link;
import io.mortise.tests.cluster.History.Fault;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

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
        String description =
                "the cut of the links %s %s node %d".formatted(direction.preposition, role, id);
        cut(id, links(id, direction), description);
    }

    /**
     * Drops the packets between two nodes. The third node still reaches both, so any of the three
     * may be active afterwards.
     */
    void separate(int active, int follower) throws IOException, InterruptedException {
        cut(
                follower,
                List.of(new Link(active, follower), new Link(follower, active)),
                "the cut between active node " + active + " and passive node " + follower);
    }

    /**
     * Cuts links so that the connections through one node cannot continue. That node must close
     * them, and all workloads must make progress before the cut is healed.
     */
    private void cut(int id, List<Link> links, String description)
            throws IOException, InterruptedException {
        CompletableFuture<Long> disconnectedNanos = connectIdleClient(id);
        run.beginBurst();
        network.cut(links);
        Fault fault = run.recordFault(description);
        Thread.sleep(MIN_CUT);
        cluster.await("node " + id + " to disconnect an idle client", disconnectedNanos::isDone);
        System.out.printf(
                "Node %d disconnected an idle client after %.1f s%n",
                id, (disconnectedNanos.join() - fault.nanos()) / 1e9);
        run.awaitProgress(fault);
        network.heal();
        awaitRecovery(fault);
    }

    /**
     * Connects a client without heartbeats, which waits until the node disconnects it. The
     * workloads cannot check that, because they have their own timeouts and may all be using other
     * nodes.
     *
     * @return completes with the time at which the client is disconnected
     */
    private CompletableFuture<Long> connectIdleClient(int id) throws InterruptedException {
        var disconnectedNanos = new CompletableFuture<Long>();
        var connected = new AtomicBoolean();
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost(ClusterProcesses.HOST)
                        .serverPort(cluster.node(id).mqttPort())
                        .addConnectedListener(_ -> connected.set(true))
                        .addDisconnectedListener(
                                _ -> {
                                    if (connected.get()) {
                                        disconnectedNanos.complete(System.nanoTime());
                                    }
                                })
                        .buildBlocking();
        cluster.await(
                "node " + id + " to accept a client",
                () -> {
                    try {
                        client.connectWith().noKeepAlive().send();
                        return true;
                    } catch (RuntimeException stillStarting) {
                        return false;
                    }
                });
        return disconnectedNanos;
    }

    /**
     * Cuts a node off and reconnects it several times. Clients need to continue only afterwards.
     */
    void flap(int active) throws IOException, InterruptedException {
        List<Link> links = links(active, Direction.BOTH);
        run.beginBurst();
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

    /** Resets a node's connections to the others several times, with messages in flight. */
    void reset(int id) throws IOException, InterruptedException {
        for (int i = 0; i < FLAPS; i++) {
            run.beginBurst();
            network.reset(id);
        }
        run.awaitProgress(run.recordFault("the resets of the connections of node " + id));
    }

    private void pause() throws InterruptedException {
        Thread.sleep(Duration.ofMillis(random.nextInt(MIN_FLAP_MILLIS, MAX_FLAP_MILLIS)));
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

    List<Link> links(int id, Direction direction) {
        List<Link> links = new ArrayList<>();
        for (int other = 0; other < network.size(); other++) {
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
