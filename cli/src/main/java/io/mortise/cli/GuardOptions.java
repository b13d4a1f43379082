// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.AdminApi;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options by which a command that can discard is previewed, and its preview confirmed. */
final class GuardOptions {
    private static final String NO_BOUNDS = "none";

    @Option(names = "--dry-run", description = "Shows what would happen, and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--confirm",
            paramLabel = "BOUNDS",
            description = "Discards no more than the dry run showed that printed these bounds.")
    private @Nullable String bounds;

    private final boolean notesLostMessages;

    GuardOptions() {
        this(true);
    }

    private GuardOptions(boolean notesLostMessages) {
        this.notesLostMessages = notesLostMessages;
    }

    /** Returns the options of a command that itself prints what it has discarded. */
    static GuardOptions quiet() {
        return new GuardOptions(false);
    }

    boolean isDryRun() {
        return dryRun;
    }

    /** Returns true if one of the options is given. */
    boolean isUsed() {
        return dryRun || bounds != null;
    }

    /** Adds the preview or the confirmation to a request. */
    ObjectNode addTo(ObjectNode request) {
        if (dryRun && bounds != null) {
            throw CommandFailure.misused("give either --dry-run or --confirm");
        } else if (dryRun) {
            request.put("preview", true);
        } else if (bounds != null) {
            ArrayNode list = request.putArray("bounds");
            if (!bounds.equals(NO_BOUNDS)) {
                Stream.of(bounds.split(",", -1)).forEach(list::add);
            }
        }
        return request;
    }

    /**
     * Adds the consent of a command that has {@code --force}.
     *
     * @param strict true if the command accepts no loss without one of the three options
     */
    ObjectNode addTo(ObjectNode request, boolean force, boolean strict) {
        if (force) {
            request.put("force", true);
        } else if (strict && !isUsed()) {
            request.putArray("bounds");
        }
        return addTo(request);
    }

    /**
     * Deletes a resource. A preview or confirmation needs a body, and so a route of its own.
     *
     * @param target a path, which may have a query
     */
    JsonNode delete(BrokerCommand command, ControlClient broker, String target, boolean force) {
        return report(command, deleteSilently(command, broker, target, force));
    }

    /** Like {@link #delete}, but prints nothing. */
    JsonNode deleteSilently(
            BrokerCommand command, ControlClient broker, String target, boolean force) {
        if (!isUsed()) {
            return request(
                    command,
                    broker,
                    "DELETE",
                    force ? AdminApi.withParameter(target, "force", "true") : target,
                    null);
        }
        ObjectNode body = addTo(ControlClient.MAPPER.createObjectNode(), force, false);
        return request(command, broker, "POST", target.replaceFirst("\\?|$", "/delete$0"), body);
    }

    /**
     * Sends the request of a command that has {@code --force}, and prints what it discards.
     *
     * @return the answer
     */
    JsonNode send(
            BrokerCommand command,
            ControlClient broker,
            String method,
            String path,
            ObjectNode request) {
        return report(command, request(command, broker, method, path, request));
    }

    /** Sends a request, and adds the options of the command to a refusal of the guard. */
    static JsonNode request(
            BrokerCommand command,
            ControlClient broker,
            String method,
            String path,
            @Nullable ObjectNode body) {
        try {
            return broker.send(method, path, body);
        } catch (CommandFailure refused) {
            String message = String.valueOf(refused.getMessage());
            boolean ofGuard = (body != null && body.has("bounds")) || message.contains("preview");
            if (refused.status() != HttpURLConnection.HTTP_CONFLICT || !ofGuard) {
                throw refused;
            }
            throw CommandFailure.refused(
                    message
                            + (command.hasOption("--force")
                                    ? ". See --dry-run, --confirm and --force"
                                    : ". See --dry-run and --confirm"));
        }
    }

    /** Prints what a request would discard or has discarded, and returns its answer. */
    JsonNode report(BrokerCommand command, JsonNode answer) {
        JsonNode loss = answer.path("loss");
        long count = loss.path("count").asLong();
        String amount = (loss.path("atRisk").asLong() > 0 ? "up to " : "") + count;
        if (dryRun) {
            loss.path("findings").forEach(it -> command.out().println(Printable.line(it.asText())));
            command.out()
                    .println(amount + " would be lost at once; nothing is changed (--dry-run)");
            printBounds(command, answer);
        } else if (count > 0 && notesLostMessages) {
            note(command, "messages lost: " + amount);
        }
        return answer;
    }

    /** Prints a command's outcome, unless it was a dry run. */
    void printOutcome(BrokerCommand command, String outcome) {
        if (!dryRun) {
            command.out().println(outcome);
        }
    }

    /** Tells how to confirm a dry run. Scripts that read the standard output do not see that. */
    void printBounds(BrokerCommand command, JsonNode... answers) {
        List<JsonNode> shown = Stream.of(answers).map(it -> it.at("/loss/bounds")).toList();
        if (dryRun && shown.stream().anyMatch(JsonNode::isArray)) {
            String text =
                    shown.stream()
                            .flatMap(JsonNode::valueStream)
                            .map(JsonNode::asText)
                            .collect(Collectors.joining(","));
            note(
                    command,
                    "To do just this, replace --dry-run with --confirm "
                            + (text.isEmpty() ? NO_BOUNDS : text));
        }
    }

    private static void note(BrokerCommand command, String text) {
        command.out().flush();
        PrintWriter err = Printable.writer(command.plainErr());
        err.println(text);
        err.flush();
    }
}
