// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.runtime.Heap;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Passive members follow the state logs, so that an election replays only their last records. */
@Timeout(300)
@Tag("system")
class WarmStandbyTest {
    private static final int RETAINED = 2_000;
    private static final String REPLAYED = "mortise_session_replayed_records_total";

    @ParameterizedTest
    @ValueSource(strings = {"", "state: {index: rocksdb}\n"})
    void anElectedNodeHasTheStateAlready(String config, @TempDir Path folder) throws Exception {
        try (var cluster = new ClusterProcesses(folder, 3, config, "electionTimeoutMillis: 2000")) {
            int active = cluster.start().awaitInSync();
            int port = cluster.node(active).mqttPort();
            new Device(port, "sleeper", true).subscribe("alarms/#", 1).close();
            try (var device = new Device(port, "publisher", false)) {
                IntStream.range(0, RETAINED)
                        .mapToObj(it -> device.retain("doors/" + it, 1, "open " + it))
                        .toList()
                        .forEach(CompletableFuture::join);
                device.publish("alarms/1", 1, "fire").join();
            }
            int restarted = (active + 1) % 3;
            cluster.stop(restarted);
            cluster.restart(restarted);
            cluster.awaitInSync();
            cluster.await("two warm nodes", () -> standbys(cluster.node(active)) == 2);
            Map<Integer, Double> replayed = new HashMap<>();
            for (int id : List.of(restarted, (active + 2) % 3)) {
                var api = new AdminClient(cluster.node(id));
                cluster.await("the replay of node " + id, () -> api.metric(REPLAYED) >= RETAINED);
                replayed.put(id, api.metric(REPLAYED));
                assertThatThrownBy(() -> api.metric("mortise_session_retained_messages"))
                        .as("a sum over the nodes counts each message once")
                        .isInstanceOf(NoSuchElementException.class);
            }

            cluster.kill(active);

            int next = cluster.awaitActive();
            var api = new AdminClient(cluster.node(next));
            assertThat(api.metric(REPLAYED) - requireNonNull(replayed.get(next))).isLessThan(100);
            assertThat(api.metric("mortise_session_retained_messages")).isEqualTo(RETAINED);
            try (var sleeper = new Device(cluster.node(next).mqttPort(), "sleeper", true)) {
                assertThat(sleeper.sessionPresent()).isTrue();
                assertThat(sleeper.receiveUntil("fire")).containsExactly("fire");
                assertThat(sleeper.subscribe("doors/7", 1).receiveUntil("open 7")).hasSize(1);
            }
        }
    }

    @Test
    void membersWithFullHeapsStopFollowingAndSurviveAFailover(@TempDir Path folder)
            throws Exception {
        var heap = new FillingHeap();
        try (var cluster = new EmbeddedCluster(folder, "", (_, node) -> node.heap(heap)).start()) {
            cluster.awaitInSync();
            try (var device = new Device(cluster.active().port("mqtt"), "publisher", false)) {
                device.retain("doors/1", 1, "open").join();
                heap.liveBytes = heap.capacityBytes();
                Await.until(
                        "two cold members",
                        () -> {
                            device.retain("doors/1", 1, "closed").join();
                            return cluster.command(cluster.passive(), "cluster status")
                                            .lines()
                                            .filter(it -> it.strip().endsWith(" cold"))
                                            .count()
                                    == 2;
                        });
            }

            cluster.stop(cluster.awaitActive());

            try (var reader = new Device(cluster.active().port("mqtt"), "reader", false)) {
                heap.liveBytes = 0; // A full heap admits no subscription.
                Await.until(
                        "a subscription",
                        () -> reader.subscribing("doors/1", 1).handle((_, e) -> e == null).join());
                assertThat(reader.receiveUntil("closed")).containsExactly("closed");
            }
        }
    }

    private static final class FillingHeap implements Heap {
        volatile long liveBytes;

        @Override
        public long capacityBytes() {
            return 1L << 30;
        }

        @Override
        public long occupiedBytes() {
            return liveBytes;
        }

        @Override
        public long liveBytes() {
            return liveBytes;
        }

        @Override
        public void collect() {}
    }

    private static long standbys(BrokerProcess node) {
        return new AdminClient(node)
                .call("GET", "/cluster")
                .path("replication")
                .path("members")
                .valueStream()
                .filter(it -> it.path("standby").asText().equals("warm"))
                .count();
    }
}
