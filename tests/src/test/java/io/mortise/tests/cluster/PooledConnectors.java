// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the commands for connectors in a cluster whose broker nodes form the connector pool. */
final class PooledConnectors {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ClusterProcesses cluster;

    PooledConnectors(ClusterProcesses cluster) {
        this.cluster = cluster;
    }

    /** Gives a broker node that is down the role {@code connectors} instead. */
    void dedicate(int index) throws IOException {
        cluster.reconfigure(index, "roles: \\[broker]", "roles: [connectors]");
    }

    String run(String... words) throws InterruptedException {
        try {
            return cluster.node(cluster.awaitActive()).command(words);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void create(String name, String plugin, String topic, String... settings)
            throws InterruptedException {
        List<String> words = new ArrayList<>(List.of("connector", "create", name));
        words.addAll(List.of("--plugin", plugin));
        if (!topic.isEmpty()) {
            words.addAll(List.of("--topics", topic));
        }
        Stream.of(settings).forEach(it -> words.addAll(List.of("--set", it)));
        run(words.toArray(String[]::new));
    }

    /** Returns a connector's status, or a missing node while no member answers. */
    JsonNode status(String name) throws InterruptedException {
        try {
            return JSON.readTree(run("connector", "status", name, "-o", "json")).path("status");
        } catch (IOException | UncheckedIOException _) {
            return JSON.missingNode();
        }
    }

    /** Returns the node of each task, -1 for the active one, or nothing unless all tasks run. */
    List<Integer> nodes(String name) throws InterruptedException {
        JsonNode status = status(name);
        return status.path("state").asText().equals("RUNNING")
                ? status.path("tasks").valueStream().map(it -> it.path("node").asInt(-1)).toList()
                : List.of();
    }

    /** Returns the id that the cluster has given to a broker node in its current life. */
    int idOf(int index) {
        return Pattern.compile("Broker node (\\d+) is connected")
                .matcher(cluster.node(index).log())
                .results()
                .reduce((_, last) -> last)
                .map(it -> Integer.parseInt(it.group(1)))
                .orElse(-1);
    }

    void awaitStatus(String name, String text) throws InterruptedException {
        cluster.await("'" + text + "' in the status", () -> status(name).toString().contains(text));
    }
}
