// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.process.ChildProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the programs that {@code ./mortise test} installs. */
public final class Programs {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private Programs() {}

    public record Result(int exit, String output) {}

    /** Starts one in {@code folder}; what it prints goes to the file NAME.log there. */
    static ChildProcess start(Path folder, String program, List<String> arguments)
            throws IOException {
        return new ChildProcess(
                builder(folder, program, arguments), folder.resolve(program + ".log"), TIMEOUT);
    }

    /** Runs a line whose words have no blanks in them. */
    public static Result attempt(Path folder, String line)
            throws IOException, InterruptedException {
        List<String> words = List.of(line.split(" +"));
        ProcessBuilder builder = builder(folder, words.getFirst(), words.subList(1, words.size()));
        try (var process = new ChildProcess(builder, null, TIMEOUT)) {
            return new Result(process.exitCode(), process.output());
        }
    }

    /** The same, which must end well; gives what it printed. */
    public static String run(Path folder, String line) throws IOException, InterruptedException {
        Result result = attempt(folder, line);
        assertThat(result.exit()).as("%s: %s", line, result.output()).isZero();
        return result.output();
    }

    private static ProcessBuilder builder(Path folder, String program, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(TestTools.program(program).toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command).directory(folder.toFile());
    }
}
