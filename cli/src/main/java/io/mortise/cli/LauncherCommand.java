// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * A command that the {@code bin/mortise} launcher runs with the broker's classes. The class here
 * only provides its help.
 */
@Command(mixinStandardHelpOptions = true)
abstract class LauncherCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Override
    public final Integer call() {
        String words = spec == null ? "this" : spec.qualifiedName();
        throw CommandFailure.misused("'" + words + "' is run by the launcher bin/mortise");
    }

    /** The options that specify the broker's directories. */
    @SuppressWarnings("UnusedVariable") // shown by the help
    static final class Directories {
        @Option(
                names = "--conf",
                paramLabel = "DIR",
                description = "With mortise.yaml (default: MORTISE_CONF, or conf beside bin).")
        private @Nullable Path conf;

        @Option(
                names = "--data",
                paramLabel = "DIR",
                description = "What the broker keeps (default: MORTISE_DATA, or data beside bin).")
        private @Nullable Path data;

        @Option(
                names = "--plugins",
                paramLabel = "DIR",
                description = "Bundles that come with the broker (default: plugins beside bin).")
        private @Nullable Path plugins;
    }
}
