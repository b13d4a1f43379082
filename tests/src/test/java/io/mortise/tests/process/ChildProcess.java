// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A program that a test runs. Its output and errors go to one file. */
public class ChildProcess implements AutoCloseable {
    private static final Duration SHELL_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final List<String> command;
    private final Path log;
    private final boolean deletesLog;
    private final Duration timeout;
    private final Process process;

    /**
     * Starts a program.
     *
     * @param log the file for the output, or null for a temporary file that {@link #close} deletes
     * @param timeout the maximum time to wait for output or for the exit
     */
    public ChildProcess(ProcessBuilder builder, @Nullable Path log, Duration timeout)
            throws IOException {
        this(builder, log, timeout, false);
    }

    /** Starts a program whose input, if kept open, ends when the test's JVM exits. */
    protected ChildProcess(
            ProcessBuilder builder, @Nullable Path log, Duration timeout, boolean keepsInputOpen)
            throws IOException {
        this.command = builder.command();
        this.log = log == null ? Files.createTempFile("mortise-process", ".log") : log;
        this.deletesLog = log == null;
        this.timeout = timeout;
        this.process = builder.redirectErrorStream(true).redirectOutput(this.log.toFile()).start();
        if (!keepsInputOpen) {
            process.getOutputStream().close();
        }
    }

    /** Starts a command line in bash, as a user would type it. */
    public static ChildProcess bash(String line) throws IOException {
        return new ChildProcess(
                new ProcessBuilder("bash", "-c", "set -o pipefail; " + line), null, SHELL_TIMEOUT);
    }

    /**
     * Runs a command line in bash, asserts that it succeeds, and returns the complete lines of its
     * output.
     */
    public static List<String> run(String line) throws IOException, InterruptedException {
        try (ChildProcess shell = bash(line)) {
            shell.succeeds();
            return shell.lines();
        }
    }

    public final Process process() {
        return process;
    }

    /** Returns the output so far. */
    public final String output() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the complete lines of the output so far. */
    public final List<String> lines() {
        String text = output();
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    /** Waits until the output contains a match of the regular expression. */
    public final Matcher await(String regex) throws InterruptedException {
        Pattern pattern = Pattern.compile(regex);
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean exited = false;
        while (true) {
            Matcher found = pattern.matcher(output());
            if (found.find()) {
                return found;
            }
            assertThat(exited || System.nanoTime() > deadline)
                    .as(() -> "no '" + regex + "' from " + this)
                    .isFalse();
            exited = process.waitFor(POLL_INTERVAL);
        }
    }

    /** Waits for the program to exit and returns its exit code. */
    public final int exitCode() throws InterruptedException {
        assertThat(process.waitFor(timeout)).as(() -> "exit of " + this).isTrue();
        return process.exitValue();
    }

    /** Waits for the program to exit, asserts that it succeeded, and returns its output. */
    public final String succeeds() throws InterruptedException {
        assertThat(exitCode()).as(this::toString).isZero();
        return output();
    }

    /** Waits for the program to exit, asserts that it failed, and returns its output. */
    public final String fails() throws InterruptedException {
        assertThat(exitCode()).as(this::toString).isNotZero();
        return output();
    }

    /** Kills the program and its descendants, and returns when the program has exited. */
    @Override
    public final void close() {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        descendants.forEach(ProcessHandle::destroyForcibly);
        try {
            if (deletesLog) {
                Files.deleteIfExists(log);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the command and its output, for the messages of failed assertions. */
    @Override
    public String toString() {
        return command + ": " + output();
    }
}
