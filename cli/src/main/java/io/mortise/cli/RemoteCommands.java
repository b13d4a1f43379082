// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Instant;

/** The {@code remote} commands. */
@Command(
        name = "remote",
        description = "The object store of tiered topics.",
        mixinStandardHelpOptions = true,
        subcommands = {
            RemoteCommands.Status.class,
            RemoteCommands.Sync.class,
            RemoteCommands.Check.class
        })
final class RemoteCommands {
    private RemoteCommands() {}

    @Command(name = "status", description = "Shows whether the store is usable, and what it holds.")
    static final class Status extends BrokerCommand {
        @Override
        void run(ControlClient broker) {
            JsonNode status = broker.get("/remote");
            JsonNode backup = status.path("lastBackupTimestamp");
            out().println("store         " + text(status, "store"));
            out().println("state         " + text(status, "state"));
            if (status.hasNonNull("reason")) {
                out().println("reason        " + text(status, "reason"));
            }
            status.path("warnings").forEach(it -> out().println("warning       " + it.asText()));
            out().println("stored        " + StorageCommands.List.size(status.path("remoteBytes")));
            out().println(
                            "not uploaded  "
                                    + StorageCommands.List.size(status.path("uploadLagBytes")));
            out().println(
                            "last backup   "
                                    + (backup.isNumber()
                                            ? Instant.ofEpochMilli(backup.asLong())
                                            : "none since this node became active"));
        }
    }

    @Command(
            name = "sync",
            description = "Uploads what is due, writes a backup and deletes unneeded objects now.")
    static final class Sync extends BrokerCommand {
        @Option(
                names = "--take-over",
                description =
                        "Ends this broker's fencing, and fences the broker that has claimed the"
                                + " store.")
        private boolean takeOver;

        @Override
        void run(ControlClient broker) {
            JsonNode result = broker.send("POST", "/remote/sync?takeOver=" + takeOver, null);
            out().println(
                            "the object store is up to date; "
                                    + text(result, "deletedObjects")
                                    + " objects were deleted");
        }
    }

    @Command(
            name = "check",
            description =
                    "Downloads and verifies all objects. Exit code 1: one is missing or damaged.")
    static final class Check extends BrokerCommand {
        @Override
        void run(ControlClient broker) {
            JsonNode found = broker.send("POST", "/remote/check", null);
            JsonNode problems = found.path("problems");
            problems.forEach(it -> out().println(it.asText()));
            out().println(
                            "%s objects checked, %s orphans"
                                    .formatted(text(found, "objects"), text(found, "orphans")));
            if (!problems.isEmpty()) {
                throw CommandFailure.refused(
                        problems.size() + " missing or damaged; the listed records are not served");
            }
        }
    }
}
