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

import java.time.Instant;
import java.util.stream.Collectors;

/** The {@code group} commands, which manage consumer groups. */
@Command(
        name = "group",
        description = "Consumer groups, as Kafka's and RocketMQ's clients form them.",
        mixinStandardHelpOptions = true,
        subcommands = {
            GroupCommands.List.class,
            GroupCommands.Describe.class,
            GroupCommands.Create.class,
            GroupCommands.Reset.class,
            GroupCommands.DeleteOffsets.class,
            GroupCommands.Delete.class
        })
final class GroupCommands {
    private GroupCommands() {}

    /** Returns a group's lag. A plus sign marks a lower bound. */
    static String lag(JsonNode group) {
        long lag = group.path("lag").asLong();
        if (group.path("lagKnown").asBoolean(true)) {
            return Long.toString(lag);
        }
        return lag == 0 ? "unknown" : lag + "+";
    }

    @Command(name = "list", description = "Lists groups and how far behind they are.")
    static final class List extends ListCommand {
        List() {
            super("groups", "NAME", "STATE", "MEMBERS", "LAG", "PROTOCOL");
        }

        @Override
        Object[] cells(JsonNode group) {
            return new Object[] {
                text(group, "name"),
                text(group, "state"),
                text(group, "members"),
                lag(group),
                orDash(group, "protocol")
            };
        }

        @Override
        void printFooter(JsonNode firstPage) {
            for (JsonNode plugin : firstPage.path("stoppedPlugins")) {
                out().println(
                                "the groups of "
                                        + plugin.asText()
                                        + " are unknown while it does not run");
            }
        }
    }

    /** The base class of commands that act on one group. */
    @Command
    abstract static class OfOneGroup extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        String name = "";

        @Option(
                names = "--protocol",
                paramLabel = "PROTOCOL",
                description =
                        "kafka or rocketmq, where both have a group of that name (default: kafka).")
        private String protocol = "";

        final String path(String below) {
            return "/groups/"
                    + encoded(name)
                    + below
                    + (protocol.isEmpty() ? "" : "?protocol=" + encoded(protocol));
        }
    }

    @Command(name = "describe", description = "Shows a group's members and positions.")
    static final class Describe extends OfOneGroup {
        @Override
        void run(ControlClient broker) {
            JsonNode group = broker.get(path(""));
            out().println("name   " + text(group, "name"));
            out().println("state  " + text(group, "state"));
            out().println("lag    " + lag(group));
            var members = new Table("MEMBER", "ADDRESS", "ASSIGNED");
            for (JsonNode member : group.path("members")) {
                String assigned =
                        member.path("assignments")
                                .valueStream()
                                .map(it -> text(it, "topic") + "-" + text(it, "partition"))
                                .collect(Collectors.joining(" "));
                members.row(
                        text(member, "name"),
                        text(member, "address"),
                        assigned.isEmpty() ? "-" : assigned);
            }
            out().println();
            members.print(out());
            var positions = new Table("TOPIC", "PARTITION", "OFFSET", "END", "LAG");
            for (JsonNode each : group.path("positions")) {
                boolean available = each.path("end").asLong() >= 0;
                positions.row(
                        text(each, "topic"),
                        text(each, "partition"),
                        text(each, "offset"),
                        available ? text(each, "end") : "unknown",
                        available ? text(each, "lag") : "unknown");
            }
            for (JsonNode each : group.path("uncommitted")) {
                positions.row(
                        text(each, "topic"),
                        text(each, "partition"),
                        "none",
                        text(each, "end"),
                        each.path("lagKnown").asBoolean(true) ? text(each, "lag") : "unknown");
            }
            out().println();
            positions.print(out());
        }
    }

    /** The base class of commands that set positions. */
    @Command
    abstract static class WithTarget extends OfOneGroup {
        @Option(
                names = "--to",
                required = true,
                paramLabel = "WHERE",
                description =
                        "earliest, latest, an offset, a time (2026-12-19T18:00:00Z) or a while ago"
                            + " (10m, 2h, 7d). With --partition also next, which skips one record.")
        private String to = "";

        @Option(
                names = "--topic",
                paramLabel = "TOPIC",
                description =
                        "Only in this topic (default: wherever it has a position). A new group"
                                + " needs it.")
        private @Nullable String topic;

        @Option(
                names = "--partition",
                paramLabel = "N",
                description = "Only in this partition of it.")
        private @Nullable Integer partition;

        @Mixin private GuardOptions guard = new GuardOptions();

        final void send(ControlClient broker, String action, String outcome) {
            ObjectNode body = guard.addTo(target().put("topic", topic).put("partition", partition));
            JsonNode answer = broker.send("POST", path(action), body);
            var moves = new Table("TOPIC", "PARTITION", "FROM", "TO", "LAG");
            for (JsonNode each : answer.path("positions")) {
                moves.row(
                        text(each, "topic"),
                        text(each, "partition"),
                        ListCommand.orDash(each, "from"),
                        text(each, "to"),
                        text(each, "lag"));
            }
            moves.print(out());
            out().println(
                            guard.isDryRun()
                                    ? "nothing is changed (--dry-run)"
                                    : "group '" + Printable.line(name) + "' is " + outcome);
            guard.printBounds(this, answer);
        }

        private ObjectNode target() {
            ObjectNode body = ControlClient.MAPPER.createObjectNode();
            if (to.matches("(?i)earliest|latest|next")) {
                return body.put("to", to);
            }
            if (to.matches("[0-9]{1,18}")) {
                return body.put("to", "offset").put("offset", Long.parseLong(to));
            }
            Instant time = Moment.parse(to);
            if (time == null) {
                throw CommandFailure.misused(
                        "--to '"
                                + to
                                + "' is not earliest, latest or an offset, and "
                                + Moment.EXPECTED);
            }
            return body.put("to", "time").put("timestamp", Math.max(0, time.toEpochMilli()));
        }
    }

    @Command(
            name = "reset",
            description = "Moves the positions of a group that has no members.",
            footer = {
                "",
                "  mortise group reset billing --to earliest --dry-run",
                "  mortise group reset billing --to 2h --topic orders"
            })
    static final class Reset extends WithTarget {
        @Override
        void run(ControlClient broker) {
            send(broker, "/reset", "reset");
        }
    }

    @Command(
            name = "create",
            description = "Creates a group at a position, before its consumers start.",
            footer = {"", "  mortise group create billing --topic orders --to 2h"})
    static final class Create extends WithTarget {
        @Override
        void run(ControlClient broker) {
            send(broker, "/create", "created");
        }
    }

    @Command(
            name = "delete-offsets",
            description = "Deletes a group's positions in a topic that it no longer reads.")
    static final class DeleteOffsets extends OfOneGroup {
        @Option(
                names = "--topic",
                required = true,
                paramLabel = "TOPIC",
                description = "The topic.")
        private String topic = "";

        @Mixin private GuardOptions guard = GuardOptions.quiet();

        @Override
        void run(ControlClient broker) {
            ObjectNode body = ControlClient.MAPPER.createObjectNode().put("topic", topic);
            JsonNode answer = broker.send("POST", path("/delete-offsets"), guard.addTo(body));
            out().println(
                            "the positions in %s partitions, with a lag of %s, %s"
                                    .formatted(
                                            text(answer, "partitions"),
                                            text(answer, "lag"),
                                            guard.isDryRun()
                                                    ? "would be deleted; nothing is changed"
                                                            + " (--dry-run)"
                                                    : "are deleted"));
            guard.printBounds(this, answer);
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a group that has no members, with its positions.")
    static final class Delete extends OfOneGroup {
        @Mixin private GuardOptions guard = GuardOptions.quiet();

        @Override
        void run(ControlClient broker) {
            guard.delete(this, broker, path(""), false);
            guard.printOutcome(this, "group '" + Printable.line(name) + "' is deleted");
        }
    }
}
