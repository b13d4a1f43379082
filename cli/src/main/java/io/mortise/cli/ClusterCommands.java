// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster} commands. */
@Command(
        name = "cluster",
        description = "A cluster of several brokers.",
        mixinStandardHelpOptions = true,
        subcommands = {
            ClusterStatusCommand.class,
            ClusterRemoveCommand.class,
            ClusterPromoteCommand.class,
            ClusterCommands.Recover.class,
            ClusterKeyCommand.class,
            LocalClusterCommand.class
        })
final class ClusterCommands {
    private ClusterCommands() {}

    @Command(
            name = "recover",
            description = {
                "Turns a stopped member into a single node, after a majority of the members is"
                        + " lost.",
                "Messages that only the other members have are lost, and those must return with"
                        + " empty data directories."
            })
    @SuppressWarnings("UnusedVariable") // shown by the help
    static final class Recover extends LauncherCommand {
        @Option(
                names = "--force",
                description =
                        "Recovers. Without it, prints the term and index by which to choose among"
                                + " the surviving nodes, and exits with 1.")
        private boolean force;

        @Option(
                names = "--drill",
                description =
                        "Recovers a copy of a standby's data while its cluster runs. The result"
                                + " runs no connector, and does not write to the object store.")
        private boolean drill;

        @Mixin private LauncherCommand.Directories directories = new LauncherCommand.Directories();
    }
}
