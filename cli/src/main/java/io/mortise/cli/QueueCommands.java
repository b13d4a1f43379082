// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code queue} commands, which inspect, replay and purge queues. */
@Command(
        name = "queue",
        description = "AMQP's queues and MQTT's shared subscriptions.",
        mixinStandardHelpOptions = true,
        subcommands = {
            QueueCommands.List.class,
            QueueCommands.Peek.class,
            QueueCommands.Replay.class,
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

        @Override
        void run(ControlClient broker) {
            JsonNode body = ControlClient.MAPPER.createObjectNode().put("limit", limit);
            JsonNode answer = broker.send("POST", "/queues/" + encoded(name) + "/replay", body);
            out().println("replayed " + text(answer, "replayed"));
            answer.path("skippedBecause")
                    .properties()
                    .forEach(
                            it ->
                                    out().println(
                                                    "skipped "
                                                            + it.getValue()
                                                            + ": "
                                                            + Printable.line(it.getKey())));
        }
    }

    @Command(
            name = "purge",
            description = "Drops the messages that wait in a queue; those with consumers stay.")
    static final class Purge extends BrokerCommand {
        @Parameters(paramLabel = "NAME")
        private String name = "";

        @Override
        void run(ControlClient broker) {
            JsonNode answer = broker.send("POST", "/queues/" + encoded(name) + "/purge", null);
            out().println("purged " + text(answer, "purged"));
        }
    }
}
