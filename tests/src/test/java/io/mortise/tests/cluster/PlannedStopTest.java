// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Stops the active node of a cluster while something does not finish. The tests check the order of
 * events, and never a duration.
 */
@Timeout(300)
@Tag("system")
class PlannedStopTest {
    private static final String RELEASE = "mortise.test.release";

    /** Kafka's request ApiVersions in version 0, without a client id. */
    private static final byte[] API_VERSIONS = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, -1, -1};

    private static final String STUBBORN =
            """
            package toy;

            import io.mortise.spi.protocol.*;
            import java.util.concurrent.CompletableFuture;

            public final class Stubborn implements ProtocolProvider, Protocol {
                @Override public Protocol start(ProtocolContext context) { return this; }
                @Override public boolean ready() { return true; }
                @Override public void drain(long timeoutNanos) {
                    ((CompletableFuture<?>) System.getProperties().get("%s")).join();
                }
                @Override public void close() { }
            }
            """
                    .formatted(RELEASE);

    @Test
    void aPluginThatIgnoresItsDrainTimeoutDoesNotDelayTheHandover(@TempDir Path folder)
            throws Exception {
        var release = new CompletableFuture<Void>();
        System.getProperties().put(RELEASE, release);
        try (var cluster = new EmbeddedCluster(folder, "").withStableLeader().start()) {
            EmbeddedBroker first = installStubborn(cluster);

            CompletableFuture<Void> stopped =
                    CompletableFuture.runAsync(first::close, Thread::startVirtualThread);
            try {
                Await.until(
                        "another active node",
                        () ->
                                EmbeddedCluster.NODES.stream()
                                        .map(cluster::node)
                                        .anyMatch(it -> !it.equals(first) && it.isActive()));
                assertThat(stopped).isNotDone();
            } finally {
                release.complete(null);
            }
            stopped.join();
        } finally {
            System.getProperties().remove(RELEASE);
        }
    }

    @Test
    void theHandoverWaitsLongerForManyConnections(@TempDir Path folder) throws Exception {
        var release = new CompletableFuture<Void>();
        System.getProperties().put(RELEASE, release);
        List<Socket> sockets = new ArrayList<>();
        try (var cluster = new EmbeddedCluster(folder, "").withStableLeader().start()) {
            EmbeddedBroker first = installStubborn(cluster);
            for (int i = 0; i < 5_000; i++) {
                var socket = new Socket(InetAddress.getLoopbackAddress(), first.port("kafka"));
                sockets.add(socket);
                socket.getOutputStream().write(API_VERSIONS);
                assertThat(socket.getInputStream().read()).isZero();
            }

            CompletableFuture<Void> stopped =
                    CompletableFuture.runAsync(first::close, Thread::startVirtualThread);
            try {
                // Without connections, the node would have resigned by now.
                TimeUnit.SECONDS.sleep(4);
                assertThat(EmbeddedCluster.NODES).noneMatch(it -> cluster.node(it).isActive());
            } finally {
                release.complete(null);
            }
            stopped.join();
            cluster.awaitActive();
        } finally {
            System.getProperties().remove(RELEASE);
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Returns the active node. */
    private static EmbeddedBroker installStubborn(EmbeddedCluster cluster) throws IOException {
        cluster.awaitInSync();
        EmbeddedBroker first = cluster.active();
        byte[] jar =
                TestBundle.of("stubborn")
                        .provider("toy.Stubborn")
                        .source("toy.Stubborn", STUBBORN)
                        .bytes();
        first.plugins().install(first.plugins().receive(new ByteArrayInputStream(jar)));
        cluster.awaitInSync();
        return first;
    }

    @Test
    void clientsAreServedWhileASinkDelaysTheStop(@TempDir Path folder) throws Exception {
        try (var cluster =
                        new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 4000").start();
                var receiver = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int active = cluster.awaitInSync();
            BrokerProcess node = cluster.node(active);
            var device = new Device(node.mqttPort(), "shop", true);
            device.publish("orders/0", 1, "first").join();
            Path hook = folder.resolve("hook.json");
            Files.writeString(
                    hook,
                    "{\"topics\": \"orders\", \"url\": \"http://127.0.0.1:%d/hook\"}"
                            .formatted(receiver.getLocalPort()));
            node.command(
                    "connector",
                    "create",
                    "hook",
                    "--plugin",
                    "connector-http",
                    "--config",
                    hook.toString());
            device.publish("orders/1", 1, "tea").join();

            try (Socket _ = receiver.accept()) {
                ProcessHandle.of(node.pid()).orElseThrow().destroy();
                // The sink is given 10 s, after which it abandons its request.
                for (int i = 0; i < 20; i++) {
                    device.publish("orders/2", 1, "during the stop").join();
                    TimeUnit.MILLISECONDS.sleep(100);
                }
                assertThat(cluster.stop(active)).isZero();
            }

            assertThat(node.log()).contains("Handed the leadership over to node");
            try (var returned =
                    new Device(cluster.node(cluster.awaitActive()).mqttPort(), "shop", true)) {
                assertThat(returned.sessionPresent()).isTrue();
            }
        }
    }
}
