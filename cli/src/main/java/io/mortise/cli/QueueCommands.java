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

import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** The {@code queue} commands, which manage queues and their messages. */
@Command(
        name = "queue",
        description = "AMQP's queues and MQTT's shared subscriptions.",
        mixinStandardHelpOptions = true,
        subcommands = {
            QueueCommands.List.class,
            QueueCommands.Create.class,
            QueueCommands.Delete.class,
            QueueCommands.Peek.class,
            QueueCommands.Replay.class,
            QueueCommands.Move.class,
            QueueImportCommand.class,
            QueueCommands.Purge.class
        })
final class QueueCommands {
    private QueueCommands() {}

    @Command(name = "list", description = "Lists queues with their messages and consumers.")
    static final class List extends ListCommand {
        List() {
            super(
                    "queues",
                    "NAME",
                    "READY",
                    "UNACKED",
                    "DELAYED",
                    "DEAD",
                    "CONSUMERS",
                    "OLDEST",
                    "DURABLE");
        }

        @Override
        Object[] cells(JsonNode queue) {
            return new Object[] {
                text(queue, "name"),
                text(queue, "ready"),
                text(queue, "unacknowledged"),
                text(queue, "delayed"),
                text(queue, "dead"),
                text(queue, "consumers"),
                time(queue, "oldest"),
                queue.path("durable").asBoolean() ? "yes" : "no"
            };
        }
    }

    @Command(name = "peek", description = "Shows the first messages of a queue, and takes none.")
    static final class Peek extends BrokerCommand {
        private static final int SHOWN_BYTES = 200;

        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(
                names = {"-n", "--limit"},
                paramLabel = "N",
                description = "At most so many (default: 10).")
        private int limit = 10;

        @Override
        void run(ControlClient broker) {
            String path =
                    "/queues/"
                            + encoded(name)
                            + "/messages?limit="
                            + limit
                            + "&valueBytes="
                            + SHOWN_BYTES;
            var table = new Table("TIME", "DIED IN", "REASON", "BYTES", "VALUE");
            for (JsonNode each : broker.get(path).path("messages")) {
                table.row(
                        ListCommand.time(each, "timestamp"),
                        ListCommand.orDash(each.path("death"), "queue"),
                        ListCommand.orDash(each.path("death"), "reason"),
                        text(each, "valueBytes"),
                        MessageJson.shown(each, "value"));
            }
            table.print(out());
        }
    }

    @Command(
            name = "replay",
            description = "Sends the dead letters in a queue back to the queues where they died.")
    static final class Replay extends BrokerCommand {
        @Parameters(paramLabel = "NAME", description = "The queue that holds the dead letters.")
        private String name = "";

        @Option(
                names = {"-n", "--limit"},
                paramLabel = "N",
                description = "At most so many (default: all).")
        private @Nullable Long limit;

        @Mixin private GuardOptions guard = new GuardOptions();

        @Override
        void run(ControlClient broker) {
            JsonNode body =
                    guard.addTo(ControlClient.MAPPER.createObjectNode().put("limit", limit));
            JsonNode answer = broker.send("POST", "/queues/" + encoded(name) + "/replay", body);
            print(this, guard, answer, "replayed", "replayed");
        }
    }

    private static void print(
            BrokerCommand command,
            GuardOptions guard,
            JsonNode answer,
            String member,
            String verb) {
        String count = answer.path(member).asText();
        command.out()
                .println(
                        guard.isDryRun()
                                ? count + " would be " + verb + "; nothing is changed (--dry-run)"
                                : verb + " " + count);
        printExceptions(answer, command.out());
        guard.printBounds(command, answer);
    }

    private static void printExceptions(JsonNode answer, PrintWriter out) {
        if (answer.has("duplicated")) {
            out.println(
                    answer.path("duplicated")
                            + " of them had expired or been purged here meanwhile");
        }
        answer.path("skippedBecause")
                .properties()
                .forEach(
                        it ->
                                out.println(
                                        "skipped "
                                                + it.getValue()
                                                + ": "
                                                + Printable.line(it.getKey())));
    }

    @Command(name = "create", description = "Creates a durable AMQP queue.")
    static final class Create extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(
                names = "--argument",
                paramLabel = "KEY=VALUE",
                description =
                        "An argument of the queue, such as x-max-length=1000. May be repeated.")
        private Map<String, String> arguments = new LinkedHashMap<>();

        @Override
        void run(ControlClient broker) {
            ObjectNode queue = ControlClient.MAPPER.createObjectNode().put("name", name);
            TypedValues.putAll(arguments, queue.putObject("arguments"));
            boolean created =
                    broker.send("PUT", "/topology/queues", queue).path("changed").asBoolean();
            out().println(
                            "queue '"
                                    + Printable.line(name)
                                    + (created ? "' is created" : "' exists already"));
        }
    }

    @Command(name = "delete", description = "Deletes a durable AMQP queue with its bindings.")
    static final class Delete extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Option(
                names = "--force",
                description = "Deletes it although it has messages or consumers.")
        private boolean force;

        @Mixin private GuardOptions guard = new GuardOptions();

        @Override
        void run(ControlClient broker) {
            JsonNode queue = broker.get("/queues/" + encoded(name));
            long messages =
                    Stream.of("ready", "unacknowledged", "delayed", "dead")
                            .mapToLong(it -> queue.path(it).asLong())
                            .sum();
            out().printf(
                            "queue '%s' has %d messages and %d consumers%n",
                            Printable.line(name), messages, queue.path("consumers").asInt());
            ObjectNode request = ControlClient.MAPPER.createObjectNode().put("name", name);
            String path = "/topology/queues/delete" + (force ? "" : "?ifUnused=true");
            JsonNode answer =
                    guard.send(this, broker, "POST", path, guard.addTo(request, force, true));
            if (guard.isDryRun()) {
                return;
            } else if (!answer.path("changed").asBoolean()) {
                throw CommandFailure.refused(
                        "only durable AMQP queues can be deleted; others belong to their clients");
            }
            out().println("queue '" + Printable.line(name) + "' is deleted");
        }
    }

    /** The base class of commands that take all or some of the ready messages. */
    @Command
    abstract static class OfMessages extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        String name = "";

        @Option(
                names = {"-n", "--limit"},
                paramLabel = "N",
                description = "Only the oldest N (default: all).")
        @Nullable Long limit;

        @Option(
                names = "--before",
                paramLabel = "TIME",
                description =
                        "Only those published before a time (2026-12-19T18:00:00Z) or a while ago"
                                + " (10m, 2h, 7d).")
        @Nullable String before;

        @Mixin GuardOptions guard = new GuardOptions();

        final ObjectNode selection() {
            Instant time = before == null ? null : Moment.parse(before);
            if (before != null && time == null) {
                throw CommandFailure.misused("--before '" + before + "' is " + Moment.EXPECTED);
            }
            return ControlClient.MAPPER
                    .createObjectNode()
                    .put("limit", limit)
                    .put("before", time == null ? null : time.toEpochMilli());
        }

        final void send(
                ControlClient broker, String action, ObjectNode body, String member, String verb) {
            String path = "/queues/" + encoded(name) + "/" + action;
            print(this, guard, broker.send("POST", path, guard.addTo(body)), member, verb);
        }
    }

    @Command(
            name = "move",
            description = "Moves the messages that wait in an AMQP queue to another one.")
    static final class Move extends OfMessages {
        @Option(
                names = "--to",
                required = true,
                paramLabel = "QUEUE",
                description = "The queue that receives them.")
        private String target = "";

        @Option(
                names = "--force",
                description =
                        "Accepts that messages can be lost in that queue, or that this one has"
                                + " consumers.")
        private boolean force;

        @Override
        void run(ControlClient broker) {
            send(
                    broker,
                    "move",
                    selection().put("to", target).put("force", force),
                    "moved",
                    "moved");
        }
    }

    @Command(
            name = "purge",
            description = "Drops the messages that wait in a queue; those with consumers stay.")
    static final class Purge extends OfMessages {
        @Override
        void run(ControlClient broker) {
            if (limit != null || before != null || guard.isUsed()) {
                // An older broker does not know this route, and so cannot purge everything instead.
                send(broker, "discard", selection(), "discarded", "purged");
                return;
            }
            JsonNode answer = broker.send("POST", "/queues/" + encoded(name) + "/purge", null);
            out().println("purged " + text(answer, "purged"));
        }
    }
}
