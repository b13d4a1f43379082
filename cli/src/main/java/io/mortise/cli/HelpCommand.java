// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.util.List;
import java.util.concurrent.Callable;

/** {@code help [WORD...]}: the same as {@code WORD... --help}. */
@Command(name = "help", description = "Shows the help of a command: mortise help topic create.")
final class HelpCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "COMMAND", arity = "0..*")
    private List<String> words = List.of();

    @Override
    public Integer call() {
        if (spec == null) {
            throw new IllegalStateException("the command was not created by picocli");
        }
        CommandLine command = spec.parent().commandLine();
        for (String word : words) {
            CommandLine next = command.getSubcommands().get(word);
            if (next == null) {
                throw CommandFailure.misused(UnknownWord.message(command, word));
            }
            command = next;
        }
        command.usage(spec.commandLine().getOut());
        return 0;
    }
}
