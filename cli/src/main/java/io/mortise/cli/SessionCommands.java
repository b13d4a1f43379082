// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;

/** The {@code session} commands, which inspect and delete persistent MQTT sessions. */
@Command(
        name = "session",
        description = "MQTT sessions that are kept while their clients are away.",
        mixinStandardHelpOptions = true,
        subcommands = {
            SessionCommands.List.class,
            SessionCommands.Describe.class,
            SessionCommands.Delete.class,
            SessionCommands.Prune.class
        })
final class SessionCommands {
    private SessionCommands() {}

    private static String behind(JsonNode session) {
        return (session.path("behindExact").asBoolean(true) ? "" : "at least ")
                + BrokerCommand.text(session, "behind");
    }

    @Command(
            name = "list",
            description = "Lists kept sessions and what waits for them.",
            footer = {
                "",
                "BEHIND counts the messages that wait for the session. SHARED counts those that"
                        + " wait",
                "for any member of its shared subscriptions."
            })
    static final class List extends ListCommand {
        @Option(
                names = "--by-backlog",
                description = "Lists the sessions with the most waiting messages first.")
        private boolean byBacklog;

        @Option(
                names = "--search",
                paramLabel = "TEXT",
                description = "Only the client ids that contain this text.")
        private String search = "";

        @Override
        String target() {
            return "/sessions?search=" + encoded(search) + (byBacklog ? "&sort=backlog" : "");
        }

        List() {
            super(
                    "sessions",
                    "CLIENT",
                    "USER",
                    "AWAY SINCE",
                    "SUBSCRIPTIONS",
                    "IN FLIGHT",
                    "BEHIND",
                    "SHARED");
        }

        @Override
        Object[] cells(JsonNode session) {
            return new Object[] {
                text(session, "clientId"),
                orDash(session, "user"),
                session.path("connected").asBoolean()
                        ? "connected"
                        : time(session, "disconnectedSince"),
                text(session, "subscriptions"),
                text(session, "inFlight"),
                behind(session),
                text(session, "sharedBacklog")
            };
        }
    }

    @Command(name = "describe", description = "Shows a session's subscriptions and state.")
    static final class Describe extends BrokerCommand {
        @Parameters(paramLabel = "CLIENT")
        private String id = "";

        @Override
        void run(ControlClient broker) {
            JsonNode session = broker.get("/sessions/" + encoded(id));
            out().println("client         " + text(session, "clientId"));
            out().println("user           " + ListCommand.orDash(session, "user"));
            out().println(
                            "away since     "
                                    + (session.path("connected").asBoolean()
                                            ? "connected"
                                            : ListCommand.time(session, "disconnectedSince")));
            String expiry = text(session, "expirySeconds");
            out().println("kept           " + (expiry.isEmpty() ? "for ever" : expiry + " s"));
            out().println("in flight      " + text(session, "inFlight"));
            out().println("behind         " + behind(session));
            out().println("shared backlog " + text(session, "sharedBacklog"));
            if (session.hasNonNull("will")) {
                out().println(
                                "will           "
                                        + Printable.line(text(session.path("will"), "topic")));
            }
            for (JsonNode filter : session.path("subscriptions")) {
                out().println("subscribed to  " + Printable.line(filter.asText()));
            }
        }
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a session with its subscriptions and what waits for it; closes its"
                            + " client.")
    static final class Delete extends BrokerCommand {
        @Parameters(paramLabel = "CLIENT")
        private String id = "";

        @Mixin private GuardOptions guard = GuardOptions.quiet();

        @Override
        void run(ControlClient broker) {
            guard.delete(this, broker, "/sessions/" + encoded(id), false);
            guard.printOutcome(this, "session '" + Printable.line(id) + "' is deleted");
        }
    }

    @Command(name = "prune", description = "Deletes the sessions that meet all given conditions.")
    static final class Prune extends BrokerCommand {
        @Option(
                names = "--prefix",
                paramLabel = "TEXT",
                description = "The beginning of the client id.")
        private @Nullable String prefix;

        @Option(
                names = "--pattern",
                paramLabel = "PATTERN",
                description = "The whole client id; * matches any text, ? one character.")
        private @Nullable String pattern;

        @Option(names = "--user", paramLabel = "NAME", description = "The user who connected last.")
        private @Nullable String user;

        @Option(
                names = "--disconnected-for",
                paramLabel = "DURATION",
                converter = Moment.DurationConverter.class,
                description = "The minimum time since the last connection ended, such as 30d.")
        private @Nullable Duration disconnected;

        @Option(
                names = "--include-connected",
                description = "Also deletes sessions whose client is connected, and closes it.")
        private boolean includeConnected;

        @Mixin private GuardOptions guard = new GuardOptions();

        @Override
        void run(ControlClient broker) {
            ObjectNode filter = ControlClient.MAPPER.createObjectNode();
            filter.put("prefix", prefix).put("pattern", pattern).put("user", user);
            filter.put(
                    "disconnectedSeconds", disconnected == null ? null : disconnected.toSeconds());
            filter.put("includeConnected", includeConnected);
            boolean dryRun = guard.isDryRun();
            filter.removeNulls();
            JsonNode answer = broker.send("POST", "/sessions/delete", guard.addTo(filter));
            long count = answer.path("sessions").asLong();
            JsonNode examples = answer.path("examples");
            examples.forEach(id -> out().println(Printable.line(id.asText())));
            if (dryRun && count > examples.size()) {
                out().println("and " + (count - examples.size()) + " more");
            }
            out().println(
                            (dryRun ? "would delete " : "deleted ")
                                    + count
                                    + (count == 1 ? " session" : " sessions"));
            guard.printBounds(this, answer);
        }
    }
}
