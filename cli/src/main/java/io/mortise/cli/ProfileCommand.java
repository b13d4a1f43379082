// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.ApiException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The {@code profile} command. */
@Command(
        name = "profile",
        description = "Takes a flight recording of one node, and prints its hottest methods.")
final class ProfileCommand extends BrokerCommand {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);
    private static final long CANCEL_TIMEOUT_SECONDS = 3;

    @Parameters(
            paramLabel = "FILE|DIR",
            arity = "0..1",
            description =
                    "The .jfr file on this machine, which must not exist; or a directory to put it"
                            + " in (default: the current one).")
    private String place = "";

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long to record, at most 300 (default: 30).")
    private int seconds = 30;

    @Option(names = "--stop", description = "Ends the node's running recording early.")
    private boolean stop;

    @Override
    Duration timeout() {
        return Duration.ofMinutes(2).plusSeconds(Math.max(0, seconds));
    }

    @Override
    void run(ControlClient broker) {
        if (stop) {
            boolean stopped = broker.delete("/profile").path("stopped").asBoolean();
            out().println(stopped ? "recording stopped" : "no recording is running");
            return;
        }
        checkPlace();
        JsonNode profile = record(broker);
        JsonNode node = profile.path("node");
        out().println(
                        String.format(
                                Locale.ROOT,
                                "node %s (%s), %.1f s: %s",
                                text(node, "id"),
                                text(node, "role"),
                                profile.path("durationMillis").asDouble() / 1000,
                                write(profile)));
        print(profile.path("cpu"), "SAMPLES", "RUNNING JAVA CODE", 20);
        print(profile.path("nativeCalls"), "SAMPLES", "RUNNING OR WAITING IN NATIVE CODE", 5);
        print(profile.path("allocation"), "BYTES", "ALLOCATING", 10);
    }

    /** Fails before the recording instead of after it. */
    private void checkPlace() {
        Path directory = Path.of(place).toAbsolutePath();
        if (!Files.isDirectory(directory) && !place.endsWith("/")) {
            if (Files.exists(directory)) {
                throw CommandFailure.misused(place + " already exists");
            }
            directory = directory.resolveSibling("");
        }
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw CommandFailure.misused("cannot write to the directory " + directory);
        }
    }

    private JsonNode record(ControlClient broker) {
        var onInterrupt = new Thread(() -> cancel(broker));
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            return broker.send(
                    "POST",
                    "/profile",
                    ControlClient.MAPPER.createObjectNode().put("seconds", seconds));
        } catch (CommandFailure failed) {
            if (failed.status() != ApiException.NO_RESPONSE) {
                throw failed;
            }
            throw CommandFailure.refused(
                    failed.getMessage()
                            + "\n"
                            + "A node that stops or changes its role also closes the connection,"
                            + " and the recording is lost; 'mortise profile --stop' ends one that"
                            + " still runs");
        } finally {
            removeHook(onInterrupt);
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // The process could end in the middle of writing the file.
            throw CommandFailure.refused("the recording was cancelled");
        }
    }

    /** Frees the node for the next recording. If this fails, the time limit does so. */
    private static void cancel(ControlClient broker) {
        CompletableFuture.runAsync(() -> broker.delete("/profile"))
                .orTimeout(CANCEL_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(_ -> null)
                .join();
    }

    private Path write(JsonNode profile) {
        String name =
                "mortise-node%d-%s.jfr"
                        .formatted(profile.at("/node/id").asInt(), TIME.format(Instant.now()));
        Path file = Files.isDirectory(Path.of(place)) ? Path.of(place, name) : Path.of(place);
        try {
            return Files.write(
                    file, profile.path("recording").binaryValue(), StandardOpenOption.CREATE_NEW);
        } catch (IOException failed) {
            throw CommandFailure.refused("cannot write " + file + ": " + failed.getMessage());
        }
    }

    private void print(JsonNode view, String unit, String heading, int maxRows) {
        double total = Math.max(1, view.path("root").path("value").asLong());
        var table = new Table("SHARE", unit, heading);
        for (JsonNode method : view.path("hottest").valueStream().limit(maxRows).toList()) {
            long value = method.path("value").asLong();
            table.row(
                    String.format(Locale.ROOT, "%5.1f %%", 100.0 * value / total),
                    value,
                    text(method, "name"));
        }
        out().println();
        table.print(out());
    }
}
