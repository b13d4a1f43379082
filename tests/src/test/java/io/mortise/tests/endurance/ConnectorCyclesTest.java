// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.OtherSystem;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.plugin.MqttLoad;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Each shipped connector bundle is installed, carries records, is upgraded while it does, and is
 * removed, beside MQTT clients that must not notice. {@code mortise.cycles} says how often, {@code
 * mortise.routes} with which routes. The broker's log stays in the temporary folder after a
 * failure.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("system")
@Tag("no-rerun")
class ConnectorCyclesTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final int CYCLES = Integer.getInteger("mortise.cycles", DEEP ? 20 : 1);
    private static final String CHEAP = "^(formats|redis)_";
    private static final int RECORDS = 20;
    private static final long MAX_MORE_BYTES = 8L << 20;
    private static final int MAX_MORE_SOCKETS = 5;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    static Stream<Named<List<Route>>> plugins() throws IOException {
        return Route.chosen(DEEP ? "" : CHEAP).stream()
                .collect(
                        Collectors.groupingBy(
                                it -> it.plugins().getFirst(),
                                LinkedHashMap::new,
                                Collectors.toList()))
                .entrySet()
                .stream()
                .map(it -> Named.of(it.getKey(), it.getValue()));
    }

    /** Engines, protocols and the schema registry are in the same folder, but run no connector. */
    @Test
    void everyOfferedBundleHasARoute() throws IOException {
        String version = System.getProperty("mortise.version");
        List<String> covered =
                Route.all().stream()
                        .map(it -> "mortise-" + it.plugins().getFirst() + "-" + version + ".jar")
                        .toList();
        assertThat(Shipped.jars("connectors"))
                .map(it -> it.getFileName().toString())
                .filteredOn(it -> !it.matches("mortise-(storage|protocol|schema-registry)-.*"))
                .isNotEmpty()
                .isSubsetOf(covered);
    }

    @ParameterizedTest
    @MethodSource("plugins")
    void nothingStaysOfAConnectorThatRan(List<Route> routes) throws Exception {
        try (var resources = new Resources()) {
            var broker = resources.add(new PackagedBroker(directory, routes));
            Map<Server, OtherSystem> systems = resources.startServers(routes, broker.data());
            var load = resources.add(new MqttLoad(broker.mqttPort(), 50));
            Footprint before = broker.footprint();
            assertThat(before.loaders()).isPositive();
            List<Footprint> after = new ArrayList<>();
            for (int cycle = 1; cycle <= CYCLES; cycle++) {
                int sent = load.sent();
                cycle(broker, routes, systems, cycle);
                if (cycle == 1 || cycle == CYCLES) {
                    after.add(awaitNothingLeft(broker, before));
                }
                assertThat(load.sent()).isGreaterThan(sent);
            }

            Footprint first = after.getFirst();
            Footprint last = after.getLast();
            System.out.printf(
                    "%s after cycle 1: %s; after cycle %d: %s%n",
                    routes.getFirst().plugins(), first, CYCLES, last);
            // The JDK registers its own all at once, when somebody first asks for one.
            assertThat(after.stream().map(Footprint::beans).filter(it -> it > 0).distinct())
                    .as("counts of MBeans")
                    .hasSizeLessThan(2);
            assertThat(last.heapBytes() - first.heapBytes())
                    .as("more heap")
                    .isLessThan(MAX_MORE_BYTES);
            assertThat(last.sockets() - first.sockets())
                    .as("more sockets")
                    .isLessThanOrEqualTo(MAX_MORE_SOCKETS);
        }
    }

    private static void cycle(
            PackagedBroker broker, List<Route> routes, Map<Server, OtherSystem> systems, int cycle)
            throws Exception {
        List<String> plugins = routes.getFirst().plugins();
        for (String plugin : plugins) {
            broker.install(plugin);
        }
        List<Pipeline> pipelines = new ArrayList<>();
        for (Route route : routes) {
            OtherSystem system = systems.get(route.server());
            pipelines.add(
                    new Pipeline(broker, route, Integer.toString(cycle), system, system.port()));
        }
        for (Pipeline pipeline : pipelines) {
            pipeline.awaitRunning(Instant.now().plus(PATIENCE));
        }
        carry(pipelines);
        for (String plugin : plugins) {
            upgradeUnderLoad(broker, plugin, pipelines);
            carry(pipelines);
            awaitLoadersCollected(broker);
        }
        for (Pipeline pipeline : pipelines) {
            pipeline.delete();
        }
        for (String plugin : plugins.reversed()) {
            broker.request("DELETE", "/plugins/" + plugin, null);
        }
        awaitLoadersCollected(broker);
    }

    /** The doctor names what holds a loader, as any thread, driver or MBean of a plugin would. */
    private static void awaitLoadersCollected(PackagedBroker broker) throws Exception {
        JsonNode findings = broker.request("GET", "/doctor", null).required("findings");
        for (int look = 0; look < 5 && !findings.isEmpty(); look++) {
            TimeUnit.SECONDS.sleep(3);
            findings = broker.request("GET", "/doctor", null).required("findings");
        }
        assertThat(findings).isEmpty();
    }

    private static void carry(List<Pipeline> pipelines) throws Exception {
        for (Pipeline pipeline : pipelines) {
            pipeline.feed(RECORDS);
        }
        for (Pipeline pipeline : pipelines) {
            pipeline.awaitDelivery(Instant.now().plus(PATIENCE));
        }
    }

    private static void upgradeUnderLoad(
            PackagedBroker broker, String plugin, List<Pipeline> pipelines) throws Exception {
        try (var thread = Executors.newSingleThreadExecutor()) {
            Future<?> upgrade =
                    thread.submit(
                            () -> {
                                broker.upgrade(plugin);
                                return null;
                            });
            while (!upgrade.isDone()) {
                for (Pipeline pipeline : pipelines) {
                    pipeline.feed(1);
                }
                TimeUnit.MILLISECONDS.sleep(200);
            }
            upgrade.get();
        }
    }

    /** Does not take the broker's word for it. */
    private static Footprint awaitNothingLeft(PackagedBroker broker, Footprint before)
            throws Exception {
        Footprint now = broker.footprint();
        for (int look = 0;
                look < 10
                        && (now.loaders() > before.loaders()
                                || !before.threads().containsAll(now.threads()));
                look++) {
            TimeUnit.SECONDS.sleep(1);
            now = broker.footprint();
        }

        assertThat(now.loaders()).as("loaders").isLessThanOrEqualTo(before.loaders());
        assertThat(now.drivers()).as("drivers").isZero();
        assertThat(now.threads()).isSubsetOf(before.threads());
        return now;
    }
}
