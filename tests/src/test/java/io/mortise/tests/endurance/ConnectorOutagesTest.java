// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.OtherSystem;
import io.mortise.tests.endurance.FaultProxy.Fault;
import io.mortise.tests.plugin.MqttLoad;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * All connectors in one broker, one instance for each fault of its server, all faults at once. Over
 * ten minutes more piles up than the heap holds. {@code mortise.outage.seconds} says how long,
 * {@code mortise.routes} with which routes. The broker's log stays in the temporary folder after a
 * failure.
 */
@Tag("deep")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("no-rerun")
class ConnectorOutagesTest {
    private static final Duration OUTAGE =
            Duration.ofSeconds(Long.getLong("mortise.outage.seconds", 600));
    private static final Duration PATIENCE =
            Duration.ofSeconds(Long.getLong("mortise.patience.seconds", 300));
    private static final Duration ROUND = Duration.ofSeconds(10);
    private static final int RECORDS_PER_ROUND = 40;

    // From the middle of the outage to its end. Attempts under way come and go.
    private static final long MAX_MORE_BYTES = 48L << 20;
    private static final int MAX_MORE_THREADS = 40;
    private static final int MAX_MORE_SOCKETS = 40;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Resources resources = new Resources();
    private final List<Outage> outages = new ArrayList<>();

    @Test
    void connectorsTellOfAnOutageAndRecoverWithoutLoss() throws Exception {
        List<Route> routes =
                Route.chosen("").stream()
                        .filter(it -> it.server() != Server.NONE)
                        .filter(it -> it.server() != Server.FILES && !it.listens())
                        .toList();
        try (resources) {
            var broker = resources.add(new PackagedBroker(directory, routes));
            Map<Server, OtherSystem> systems = resources.startServers(routes, broker.data());
            for (String plugin : routes.stream().map(Route::plugin).distinct().toList()) {
                broker.install(plugin);
            }
            for (Route route : routes) {
                addOutages(broker, route, systems.get(route.server()));
            }
            carryFirstRecords();
            resources.add(new MqttLoad(broker.mqttPort(), 50));
            List<Executable> checks = new ArrayList<>();
            checks.add(endure(broker));
            Instant mended = Instant.now();
            for (Outage outage : outages) {
                System.out.println(outage);
                outage.pipeline().feed(1);
                checks.add(outage::assertTold);
                checks.add(() -> outage.pipeline().awaitDelivery(mended.plus(PATIENCE)));
            }
            Assertions.assertAll(checks);
            System.out.printf(
                    "All was read back after %d s: %s%n",
                    Duration.between(mended, Instant.now()).toSeconds(), broker.footprint());
        }
    }

    private void addOutages(PackagedBroker broker, Route route, OtherSystem shared)
            throws Exception {
        for (Fault fault : Fault.values()) {
            var proxy = resources.add(new FaultProxy(shared.port(), route.name().hashCode()));
            var pipeline = new Pipeline(broker, route, fault.name(), shared, proxy.port());
            // To a source, a server that sends slowly looks like one that has little to send.
            boolean unseen =
                    fault == Fault.TRICKLE && !route.isSink()
                            || fault == Fault.STALL && route.missesStall();
            outages.add(new Outage(pipeline, () -> proxy.begin(fault), !unseen));
        }
        if (!route.isSink()) {
            return;
        }
        for (OtherSystem.Mode mode : route.server().modes()) {
            OtherSystem system =
                    shared.hasModesByPlace()
                            ? shared
                            : resources.add(route.server().start(broker.data()));
            var pipeline = new Pipeline(broker, route, mode.name(), system, system.port());
            outages.add(new Outage(pipeline, () -> system.enter(mode, pipeline.name()), true));
        }
    }

    private void carryFirstRecords() throws Exception {
        Instant deadline = Instant.now().plus(PATIENCE);
        for (Outage outage : outages) {
            outage.pipeline().awaitRunning(deadline);
            outage.pipeline().feed(5);
        }
        for (Outage outage : outages) {
            outage.pipeline().awaitDelivery(deadline);
        }
    }

    /** Has all faults for their time, and returns the check of the broker's memory. */
    private Executable endure(PackagedBroker broker) throws Exception {
        System.out.printf("%d connectors before: %s%n", outages.size(), broker.footprint());
        try (var faults = new Resources()) {
            for (Outage outage : outages) {
                faults.add(outage.begin());
            }
            Instant begun = Instant.now();
            feedAndLook(begun, OUTAGE.dividedBy(2));
            Footprint middle = broker.footprint();
            feedAndLook(begun, OUTAGE);
            Footprint end = broker.footprint();
            System.out.printf("In the middle: %s; at the end: %s%n", middle, end);
            return () -> {
                assertThat(end.heapBytes() - middle.heapBytes())
                        .as("more heap")
                        .isLessThan(MAX_MORE_BYTES);
                assertThat(end.threads())
                        .hasSizeLessThan(middle.threads().size() + MAX_MORE_THREADS);
                assertThat(end.sockets() - middle.sockets())
                        .as("more sockets")
                        .isLessThan(MAX_MORE_SOCKETS);
            };
        }
    }

    private void feedAndLook(Instant begun, Duration until) throws Exception {
        while (Instant.now().isBefore(begun.plus(until))) {
            Instant next = Instant.now().plus(ROUND);
            for (Outage outage : outages) {
                outage.look(Duration.between(begun, Instant.now()));
                outage.pipeline().feed(RECORDS_PER_ROUND);
            }
            Thread.sleep(Duration.between(Instant.now(), next));
        }
    }
}
