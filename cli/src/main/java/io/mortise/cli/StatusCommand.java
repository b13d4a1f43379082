// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The {@code status} command, which shows the broker's health and listeners. */
@Command(name = "status", description = "Shows whether the broker serves, and where.")
final class StatusCommand extends BrokerCommand {

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            arity = "0..1",
            fallbackValue = "60",
            description =
                    "Waits until the broker is ready (default: 60 s). Exit code 1: it is not ready"
                            + " by then, or a plugin that it needs has failed.")
    private @Nullable Integer waitSeconds;

    @Override
    void run(ControlClient broker) {
        JsonNode health = poll(broker, "/health", waitSeconds, StatusCommand::hasStarted);
        print(broker, health);
        if (waitSeconds != null && !health.path("ready").asBoolean()) {
            throw CommandFailure.refused("the broker is not ready");
        }
    }

    /** Returns true if the broker is ready, or cannot become ready without an operator. */
    private static boolean hasStarted(JsonNode health) {
        return health.path("ready").asBoolean() || !health.path("failedPlugins").isEmpty();
    }

    private void print(ControlClient broker, JsonNode health) {
        JsonNode cluster = broker.get("/cluster");
        PrintWriter out = out();
        out.println("ready     " + (health.path("ready").asBoolean() ? "yes" : "no"));
        health.path("waitingFor").forEach(it -> out.println("          " + it.asText()));
        JsonNode degraded = health.path("degraded");
        for (int i = 0; i < degraded.size(); i++) {
            String alarm = text(health.path("alarms").path(i), "name"); // Not all have one.
            out.println(
                    "degraded  "
                            + degraded.get(i).asText()
                            + (alarm.isEmpty() ? "" : " [" + alarm + "]"));
        }
        Set<String> printed =
                health.path("alarms")
                        .valueStream()
                        .map(it -> text(it, "name"))
                        .collect(Collectors.toSet());
        AttentionLines.read(broker, printed).forEach(out::println);
        out.println("version   " + text(cluster, "version"));
        if (cluster.has("features")) { // Absent before 0.9.0.
            List<String> features =
                    cluster.path("features").valueStream().map(JsonNode::asText).toList();
            out.println("features  " + (features.isEmpty() ? "none" : String.join(", ", features)));
        }
        out.println("cluster   " + text(cluster, "clusterId"));
        out.println("node      " + text(cluster.path("node"), "id"));
        out.println("topics    " + text(cluster, "topics"));
        for (JsonNode endpoint : cluster.path("node").path("endpoints")) {
            out.println(
                    "listener  %s %s:%s"
                            .formatted(
                                    text(endpoint, "listener"),
                                    text(endpoint, "host"),
                                    text(endpoint, "port")));
        }
    }
}
