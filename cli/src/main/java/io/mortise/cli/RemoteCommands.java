// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
            RemoteCommands.Check.class,
            RemoteCommands.Rebuild.class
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
            if (status.path("packedBytes").asLong() > 0) {
                out().println(
                                "in packs      "
                                        + StorageCommands.List.size(status.path("packedBytes")));
            }
            JsonNode sparedEnd = status.path("sparedEndTimestamp");
            if (status.path("sparedBytes").asLong() > 0) {
                out().println(
                                "spared        "
                                        + StorageCommands.List.size(status.path("sparedBytes"))
                                        + " in journal groups, from before a start of all members"
                                        + (sparedEnd.isNumber()
                                                ? ", until "
                                                        + Instant.ofEpochMilli(sparedEnd.asLong())
                                                : ""));
            }
            out().println(
                            "last backup   "
                                    + (backup.isNumber()
                                            ? Instant.ofEpochMilli(backup.asLong())
                                            : "none since this node became active"));
            JsonNode graceEnd = status.path("graceEndTimestamp");
            if (graceEnd.isNumber()) {
                out().println(
                                "grace period  older objects are kept until "
                                        + Instant.ofEpochMilli(graceEnd.asLong())
                                        + ", or the next 'mortise remote sync'");
            }
        }
    }

    @Command(
            name = "sync",
            description =
                    "Uploads what is due, writes a backup and deletes unneeded objects now. Ends"
                            + " the grace period after a start.")
    static final class Sync extends BrokerCommand {
        @Option(
                names = "--take-over",
                description =
                        "Ends this broker's fencing, and fences the broker that has claimed the"
                                + " store.")
        private boolean takeOver;

        @Option(
                names = "--skip-lost",
                description =
                        "Gives up the records of missing or damaged packs for good, so that readers"
                                + " and uploads continue.")
        private boolean skipLost;

        @Mixin private GuardOptions guard = GuardOptions.quiet();

        @Override
        void run(ControlClient broker) {
            if (guard.isUsed() && !skipLost && !takeOver) {
                throw CommandFailure.misused(
                        "--dry-run needs --skip-lost or --take-over, and so does --confirm");
            }
            JsonNode fencing =
                    takeOver && guard.isDryRun()
                            ? previewTakeOver(broker)
                            : MissingNode.getInstance();
            if (skipLost) {
                LossPreview.print(this, broker, null, guard, fencing);
            } else if (guard.isDryRun()) {
                out().println("Nothing was changed. To proceed, omit --dry-run");
                guard.printBounds(this, fencing);
            }
            if (!guard.isDryRun()) {
                sync(broker);
            }
        }

        private JsonNode previewTakeOver(ControlClient broker) {
            JsonNode preview =
                    broker.send(
                            "POST",
                            "/remote/sync?takeOver=true",
                            guard.addTo(ControlClient.MAPPER.createObjectNode()));
            preview.at("/loss/findings").forEach(it -> out().println(it.asText()));
            return preview;
        }

        private void sync(ControlClient broker) {
            JsonNode result =
                    showWarning(
                            broker.send(
                                    "POST",
                                    "/remote/sync?takeOver="
                                            + takeOver
                                            + (skipLost ? "&skipLost=true" : ""),
                                    guard.isUsed()
                                            ? guard.addTo(ControlClient.MAPPER.createObjectNode())
                                            : null));
            result.path("lost").forEach(it -> out().println("lost: " + it.asText()));
            if (skipLost) {
                out().println(text(result, "lostRecords") + " records were given up");
            }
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
                        problems.size()
                                + " missing or damaged; the listed records are not served. For an"
                                + " index, see 'mortise remote rebuild'; for a pack, 'mortise"
                                + " remote sync --skip-lost --dry-run'");
            }
        }
    }

    @Command(
            name = "rebuild",
            description =
                    "Rebuilds lost indexes from the data objects. Without --apply, it only shows"
                            + " what it would do.")
    static final class Rebuild extends BrokerCommand {
        @Option(names = "--topic", paramLabel = "NAME", description = "Examines only this topic.")
        private @Nullable String topic;

        @Option(names = "--apply", description = "Writes the indexes.")
        private boolean apply;

        @Option(
                names = "--take-over",
                description =
                        "Required if this broker is fenced: fences the broker that has claimed the"
                                + " store.")
        private boolean takeOver;

        @Option(
                names = "--force",
                description =
                        "Accepts an index that differs from the lost one. Readers then skip its"
                                + " missing offsets.")
        private boolean force;

        @Mixin private GuardOptions guard = GuardOptions.quiet();

        @Override
        void run(ControlClient broker) {
            apply &= !guard.isDryRun();
            var body =
                    ControlClient.MAPPER
                            .createObjectNode()
                            .put("apply", apply)
                            .put("takeOver", takeOver)
                            .put("force", force);
            if (topic != null) {
                body.put("topic", topic);
            }
            JsonNode report = broker.send("POST", "/remote/rebuild", guard.addTo(body));
            if (takeOver && !apply) {
                report.at("/loss/findings").forEach(it -> out().println(it.asText()));
            }
            guard.printBounds(this, report);
            JsonNode partitions = report.path("partitions");
            boolean fenced = report.path("fenced").asBoolean();
            partitions.forEach(this::print);
            if (partitions.isEmpty()) {
                out().println(
                                "no index needs to be rebuilt"
                                        + (fenced && !apply
                                                ? ". To end this broker's fencing, run 'mortise"
                                                        + " remote sync --take-over'"
                                                : ""));
            } else if (apply) {
                out().println("rebuilt indexes: " + partitions.size());
            } else {
                boolean complete =
                        partitions.valueStream().allMatch(it -> it.path("complete").asBoolean());
                if (fenced) {
                    out().println(
                                    "This broker is fenced; first check the cause with 'mortise"
                                        + " remote status'. A take-over fences any other broker,"
                                        + " and deletes its records after a day. To keep those of"
                                        + " its last backup, use 'mortise backup restore --remote'"
                                        + " instead.");
                }
                out().println(
                                "Nothing was changed. To rebuild, add --apply"
                                        + (fenced ? " --take-over" : "")
                                        + (complete ? "" : " --force"));
            }
        }

        private void print(JsonNode row) {
            out().println(
                            "topic '%s' partition %s of tenant '%s': %s"
                                    .formatted(
                                            text(row, "topic"),
                                            text(row, "partition"),
                                            text(row, "tenant"),
                                            text(row, "fault")));
            out().println(
                            "  found %s of %s; %s"
                                    .formatted(
                                            StorageCommands.List.size(row.path("bytes")),
                                            StorageCommands.List.size(row.path("previousBytes")),
                                            row.path("complete").asBoolean()
                                                    ? "no record is lost"
                                                    : "the records differ. In a compacted topic,"
                                                            + " keys may lose their values, or get"
                                                            + " older or deleted ones back"));
            if (!row.path("gaps").isEmpty()) {
                out().println("  " + text(row, "missingOffsets") + " offsets are in no object");
            }
            for (JsonNode gap : row.path("gaps")) {
                out().println(
                                "  missing: offsets "
                                        + gap.path("from").asLong()
                                        + " to "
                                        + (gap.path("to").asLong() - 1));
            }
        }
    }
}
