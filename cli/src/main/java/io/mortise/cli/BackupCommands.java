// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** The {@code backup} commands. Those that need no broker are run by the launcher. */
@Command(
        name = "backup",
        description = "Copies of everything, made while the broker runs.",
        mixinStandardHelpOptions = true,
        subcommands = {
            BackupCommands.Create.class,
            BackupCommands.Verify.class,
            BackupCommands.Restore.class
        })
final class BackupCommands {
    private BackupCommands() {}

    @Command(name = "create", description = "Writes metadata and logs into one file.")
    static final class Create extends BrokerCommand {
        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

        @Parameters(
                paramLabel = "FILE|DIR",
                description =
                        "The file, which must not exist; or a directory to put it in. With --url,"
                                + " the file's absolute path on the broker's machine.")
        private Path place = Path.of("");

        @Option(
                names = "--local-only",
                description =
                        "Omits the records that are in the object store. A restore then needs that"
                                + " store.")
        private boolean localOnly;

        @Option(
                names = "--skip-unavailable",
                description =
                        "Omits and names the records of journal groups that cannot be read, instead"
                                + " of failing.")
        private boolean skipUnavailable;

        @Override
        void run(ControlClient broker) {
            Path file = broker.isRemote() ? place : place.toAbsolutePath().normalize();
            if (!broker.isRemote() && Files.isDirectory(file)) {
                String cluster = text(broker.get("/cluster"), "clusterId");
                file =
                        file.resolve(
                                "mortise-%s-%s.backup"
                                        .formatted(cluster, TIME.format(Instant.now())));
            }
            var body = ControlClient.MAPPER.createObjectNode().put("file", file.toString());
            if (localOnly) {
                body.put("localOnly", true);
            }
            if (skipUnavailable) {
                body.put("skipUnavailable", true);
            }
            JsonNode made = broker.send("POST", "/backups", body);
            out().println(
                            "backup %s: %s logs, %s batches, %s bytes"
                                    .formatted(
                                            text(made, "file"),
                                            text(made, "logs"),
                                            text(made, "batches"),
                                            text(made, "bytes")));
            made.path("gaps").forEach(it -> out().println("not in the backup: " + it.asText()));
            made.path("leftOut")
                    .forEach(
                            topic ->
                                    out().println(
                                                    "records of topic '%s' are not in it: its"
                                                                    .formatted(topic.asText())
                                                            + " storage engine keeps none over a"
                                                            + " restart"));
        }
    }

    @Command(
            name = "verify",
            description = "Checks every checksum and batch of a backup; no broker is needed.")
    @SuppressWarnings("UnusedVariable") // shown by the help
    static final class Verify extends LauncherCommand {
        @Parameters(paramLabel = "FILE", arity = "0..1")
        private Path file = Path.of("");

        @Option(
                names = "--remote",
                description =
                        "Uses the newest backup in the object store of mortise.yaml, in place of a"
                                + " file.")
        private boolean remote;

        @Mixin private LauncherCommand.Directories directories = new LauncherCommand.Directories();
    }

    @Command(
            name = "restore",
            description = "Makes a data directory of a backup; no broker may run there.")
    @SuppressWarnings("UnusedVariable") // shown by the help
    static final class Restore extends LauncherCommand {
        @Parameters(paramLabel = "FILE", arity = "0..1")
        private Path file = Path.of("");

        @Option(
                names = "--remote",
                description =
                        "Uses the newest backup in the object store of mortise.yaml, in place of a"
                                + " file.")
        private boolean remote;

        @Option(
                names = "--take-over",
                description =
                        "Required with --remote: the restore fences any broker that still uses the"
                                + " store.")
        private boolean takeOver;

        @Mixin private LauncherCommand.Directories directories = new LauncherCommand.Directories();
    }
}
