// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.listener;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.TestTools;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the programs that {@code ./mortise test} installs. */
final class Programs {
    private Programs() {}

    record Result(int exit, String output) {}

    /** Starts one in {@code folder}; what it prints goes to the file NAME.log there. */
    static Process start(Path folder, String program, List<String> arguments) throws IOException {
        return builder(folder, program, arguments)
                .redirectOutput(folder.resolve(program + ".log").toFile())
                .start();
    }

    /** Runs a line whose words have no blanks in them. */
    static Result attempt(Path folder, String line) throws IOException, InterruptedException {
        List<String> words = List.of(line.split(" +"));
        Process process = builder(folder, words.getFirst(), words.subList(1, words.size())).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }

    /** The same, which must end well; gives what it printed. */
    static String run(Path folder, String line) throws IOException, InterruptedException {
        Result result = attempt(folder, line);
        assertThat(result.exit()).as("%s: %s", line, result.output()).isZero();
        return result.output();
    }

    static void stop(Process process) throws InterruptedException {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().waitFor();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    private static ProcessBuilder builder(Path folder, String program, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(TestTools.program(program).toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    }
}
