// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The outcome of a {@link Job}.
 *
 * @param processFailure why the process itself failed, or empty if it exited normally
 */
record JobResult(String name, String processFailure, Path log, List<ClassResult> classes) {
    boolean succeeded() {
        return processFailure.isEmpty() && classes.stream().allMatch(it -> it.failed() == 0);
    }

    /** Returns the failed classes that may run again: none if the process crashed or was killed. */
    List<ClassResult> classesToRerun() {
        if (!processFailure.isEmpty()) {
            return List.of();
        }
        return classes.stream()
                .filter(it -> it.failed() > 0)
                .filter(it -> it.failures().stream().allMatch(ClassResult.Failure::rerunAllowed))
                .toList();
    }

    /** Returns true if the job skipped the test, which is named as in a failure. */
    boolean skipped(String test) {
        return logLines().stream().anyMatch(line -> line.contains(TestJvm.SKIPPED + test + ": "));
    }

    /** Returns the lines of the log. Tests may print bytes that are not UTF-8. */
    List<String> logLines() {
        try {
            return new String(Files.readAllBytes(log), UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
