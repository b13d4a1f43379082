// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.OtherSystem;
import io.mortise.tests.endurance.FaultProxy.Fault;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Carries numbered records on the routes of one server, while the broker is killed and the server
 * is away. A {@link ProcessSystem} is killed too; other servers are cut off by a proxy.
 */
final class CrashRun {
    private static final String VALUE = "\\{\"id\": (\\d+), \"text\": \"#\\1#x{1000}\"}";
    private static final int BURST = 100;
    private static final Duration OUTAGE = Duration.ofSeconds(5);
    private static final Duration PATIENCE =
            Duration.ofSeconds(Long.getLong("mortise.patience.seconds", 300));

    private CrashRun() {}

    static void assertNothingIsLost(Server server, Path directory) throws Exception {
        List<Route> routes = new ArrayList<>(Route.all());
        routes.addAll(Route.crashOnly());
        routes.removeIf(it -> it.server() != server || it.archive() != null || it.listens());
        routes.removeIf(it -> it.isProcessor() || it.uses() != null);
        assertThat(routes).isNotEmpty();
        try (var resources = new Resources()) {
            var broker = resources.add(new PackagedBroker(directory, routes));
            OtherSystem system = resources.add(server.start(broker.data()));
            for (String plugin : routes.stream().map(Route::plugin).distinct().toList()) {
                broker.install(plugin);
            }
            for (Route route : routes) {
                if (system instanceof ProcessSystem process) {
                    var pipeline = new Pipeline(broker, route, "crash", system, system.port());
                    carry(broker, pipeline, process::crash);
                    if (!route.isSink()) {
                        assertUnstoredMessageStays(broker, pipeline);
                    }
                    if (!route.isSink() && route.entry() != null) {
                        assertThat(broker.consume(pipeline.name()))
                                .allMatch(it -> it.matches(VALUE));
                    }
                    if (!route.isSink() && system instanceof JmsSystem jms) {
                        jms.writeObject(pipeline.name());
                        pipeline.awaitState("FAILED", deadline());
                        assertThat(pipeline.status().toString()).contains("not trusted");
                    }
                    pipeline.delete();
                    awaitDisconnection(broker, system);
                } else {
                    var proxy = resources.add(new FaultProxy(system.port(), 0));
                    var pipeline = new Pipeline(broker, route, "crash", system, proxy.port());
                    carry(broker, pipeline, () -> proxy.begin(Fault.DOWN));
                    pipeline.delete();
                }
            }
        }
    }

    private interface Failure {
        AutoCloseable begin() throws Exception;
    }

    private static void carry(PackagedBroker broker, Pipeline pipeline, Failure outage)
            throws Exception {
        pipeline.awaitRunning(deadline());
        pipeline.feed(5);
        pipeline.awaitDelivery(deadline());

        pipeline.feedUntilMoving(BURST, deadline());
        broker.crash();
        pipeline.awaitDelivery(deadline());

        pipeline.feedUntilMoving(BURST, deadline());
        try (var _ = outage.begin()) {
            if (pipeline.route().isSink()) {
                pipeline.feed(5);
            }
            Thread.sleep(OUTAGE);
            if (pipeline.route().entry() != null) { // ConnectorOutagesTest checks the others
                pipeline.awaitState("RETRYING", deadline());
            }
        }
        pipeline.feed(5);
        pipeline.awaitDelivery(deadline());
    }

    /** A message that the topic refuses must not be acknowledged, so it arrives later. */
    private static void assertUnstoredMessageStays(PackagedBroker broker, Pipeline pipeline)
            throws Exception {
        broker.command("topic", "config", pipeline.name(), "--set", "max.message.bytes=500");
        pipeline.feed(1);
        pipeline.awaitState("FAILED", deadline());
        broker.command("topic", "config", pipeline.name(), "--reset", "max.message.bytes");
        broker.command("connector", "restart", pipeline.name());
        pipeline.awaitState("RUNNING", deadline());
        pipeline.awaitDelivery(deadline());
    }

    private static void awaitDisconnection(PackagedBroker broker, OtherSystem system)
            throws Exception {
        Instant deadline = Instant.now().plusSeconds(20);
        while (isConnected(broker, system)) {
            assertThat(Instant.now()).as("a deleted connector stays connected").isBefore(deadline);
            Thread.sleep(100);
        }
    }

    private static boolean isConnected(PackagedBroker broker, OtherSystem system) throws Exception {
        Process ss = new ProcessBuilder("ss", "-Htnp", "dport = :" + system.port()).start();
        String sockets = new String(ss.getInputStream().readAllBytes(), UTF_8);
        assertThat(ss.waitFor()).isZero();
        return sockets.contains("pid=" + broker.pid() + ",");
    }

    static Instant deadline() {
        return Instant.now().plus(PATIENCE);
    }
}
