// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The help of the {@code start} command, which the launcher runs. */
@Command(
        name = "start",
        description = "Runs the broker in the foreground; Ctrl-C stops it.",
        footer = {
            "",
            "Ports, topics' defaults and everything else: mortise.yaml.",
            "Environment: JAVA_HOME (25 or later), MORTISE_CONF, MORTISE_DATA,",
            "MORTISE_JAVA_OPTS (more JVM options)."
        })
@SuppressWarnings("UnusedVariable") // shown by the help
final class StartCommand extends LauncherCommand {
    @Mixin private LauncherCommand.Directories directories = new LauncherCommand.Directories();
}
