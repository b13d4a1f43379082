// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.kernel.plugin.WarmUpLoader;
import io.mortise.spi.testing.Await;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The scratch broker of a passive member warms its code, and leaves nothing behind. */
@Timeout(400)
@Tag("system")
class WarmUpTest {
    private static final String SCRATCH = "warm-up.tmp";
    private static final String ENDED = "The warm-up has ended";
    private static final String ENDPOINTS = "mortise.test.endpoints";

    /** Its client reports the broker's open ports, and waits for a response that never comes. */
    private static final String SILENT =
            """
            package toy;

            import io.mortise.spi.protocol.*;
            import java.util.concurrent.CompletableFuture;

            public final class Silent implements ProtocolProvider, Protocol, WarmUpClient {
                private static volatile ProtocolContext last;
                @Override public Protocol start(ProtocolContext context) {
                    context.listen(new ListenerSpec("silent", 19999, Detector.ANY, 300), it -> { });
                    last = context;
                    return this;
                }
                @Override public boolean ready() { return true; }
                @Override public void drain(long timeoutNanos) { }
                @Override public void close() { }
                @Override @SuppressWarnings("unchecked")
                public int exchangeMessages(Dialer broker, int messages) throws java.io.IOException {
                    try (var connection = broker.connect("silent")) {
                        ((CompletableFuture<Object>) System.getProperties().get("%s"))
                                .complete(last.broker().self().endpoints());
                        return connection.read(java.nio.ByteBuffer.allocate(1));
                    }
                }
            }
            """
                    .formatted(ENDPOINTS);

    @Test
    void anElectedMemberLoadsFewClassesAndShowsNoTraceOfTheScratchBroker(@TempDir Path folder)
            throws Exception {
        try (var cluster = new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 4000")) {
            int active = cluster.start().awaitInSync();
            List<Integer> passive = List.of((active + 1) % 3, (active + 2) % 3);
            BrokerProcess killed = cluster.node(passive.getFirst());
            Path scratch = killed.data().resolve(SCRATCH);
            cluster.await("a warm-up", () -> Files.exists(scratch) || killed.log().contains(ENDED));
            cluster.kill(passive.getFirst());
            Files.writeString(Files.createDirectories(scratch).resolve("meta.properties"), "torn");
            cluster.restart(passive.getFirst());
            cluster.awaitInSync();
            cluster.node(active).command("cluster", "status", "--wait");
            Map<Integer, Long> loaded = new HashMap<>();
            for (int id : passive) {
                assertThat(cluster.node(id).log())
                        .contains(ENDED)
                        .doesNotContainPattern("protocol-mqtt.* is (active|stopped)");
                assertThat(cluster.node(id).data().resolve(SCRATCH)).doesNotExist();
                loaded.put(id, loadedClasses(cluster, id));
            }

            cluster.stop(active);

            int next = cluster.awaitActive();
            try (var device = new Device(cluster.node(next).mqttPort(), "first", true)) {
                device.publish("orders/1", 1, "tea").join();
            }
            long added = loadedClasses(cluster, next) - requireNonNull(loaded.get(next));
            assertThat(added).as("classes that the activation has loaded").isLessThan(1000);
            assertThat(cluster.node(next).command("topic", "list"))
                    .contains("orders")
                    .doesNotContain("mqtt-3-1", "rocketmq", "amqp-persistent");
        }
    }

    private static long loadedClasses(ClusterProcesses cluster, int id) throws Exception {
        return cluster.jcmd(id, "VM.class_hierarchy").size();
    }

    @Test
    void theScratchBrokerOpensNoSocketAndEndsAtAnElection(@TempDir Path folder) throws Exception {
        var endpoints = new CompletableFuture<List<?>>();
        System.getProperties().put(ENDPOINTS, endpoints);
        var warming = new AtomicInteger(-1);
        try (var cluster =
                new EmbeddedCluster(
                                folder,
                                "",
                                (id, node) -> {
                                    if (id == warming.get()) {
                                        node.warmUp();
                                    }
                                })
                        .withStableLeader()
                        .start()) {
            cluster.awaitInSync();
            byte[] jar =
                    TestBundle.of("silent")
                            .provider("toy.Silent")
                            .source("toy.Silent", SILENT)
                            .bytes();
            PluginHost plugins = cluster.active().plugins();
            plugins.install(plugins.receive(new ByteArrayInputStream(jar)));
            int id = cluster.passive();
            Await.until(
                    "the plugin",
                    () ->
                            cluster.node(id).plugins().list().stream()
                                    .anyMatch(it -> it.id().equals("silent")));
            warming.set(id);
            cluster.stop(id);
            cluster.start(id);

            assertThat(endpoints.get(3, TimeUnit.MINUTES)).isEmpty();
            Path scratch = cluster.data(id).resolve(SCRATCH);
            assertThat(scratch).isDirectoryNotContaining("glob:**.sock");
            assertThat(scratchThreads()).anyMatch(it -> it.getName().startsWith("mortise-writer-"));
            assertThat(cluster.command(id, "cluster status")).contains("loading");

            cluster.elect(id, () -> cluster.awaitActive(it -> it == id));

            Await.until("the end of the scratch broker", () -> Files.notExists(scratch));
            Await.until("the end of its threads", () -> scratchThreads().isEmpty());
            try (var device = new Device(cluster.mqttPort(id), "first", true)) {
                device.publish("orders/1", 1, "tea").join();
            }
            assertThat(cluster.read("orders")).containsExactly("0=tea");
        } finally {
            System.getProperties().remove(ENDPOINTS);
        }
    }

    private static List<Thread> scratchThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(it -> it.getContextClassLoader() instanceof WarmUpLoader)
                .toList();
    }
}
