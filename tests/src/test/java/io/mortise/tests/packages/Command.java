// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.process.ChildProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A process of a package test, whose failure also shows the output of those that still run. */
final class Command extends ChildProcess {
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private static final List<Command> ALL = new CopyOnWriteArrayList<>();

    Command(List<String> words) throws IOException {
        super(
                new ProcessBuilder(words),
                Files.createTempFile(Packages.scratch(), "command", ".log"),
                TIMEOUT);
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

    /**
     * Adds the output of the running processes, because a broker's log says why a client failed.
     */
    @Override
    public String toString() {
        var text = new StringBuilder(super.toString());
        for (Command command : ALL) {
            if (command.process().isAlive()) {
                text.append("\nStill running: ").append(command.output());
            }
        }
        return text.toString();
    }

    /** What unshare or nsenter has started, once it has. */
    ProcessHandle inner() throws Exception {
        while (process().children().findAny().isEmpty()) {
            assertThat(process().waitFor(Duration.ofMillis(10))).as(output()).isFalse();
        }
        return process().children().findAny().orElseThrow();
    }

    void kill() {
        process().descendants().forEach(ProcessHandle::destroyForcibly);
        process().onExit().join();
    }
}
