// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;
import static java.util.function.Predicate.not;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.mortise.connector.testing.OtherSystem;
import io.mortise.tests.endurance.FaultProxy.Fault;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The routes of {@code compared-routes.yaml} lose and change nothing when the broker is killed and
 * their servers are cut off, and they reject exactly the values that cannot be stored. All routes
 * share one broker. The regular expression {@code mortise.routes} selects some of them.
 */
@Tag("deep")
@Tag("no-rerun")
class ComparedRoutesTest {
    private static final int BURST = 30;
    private static final ObjectMapper JSON =
            JsonMapper.builder()
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                    .build();

    @Test
    void valuesArriveUnchanged(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        LoopbackNamespace.run(Isolated.class, directory);
    }

    /** The part that runs in the namespace. */
    static final class Isolated {
        private final List<Pipeline> pipelines = new ArrayList<>();
        private final List<String> failures = new ArrayList<>();
        private final Map<Server, FaultProxy> proxies = new EnumMap<>(Server.class);

        private Isolated() {}

        static void main(String[] arguments) throws Exception {
            LoopbackNamespace.assertInside();
            String wanted = ".*(" + System.getProperty("mortise.routes", "") + ").*";
            List<Route> routes =
                    Route.compared().stream().filter(it -> it.name().matches(wanted)).toList();
            assertThat(routes).isNotEmpty();
            try (var resources = new Resources()) {
                var broker = resources.add(new PackagedBroker(Path.of(arguments[0]), routes));
                var run = new Isolated();
                run.create(broker, routes, resources);
                run.carry(broker);
                assertThat(run.failures).isEmpty();
            }
        }

        private void create(PackagedBroker broker, List<Route> routes, Resources resources)
                throws Exception {
            for (String plugin : routes.stream().map(Route::plugin).distinct().toList()) {
                broker.install(plugin);
            }
            Map<Server, OtherSystem> systems = resources.startServers(routes, broker.data());
            for (Map.Entry<Server, OtherSystem> system : systems.entrySet()) {
                proxies.put(
                        system.getKey(),
                        resources.add(new FaultProxy(system.getValue().port(), 0)));
            }
            for (Route route : routes) {
                OtherSystem system = requireNonNull(systems.get(route.server()));
                int port = requireNonNull(proxies.get(route.server())).port();
                pipelines.add(new Pipeline(broker, route, "1", system, port));
            }
        }

        private void carry(PackagedBroker broker) throws Exception {
            each("the start", Pipeline::awaitRunning);
            each("the first records", (it, _) -> it.feed(5));
            each("the first records", Pipeline::awaitDelivery);

            // The sinks come last, and are fed so quickly that the kill finds them at work.
            each("the kill", (it, _) -> it.feed(BURST));
            broker.crash();
            each("the kill", Pipeline::awaitDelivery);

            each("the outage", (it, _) -> it.feed(BURST));
            try (var outage = new Resources()) {
                for (FaultProxy proxy : proxies.values()) {
                    outage.add(proxy.begin(Fault.DOWN));
                }
                each("the outage", (it, _) -> it.feed(5));
                each("the outage", (it, deadline) -> it.awaitState("RETRYING", deadline));
            }
            each("the end of the outage", Pipeline::awaitDelivery);

            each("the samples", (it, _) -> sendSamples(it));
            each("the samples", ComparedRoutesTest::assertValues);
        }

        private interface Step {
            void run(Pipeline pipeline, Instant deadline) throws Exception;
        }

        /** Continues without a pipeline that fails, so that one run shows the faults of all. */
        private void each(String stage, Step step) {
            Instant deadline = CrashRun.deadline();
            for (Pipeline pipeline : List.copyOf(pipelines)) {
                try {
                    step.run(pipeline, deadline);
                } catch (Exception | AssertionError failed) {
                    failures.add(pipeline.name() + " at " + stage + ": " + failed);
                    pipelines.remove(pipeline);
                    System.out.println(failures.getLast());
                }
            }
            System.out.printf(
                    "%s: %d routes have passed %s%n", Instant.now(), pipelines.size(), stage);
        }
    }

    private static void sendSamples(Pipeline pipeline) throws Exception {
        Route.Values values = requireNonNull(pipeline.route().values());
        List<String> samples = new ArrayList<>(values.invalid());
        samples.addAll(values.valid());
        pipeline.send(samples);
        pipeline.feed(5);
    }

    private static void assertValues(Pipeline pipeline, Instant deadline) throws Exception {
        Route.Values values = requireNonNull(pipeline.route().values());
        pipeline.awaitDelivery(deadline);
        while (pipeline.status()
                        .path("lag")
                        .valueStream()
                        .anyMatch(it -> it.path("lag").asInt() > 0)
                || pipeline.status().path("rejected").asInt() < values.invalid().size()) {
            pipeline.pause(deadline, "has not finished with the samples", 200);
        }
        List<String> sent = new ArrayList<>(pipeline.fedValues());
        sent.addAll(values.valid());
        Set<String> expected = normalized(sent, values.json());
        Set<String> arrived = normalized(pipeline.read(), values.json());
        while (!pipeline.route().isSink() && arrived.size() < expected.size()) {
            pipeline.pause(deadline, "has not carried all samples", 200); // in another shard
            arrived = normalized(pipeline.read(), values.json());
        }
        assertThat(arrived.stream().filter(not(expected::contains))).as("changed").isEmpty();
        assertThat(expected.stream().filter(not(arrived::contains))).as("lost").isEmpty();
        assertThat(pipeline.status().path("rejected").asInt())
                .as("rejected records")
                .isEqualTo(values.invalid().size());
    }

    private static Set<String> normalized(List<String> values, boolean json) throws IOException {
        Set<String> normalized = new TreeSet<>();
        for (String value : values) {
            normalized.add(json ? JSON.writeValueAsString(JSON.readTree(value)) : value);
        }
        return normalized;
    }
}
