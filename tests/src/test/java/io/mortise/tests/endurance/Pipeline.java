// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.testing.OtherSystem;

import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * One connector of a {@link Route} with a place of its own in the server, carrying numbered
 * records.
 */
final class Pipeline {
    private static final Pattern NUMBER = Pattern.compile("#(\\d+)#x");
    private static final String WRITTEN = "written";
    private static final String PADDING = "x".repeat(1_000);

    private final PackagedBroker broker;
    private final Route route;
    private final OtherSystem system;
    private final String name;
    private final String topic;
    private int fed;

    /**
     * Creates topic, place and connector.
     *
     * @param port where the connector finds the server
     */
    Pipeline(PackagedBroker broker, Route route, String suffix, OtherSystem system, int port)
            throws Exception {
        this.broker = broker;
        this.route = route;
        this.system = system;
        name = route.name() + "_" + suffix.toLowerCase(Locale.ROOT);
        topic = route.topic() == null ? name : route.topic().replace("NAME", name);
        Map<String, String> settings = new HashMap<>();
        route.settings()
                .forEach(
                        (key, value) ->
                                settings.put(
                                        key,
                                        value.replace("NAME", name)
                                                .replace("PORT", Integer.toString(port))));
        if (route.isSink()) {
            system.prepareSink(name);
            settings.putAll(system.sinkSettings());
            settings.put("batch.max.records", "500");
        } else {
            settings.putAll(system.prepareSource(name));
        }
        broker.request("POST", "/topics", Map.of("name", topic, "partitions", 1));
        if (route.isProcessor()) {
            broker.request("POST", "/topics", Map.of("name", name + "_out", "partitions", 1));
        }
        broker.request(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        name,
                        "plugin",
                        route.plugin(),
                        "topics",
                        route.isSink() ? List.of(topic) : List.of(),
                        "settings",
                        settings));
    }

    String name() {
        return name;
    }

    Route route() {
        return route;
    }

    /** Puts so many more records of 1 KB where the connector reads. */
    void feed(int count) throws Exception {
        send(IntStream.range(fed, fed + count).mapToObj(this::numbered).toList());
        fed += count;
    }

    /** Returns the values that were fed. */
    List<String> fedValues() {
        return IntStream.range(0, fed).mapToObj(this::numbered).toList();
    }

    private String numbered(int number) {
        String format = route.values() == null ? null : route.values().numbered();
        return requireNonNullElse(format, "{\"id\": %d, \"text\": \"%s\"}")
                .formatted(number, "#" + number + "#" + PADDING);
    }

    /** Puts values where the connector reads, without counting them as fed. */
    void send(List<String> values) throws Exception {
        if (route.isSink()) {
            broker.produce(topic, values);
        } else {
            system.write(name, values);
        }
    }

    /** Feeds records, and returns as soon as the connector has carried the first of them. */
    void feedUntilMoving(int count, Instant deadline) throws Exception {
        long before = status().required(WRITTEN).asLong();
        feed(count);
        while (status().required(WRITTEN).asLong() == before) {
            pause(deadline, "carries nothing", 10);
        }
    }

    void awaitState(String state, Instant deadline) throws Exception {
        for (JsonNode now = status(); !now.path("state").asText().equals(state); now = status()) {
            assertThat(Instant.now()).as("%s is not %s: %s", name, state, now).isBefore(deadline);
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    JsonNode status() throws Exception {
        return broker.request("GET", "/connectors/" + name, null).path("status");
    }

    /** From then on a source that begins with what is new misses nothing. */
    void awaitRunning(Instant deadline) throws Exception {
        while (!status().path("state").asText().equals("RUNNING")) {
            pause(deadline, "does not run", 100);
        }
    }

    /** Waits until all that was fed has arrived and the status tells of no error. */
    void awaitDelivery(Instant deadline) throws Exception {
        List<Integer> arrived = arrived();
        for (long millis = 50;
                new HashSet<>(arrived).size() < fed;
                millis = Math.min(2 * millis, 2_000)) {
            pause(deadline, "has carried " + new HashSet<>(arrived).size() + " of " + fed, millis);
            arrived = arrived();
        }
        assertThat(Collections.max(arrived)).as("last record of %s", name).isEqualTo(fed - 1);
        if (route.once()) {
            assertThat(arrived.size() - fed).as("repeats of %s", name).isZero();
        }
        while (!status().path("lastError").asText().isEmpty()) {
            pause(deadline, "still tells of an error", 100);
        }
    }

    /** Returns what has arrived, including repeats. */
    List<String> read() throws Exception {
        if (route.isProcessor()) {
            return broker.consume(name + "_out");
        }
        return route.isSink() ? system.read(name) : broker.consume(topic);
    }

    private List<Integer> arrived() throws Exception {
        return read().stream()
                .flatMap(it -> NUMBER.matcher(it).results())
                .map(it -> Integer.valueOf(it.group(1)))
                .toList();
    }

    /** Waits a moment, unless the connector has failed or the deadline has passed. */
    void pause(Instant deadline, String complaint, long millis) throws Exception {
        JsonNode status = status();
        String state = status.path("state").asText();
        if (state.equals("FAILED") || Instant.now().isAfter(deadline)) {
            throw new AssertionError(
                    name + " " + complaint + ": " + state + " " + status.path("lastError"));
        }
        TimeUnit.MILLISECONDS.sleep(millis);
    }

    /** Runs an action of the connector, such as {@code pause}. */
    void request(String action) throws Exception {
        broker.request("POST", "/connectors/" + name + "/" + action, Map.of());
    }

    void delete() throws Exception {
        broker.request("DELETE", "/connectors/" + name, null);
    }
}
