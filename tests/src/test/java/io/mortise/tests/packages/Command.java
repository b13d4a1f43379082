// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process, with all that it prints. */
final class Command {
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    private static final List<Command> ALL = new CopyOnWriteArrayList<>();

    private final List<String> words;
    private final Path output;
    private final Process process;

    Command(List<String> words) throws IOException {
        this.words = words;
        this.output = Files.createTempFile(Packages.scratch(), "command", ".log");
        this.process =
                new ProcessBuilder(words)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        process.getOutputStream().close();
        ALL.add(this);
    }

    /** Runs a line of bash on this machine, which must succeed; the arguments are $1, $2, ... */
    static String shell(String line, Object... arguments) throws Exception {
        var words = new ArrayList<>(List.of("bash", "-euo", "pipefail", "-c", line, "-"));
        for (Object argument : arguments) {
            words.add(argument.toString());
        }
        return new Command(words).succeeds();
    }

    String printed() throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    }

    int exitCode() throws Exception {
        assertThat(process.waitFor(PATIENCE)).as("%s ends: %s", words, printed()).isTrue();
        return process.exitValue();
    }

    /** Waits for its end; what it printed. */
    String succeeds() throws Exception {
        assertThat(exitCode()).as("%s: %s%s", words, printed(), logsOfRunning()).isZero();
        return printed();
    }

    /** Waits for its end; what it printed. */
    String fails() throws Exception {
        assertThat(exitCode()).as("%s: %s", words, printed()).isNotZero();
        return printed();
    }

    /** The broker's log says why a client failed. */
    private static String logsOfRunning() throws IOException {
        var logs = new StringBuilder();
        for (Command command : ALL) {
            if (command.process.isAlive()) {
                logs.append("\nStill running: ").append(command.printed());
            }
        }
        return logs.toString();
    }

    /** Waits until it has printed this. */
    Matcher await(String pattern) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        boolean ended = false;
        while (true) {
            Matcher found = Pattern.compile(pattern).matcher(printed());
            if (found.find()) {
                return found;
            }
            assertThat(ended || System.nanoTime() > deadline)
                    .as("no '%s' in: %s", pattern, printed())
                    .isFalse();
            ended = process.waitFor(Duration.ofMillis(50));
        }
    }

    /** What unshare or nsenter has started, once it has. */
    ProcessHandle inner() throws Exception {
        while (process.children().findAny().isEmpty()) {
            assertThat(process.waitFor(Duration.ofMillis(10))).as(printed()).isFalse();
        }
        return process.children().findAny().orElseThrow();
    }

    void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
