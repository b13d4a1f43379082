// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import picocli.CommandLine.Command;

/** The {@code cluster} commands. */
@Command(
        name = "cluster",
        description = "A cluster of several brokers.",
        mixinStandardHelpOptions = true,
        subcommands = {
            ClusterStatusCommand.class,
            ClusterKeyCommand.class,
            LocalClusterCommand.class
        })
final class ClusterCommands {
    private ClusterCommands() {}
}
