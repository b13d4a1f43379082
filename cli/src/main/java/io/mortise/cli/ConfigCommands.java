// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code config} commands, which check the broker's configuration. */
@Command(
        name = "config",
        description = "The broker's configuration.",
        mixinStandardHelpOptions = true,
        subcommands = ConfigCommands.Check.class)
final class ConfigCommands {
    private ConfigCommands() {}

    @Command(
            name = "check",
            description =
                    "Reads mortise.yaml and users.yaml and says what is wrong, without starting a"
                            + " broker. Exit code 1: it would not start with them.")
    @SuppressWarnings("UnusedVariable") // shown by the help
    static final class Check extends LauncherCommand {
        @Mixin private LauncherCommand.Directories directories = new LauncherCommand.Directories();
    }
}
