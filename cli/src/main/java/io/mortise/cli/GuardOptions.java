// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.net.HttpURLConnection;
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

    /** Deletes a resource. A preview or confirmation needs a body, and so a route of its own. */
    JsonNode delete(BrokerCommand command, ControlClient broker, String path, boolean force) {
        if (!isUsed()) {
            return report(command, broker.delete(path + (force ? "?force=true" : "")));
        }
        ObjectNode request = addTo(ControlClient.MAPPER.createObjectNode(), force, false);
        return send(command, broker, "POST", path + "/delete", request);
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
        JsonNode answer;
        try {
            answer = broker.send(method, path, request);
        } catch (CommandFailure refused) {
            boolean ofGuard =
                    request.has("bounds")
                            || String.valueOf(refused.getMessage()).contains("preview");
            if (refused.status() != HttpURLConnection.HTTP_CONFLICT || !ofGuard) {
                throw refused;
            }
            throw CommandFailure.refused(
                    refused.getMessage() + ". See --dry-run, --confirm and --force");
        }
        return report(command, answer);
    }

    private JsonNode report(BrokerCommand command, JsonNode answer) {
        JsonNode loss = answer.path("loss");
        long count = loss.path("count").asLong();
        String amount = (loss.path("atRisk").asLong() > 0 ? "up to " : "") + count;
        if (dryRun) {
            loss.path("findings").forEach(it -> command.out().println(Printable.line(it.asText())));
            command.out()
                    .println(amount + " would be lost at once; nothing is changed (--dry-run)");
            printBounds(command, answer);
        } else if (count > 0) {
            note(command, "messages lost: " + amount);
        }
        return answer;
    }

    /** Tells how to confirm a dry run. Scripts that read the standard output do not see that. */
    void printBounds(BrokerCommand command, JsonNode answer) {
        JsonNode shown = answer.path("loss").path("bounds");
        if (dryRun && shown.isArray()) {
            String text =
                    shown.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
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
