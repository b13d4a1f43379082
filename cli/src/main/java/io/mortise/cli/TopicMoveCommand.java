// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** {@code topic move}: starts a move to another storage engine, and follows its progress. */
@Command(
        name = "move",
        description =
                "Moves a topic with its existing records to another storage engine, while clients"
                        + " use it. The move continues if this command is interrupted; repeat the"
                        + " command to see its progress.")
final class TopicMoveCommand extends BrokerCommand {
    private static final long FIRST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Parameters(paramLabel = "TOPIC")
    private String name = "";

    @Option(
            names = "--engine",
            paramLabel = "NAME",
            required = true,
            description = "The engine, as in 'mortise storage list'.")
    private String engine = "";

    @Option(names = "--no-wait", description = "Prints the progress once, and does not wait.")
    private boolean noWait;

    /** The last line that was printed for each node. */
    private final Map<String, String> shown = new HashMap<>();

    @Override
    void run(ControlClient broker) {
        String path = "/topics/" + encoded(name) + "/move";
        JsonNode move =
                broker.send(
                        "POST",
                        path,
                        ControlClient.MAPPER.createObjectNode().put("engine", engine));
        String id = text(move, "id");
        long pauseNanos = FIRST_POLL_NANOS;
        while (!isComplete(move, id)) {
            move.path("nodes").forEach(this::show);
            if (noWait) {
                out().println("topic '%s' is moving to storage engine %s".formatted(name, engine));
                return;
            }
            LockSupport.parkNanos(pauseNanos);
            pauseNanos = Math.min(MAX_POLL_NANOS, 2 * pauseNanos);
            move = broker.get(path);
        }
        out().println(
                        "topic '%s' has all its records in storage engine %s"
                                .formatted(name, engine));
    }

    private boolean isComplete(JsonNode move, String id) {
        String state = text(move, "state");
        if (!text(move, "id").equals(id)) {
            throw CommandFailure.refused("topic '" + name + "' was deleted during the move");
        }
        if (!text(move, "engine").equals(engine) || state.equals("NOT_REQUESTED")) {
            throw CommandFailure.refused(
                    "the move has ended, because the engine of topic '%s' was changed again. It is now %s"
                            .formatted(name, text(move, "engine")));
        }
        return state.equals("COMPLETE");
    }

    private void show(JsonNode node) {
        long bytes = node.path("remainingBytes").asLong();
        String line =
                "node %s: %s of %s partitions moved%s%s"
                        .formatted(
                                text(node, "node"),
                                text(node, "movedPartitions"),
                                text(node, "partitions"),
                                bytes == 0
                                        ? ""
                                        : ", " + Math.ceilDiv(bytes, 1 << 20) + " MB to copy",
                                node.hasNonNull("problem")
                                        ? "; waiting: " + text(node, "problem")
                                        : "");
        if (!line.equals(shown.put(text(node, "node"), line))) {
            out().println(line);
            out().flush();
        }
    }
}
