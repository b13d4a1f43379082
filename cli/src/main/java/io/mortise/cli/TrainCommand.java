// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Path;

/** The help of the {@code train} command, which the launcher runs. */
@Command(
        name = "train",
        description = "Makes the AOT caches in lib/cache, which speed up starts and commands.",
        footer = {
            "",
            "Runs a broker of its own on free ports; yours may run meanwhile.",
            "Packages come with the cache. Without one, a start has it made in the",
            "background, below its data directory."
        })
@SuppressWarnings("UnusedVariable") // shown by the help
final class TrainCommand extends LauncherCommand {
    @Option(
            names = "--plugins",
            paramLabel = "DIR",
            description = "Bundles to train with (default: plugins beside bin).")
    private @Nullable Path plugins;
}
