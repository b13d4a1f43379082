// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code retained} commands, which inspect and delete retained MQTT messages. */
@Command(
        name = "retained",
        description = "Retained MQTT messages.",
        mixinStandardHelpOptions = true,
        subcommands = {
            RetainedCommands.List.class,
            RetainedCommands.Show.class,
            RetainedCommands.Delete.class
        })
final class RetainedCommands {
    private RetainedCommands() {}

    @Command(name = "list", description = "Lists retained messages without their values.")
    static final class List extends ListCommand {
        @Parameters(
                paramLabel = "FILTER",
                arity = "0..1",
                description = "An MQTT topic filter (default: #).")
        private String filter = "#";

        List() {
            super("retained", "TOPIC", "QOS", "BYTES", "PUBLISHED", "EXPIRES");
        }

        @Override
        String target() {
            return "/retained?filter=" + encoded(filter);
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {
                text(row, "topic"),
                text(row, "qos"),
                text(row, "valueBytes"),
                time(row, "timestamp"),
                time(row, "expires")
            };
        }
    }

    @Command(name = "show", description = "Shows the retained message of an MQTT topic.")
    static final class Show extends BrokerCommand {
        @Parameters(paramLabel = "TOPIC")
        private String topic = "";

        @Mixin private OutputFormat format = new OutputFormat();

        @Override
        void run(ControlClient broker) {
            JsonNode message = broker.get("/retained/" + encoded(topic));
            if (format.printed(out(), message)) {
                return;
            }
            out().println("topic    " + Printable.line(text(message, "topic")));
            out().println("qos      " + text(message, "qos"));
            out().println("time     " + ListCommand.time(message, "timestamp"));
            out().println("expires  " + ListCommand.time(message, "expires"));
            for (JsonNode header : message.path("headers")) {
                out().println(
                                "header   "
                                        + Printable.line(text(header, "name"))
                                        + "="
                                        + MessageJson.shown(header, "value"));
            }
            out().println("value    " + MessageJson.shown(message, "value"));
        }
    }

    @Command(name = "delete", description = "Deletes the retained messages that match a filter.")
    static final class Delete extends BrokerCommand {
        @Parameters(paramLabel = "FILTER", description = "An MQTT topic, or a filter with + and #.")
        private String filter = "";

        @Mixin private GuardOptions guard = GuardOptions.quiet();

        @Override
        void run(ControlClient broker) {
            JsonNode answer =
                    guard.delete(this, broker, "/retained?filter=" + encoded(filter), false);
            guard.printOutcome(this, "deleted " + text(answer, "deleted"));
        }
    }
}
