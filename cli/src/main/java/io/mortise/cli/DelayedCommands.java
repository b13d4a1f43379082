// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code delayed} commands, which inspect and cancel delayed messages. */
@Command(
        name = "delayed",
        description = "Messages that enter their topic when they are due.",
        mixinStandardHelpOptions = true,
        subcommands = {
            DelayedCommands.List.class,
            DelayedCommands.Show.class,
            DelayedCommands.Cancel.class
        })
final class DelayedCommands {
    private DelayedCommands() {}

    @Command(name = "list", description = "Lists the topics that have delayed messages.")
    static final class List extends ListCommand {
        List() {
            super("delayed", "TOPIC", "DELAYED", "UNDECIDED", "NEXT DUE");
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {
                text(row, "topic"),
                text(row, "delayed"),
                text(row, "undecided"),
                time(row, "nextDue")
            };
        }
    }

    @Command(name = "show", description = "Lists a topic's delayed messages by due time.")
    static final class Show extends ListCommand {
        private static final int SHOWN_BYTES = 200;

        @Parameters(paramLabel = "TOPIC")
        private String topic = "";

        Show() {
            super("messages", "ID", "DUE", "PARTITION", "KEY", "BYTES", "VALUE");
        }

        @Override
        String target() {
            return "/delayed/" + encoded(topic) + "?valueBytes=" + SHOWN_BYTES;
        }

        @Override
        Object[] cells(JsonNode row) {
            return new Object[] {
                text(row, "id"),
                time(row, "due"),
                text(row, "partition"),
                MessageJson.shown(row, "key"),
                orDash(row, "valueBytes"),
                MessageJson.shown(row, "value")
            };
        }
    }

    @Command(name = "cancel", description = "Discards one delayed message of a topic, or all.")
    static final class Cancel extends BrokerCommand {
        @Parameters(index = "0", paramLabel = "TOPIC")
        private String topic = "";

        @Parameters(
                index = "1",
                paramLabel = "ID",
                arity = "0..1",
                description = "As 'mortise delayed show' prints it.")
        private @Nullable Long id;

        @Option(names = "--all", description = "All delayed messages of the topic.")
        private boolean all;

        @Mixin private GuardOptions guard = GuardOptions.quiet();

        @Override
        void run(ControlClient broker) {
            if (all == (id != null)) {
                throw CommandFailure.misused("give either the ID of a message or --all");
            }
            JsonNode answer =
                    guard.delete(
                            this,
                            broker,
                            "/delayed/" + encoded(topic) + (all ? "" : "/" + id),
                            false);
            guard.printOutcome(this, "cancelled " + text(answer, "cancelled"));
        }
    }
}
