// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Thousands of devices on two broker nodes. It prints their CPU and memory use. */
@Tag("deep")
@Timeout(1_200)
@Tag("no-rerun")
class BrokerNodeFleetTest {
    private static final int MESSAGES_PER_SECOND = 5;
    private static final int SECONDS = 20;

    private final List<Device> devices = new ArrayList<>();
    private final ClusterProcesses cluster;
    private int sent;

    BrokerNodeFleetTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        cluster = new ClusterProcesses(folder, 3);
        cluster.addBrokerNode();
        for (int id = cluster.addBrokerNode(); id >= 0; id--) {
            cluster.node(id).under("env", "MORTISE_JAVA_OPTS=-Xmx512m");
        }
    }

    @Test
    void brokerNodesTakeTheLoadAndKeepTheirDevicesThroughFailovers() throws Exception {
        try (cluster) {
            int active = cluster.start().awaitInSync();
            var sender =
                    new Device(cluster.node(3).mqttPort(), "sender", true).subscribe("wills/#", 1);
            growTo(10);
            measureCpu(sender, active);
            printHeaps(active);
            growTo(2_000);
            measureCpu(sender, active);
            printHeaps(active);
            growTo(5_000);
            printHeaps(active);

            cluster.stop(active);
            checkAllAreReached(sender, "a stop");
            cluster.start();
            cluster.kill(cluster.awaitInSync());
            checkAllAreReached(sender, "a kill");
            active = cluster.start().awaitInSync();
            cluster.suspend(active);
            checkAllAreReached(sender, "a suspension");
            cluster.resume(active);
            cluster.awaitInSync();
            sender.publish("wills/none", 1, "none").join();
            assertThat(sender.receiveUntil("none")).containsExactly("none");

            checkSuspendedNodeChangesNoSession(sender);
        }
    }

    private void growTo(int count) {
        while (devices.size() < count) {
            List<CompletableFuture<?>> subscribed = new ArrayList<>();
            for (int i = devices.size(), end = Math.min(count, i + 200); i < end; i++) {
                devices.add(new Device(cluster.node(3 + i % 2).mqttPort(), "device" + i, true));
                subscribed.add(devices.getLast().subscribing("commands/#", 1));
            }
            subscribed.forEach(CompletableFuture::join);
        }
    }

    /** The earlier rounds warm the compilers up. */
    private void measureCpu(Device sender, int active) throws InterruptedException {
        for (int round = 0; round < 3; round++) {
            long[] before = cluster.cpuMillis();
            for (int i = 0; i < MESSAGES_PER_SECOND * SECONDS; i++) {
                var _ = sender.publish("commands/all", 1, Integer.toString(++sent));
                TimeUnit.MILLISECONDS.sleep(1_000 / MESSAGES_PER_SECOND);
            }
            for (Device device : devices) {
                assertThat(device.receiveUntil(Integer.toString(sent)))
                        .hasSize(MESSAGES_PER_SECOND * SECONDS);
            }
            long[] after = cluster.cpuMillis();
            System.out.printf(
                    "%d subscribers, node %d active: %s ms of CPU a second%n",
                    devices.size(),
                    active,
                    IntStream.range(0, after.length)
                            .mapToObj(id -> (after[id] - before[id]) / SECONDS)
                            .toList());
        }
    }

    private void printHeaps(int active) throws Exception {
        for (int id : List.of(active, 3)) {
            String total = cluster.jcmd(id, "GC.class_histogram | tail -1").getFirst();
            System.out.printf(
                    "%d subscribers, live objects and bytes of node %d: %s%n",
                    devices.size(), id, total);
        }
    }

    private void checkAllAreReached(Device sender, String fault) throws InterruptedException {
        long startNanos = System.nanoTime();
        sender.publish("commands/all", 1, fault).join();
        System.out.printf(
                "Acknowledged %.1f s after %s%n", (System.nanoTime() - startNanos) / 1e9, fault);
        for (Device device : devices) {
            device.receiveUntil(fault);
        }
        assertThat(devices).allMatch(Device::isConnected);
    }

    private void checkSuspendedNodeChangesNoSession(Device sender) throws Exception {
        cluster.suspend(4);
        Device stale = devices.get(1);
        var _ = stale.subscribing("stale/#", 1);
        sender.receiveUntil("device1");
        new Device(cluster.node(3).mqttPort(), "device1", true).subscribe("fresh/#", 1).close();
        cluster.resume(4);
        cluster.await("the end of the stale connection", () -> !stale.isConnected());
        cluster.await("the node's new lease", cluster.node(4)::ready);
        sender.publish("stale/a", 1, "stale").join();
        sender.publish("fresh/a", 1, "fresh").join();
        try (var returned = new Device(cluster.node(4).mqttPort(), "device1", true)) {
            assertThat(returned.receiveUntil("fresh")).doesNotContain("stale");
        }
    }
}
