// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The {@code link} commands that check and verify a copy, move its producers here, and move them
 * back.
 */
final class LinkMoveCommands {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The timeout for a promotion or revert that makes no progress. */
    private static final long STALLED_SECONDS = 90;

    private LinkMoveCommands() {}

    /** A command for some topics of a link. */
    abstract static class ForTopics extends NamedConnectorCommand {
        @Mixin private OutputFormat output = new OutputFormat();

        @Option(
                names = "--topics",
                paramLabel = "TOPIC",
                split = ",",
                description = "Only these topics: names, and prefixes that end in *.")
        private List<String> topics = List.of();

        /** Checks that the connector is a link, and returns a request for the chosen topics. */
        final ObjectNode request(ControlClient broker) {
            LinkCommands.link(broker, name);
            ObjectNode request = ControlClient.MAPPER.createObjectNode();
            topics.forEach(request.putArray("topics")::add);
            return request;
        }

        /** Prints a response and returns true if JSON is wanted. */
        final boolean printed(JsonNode response) {
            return output.printed(plainOut(), response);
        }

        /** Previews a request, or repeats it for as long as it makes progress. */
        final void complete(
                ControlClient broker,
                String action,
                ObjectNode request,
                GuardOptions guard,
                String ifStalled) {
            guard.addTo(request);
            if (guard.isDryRun()) {
                guard.send(this, broker, "POST", path(action), request);
                return;
            }
            JsonNode progress = broker.send("POST", path(action), request);
            String waiting = "";
            long changedNanos = System.nanoTime();
            while (!progress.path("done").asBoolean()) {
                if (!waiting.equals(text(progress, "waiting"))) {
                    waiting = text(progress, "waiting");
                    changedNanos = System.nanoTime();
                    plainErr().println("waiting: " + Printable.line(waiting));
                    plainErr().flush();
                } else if (System.nanoTime() - changedNanos
                        > TimeUnit.SECONDS.toNanos(STALLED_SECONDS)) {
                    throw CommandFailure.refused(
                            "no progress for %d s: %s. See 'mortise link status %s'. %s"
                                    .formatted(STALLED_SECONDS, waiting, name, ifStalled));
                }
                LockSupport.parkNanos(POLL_NANOS);
                progress = broker.send("POST", path(action), request);
            }
            if (!printed(progress)) {
                progress.path("topics").forEach(it -> out().println(describe(it)));
                progress.path("notes").forEach(it -> out().println(it.asText()));
            }
        }

        private String describe(JsonNode topic) {
            String state =
                    switch (text(topic, "state")) {
                        case "REVERSED" -> "promoted, and copied back to the source";
                        case "REVERTED" -> "back in the source, and read-only here";
                        default -> "promoted";
                    };
            return "topic '%s' %s %s%s"
                    .formatted(
                            text(topic, "topic"),
                            topic.path("changed").asBoolean() ? "is" : "was already",
                            state,
                            topic.path("changed").asBoolean() ? detail(topic) : "");
        }

        /** Returns what to add to the line about a topic that has changed. */
        String detail(JsonNode topic) {
            return "";
        }
    }

    @Command(
            name = "check",
            description = "Lists what a promotion, return or deletion would leave behind or break.")
    static final class Check extends ForTopics {
        private static final List<String> COMMANDS =
                List.of("promote", "reverse", "revert", "delete");

        @Option(
                names = "--before",
                paramLabel = "COMMAND",
                description =
                        "Fails if a finding stops this: promote (the default), reverse for"
                                + " 'promote --reverse', revert or delete.")
        private String before = "promote";

        @Override
        void run(ControlClient broker) {
            if (!COMMANDS.contains(before)) {
                throw CommandFailure.misused(
                        "--before must be one of " + String.join(", ", COMMANDS));
            }
            JsonNode report = broker.send("POST", path("/check"), request(broker));
            JsonNode findings = report.path("findings");
            boolean json = printed(report);
            if (!json) {
                findings.forEach(this::print);
            }
            long count = findings.valueStream().filter(this::stopsCommand).count();
            String command = "'link " + spelled(before) + "'";
            if (count > 0) {
                throw CommandFailure.refused("findings that stop " + command + ": " + count);
            } else if (!json) {
                out().println("nothing stops " + command);
            }
        }

        private void print(JsonNode finding) {
            List<String> stopped = stopped(finding).stream().map(Check::spelled).toList();
            out().println(Printable.line(text(finding, "message")));
            out().println("    " + text(finding, "remedy"));
            out().println(
                            "    stops: "
                                    + (stopped.isEmpty() ? "nothing" : String.join(", ", stopped)));
        }

        private boolean stopsCommand(JsonNode finding) {
            List<String> stopped = stopped(finding);
            return stopped.contains(before)
                    || (before.equals("reverse") && stopped.contains("promote"));
        }

        private static List<String> stopped(JsonNode finding) {
            return finding.path("stops")
                    .valueStream()
                    .map(it -> it.asText().toLowerCase(Locale.ROOT))
                    .toList();
        }

        private static String spelled(String command) {
            return command.equals("reverse") ? "promote --reverse" : command;
        }
    }

    @Command(
            name = "verify",
            description = "Compares the copies with the source. Fails if a topic differs.")
    static final class Verify extends ForTopics {
        @Override
        void run(ControlClient broker) {
            JsonNode report = broker.send("POST", path("/verification"), request(broker));
            String id = text(report, "id");
            while (text(report, "state").equals("RUNNING")) {
                LockSupport.parkNanos(POLL_NANOS);
                report = broker.get(path("/verification"));
                if (!text(report, "id").equals(id)) {
                    throw CommandFailure.refused(
                            "another verification of this link has replaced this one");
                }
            }
            boolean json = printed(report);
            if (!json && !report.path("topics").isEmpty()) {
                var table =
                        new Table(
                                "TOPIC",
                                "EQUAL RECORDS",
                                "DELETED HERE",
                                "DELETED IN SOURCE",
                                "LAG");
                report.path("topics")
                        .forEach(
                                it ->
                                        table.row(
                                                text(it, "topic"),
                                                text(it, "records"),
                                                text(it, "deletedHere"),
                                                text(it, "deletedInSource"),
                                                text(it, "lag")));
                table.print(out());
            }
            if (!text(report, "state").equals("EQUAL")) {
                String result =
                        text(report, "state").equals("DIFFERENT")
                                ? "the copy differs: "
                                : "the verification failed: ";
                throw CommandFailure.refused(result + text(report, "message"));
            }
            if (!json) {
                out().println("the copy equals its source");
            }
        }
    }

    @Command(
            name = "promote",
            description = "Copies the rest, syncs the groups, and makes the topics writable.")
    static final class Promote extends ForTopics {
        @Option(
                names = "--force",
                description =
                        "Promotes the copy as it is, despite any finding or without the source.")
        private boolean force;

        @Option(
                names = "--reverse",
                description = "Copies new records back to the source, for 'link revert'.")
        private boolean reverse;

        @Mixin private GuardOptions guard = new GuardOptions();

        @Override
        void run(ControlClient broker) {
            ObjectNode request = request(broker).put("force", force).put("reverse", reverse);
            complete(broker, "/promote", request, guard, "Nothing was promoted");
        }

        @Override
        String detail(JsonNode topic) {
            long lag = topic.path("lag").asLong();
            return !force && lag == 0
                    ? ""
                    : lag < 0 ? "; its lag is unknown" : "; its last known lag was " + lag;
        }
    }

    @Command(
            name = "revert",
            description =
                    "Makes promoted topics read-only, copies the rest back, and sets the offsets"
                            + " of moved groups in the source.")
    static final class Revert extends ForTopics {
        @Option(
                names = "--force",
                description = "Also if groups must repeat records, or some records cannot return.")
        private boolean force;

        @Mixin private GuardOptions guard = new GuardOptions();

        @Override
        void run(ControlClient broker) {
            complete(
                    broker,
                    "/revert",
                    request(broker).put("force", force),
                    guard,
                    "Repeat the command, or cancel the return with 'mortise link promote'");
        }
    }
}
