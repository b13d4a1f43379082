// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A line as a user types it, run by bash. */
final class Command implements AutoCloseable {
    private final Path output = Files.createTempFile("mortise-command", ".txt");
    private final Process process;

    /** Starts it and lets it run. */
    Command(String line) throws IOException {
        process =
                new ProcessBuilder("bash", "-c", "set -o pipefail; " + line)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        process.getOutputStream().close();
    }

    /** Runs it to a good end; what it printed. */
    static List<String> run(String line) throws IOException, InterruptedException {
        try (var command = new Command(line)) {
            assertThat(command.process.waitFor(60, TimeUnit.SECONDS)).as("%s ended", line).isTrue();
            assertThat(command.process.exitValue()).as("%s: %s", line, command.lines()).isZero();
            return command.lines();
        }
    }

    /** The whole lines that it printed so far. */
    List<String> lines() {
        try {
            String text = Files.readString(output);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() throws IOException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        Files.delete(output);
    }
}
