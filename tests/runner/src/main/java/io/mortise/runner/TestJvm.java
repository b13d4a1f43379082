// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The main class of a test JVM. It runs test classes one after the other and appends a {@link
 * ClassResult} for each to a file. Arguments: that file, a JUnit tag expression, then the class
 * names.
 */
public final class TestJvm {
    /** Begins the line of the log that names the next test class. */
    static final String RUNNING = "Running ";

    /** Begins the line of the log that names a failed test; its stack trace follows. */
    static final String FAILED = "FAILED ";

    /** Begins the line of the log that names a skipped test and the reason. */
    static final String SKIPPED = "SKIPPED ";

    /** Tests may replace {@code System.out}. */
    private static final PrintStream LOG = System.out;

    /** After this time, JUnit interrupts a test that has no {@code @Timeout} of its own. */
    private static final Duration TIMEOUT =
            Duration.ofSeconds(
                    Long.getLong(
                            "mortise.test.timeoutSeconds",
                            Boolean.getBoolean("mortise.deep") ? 7_200 : 600));

    /** After this time, a test that is still running ends the JVM. */
    private static final Duration HANG_LIMIT = TIMEOUT.multipliedBy(3).dividedBy(2);

    private TestJvm() {}

    public static void main(String[] arguments) {
        int status = 0;
        // One session, so that the classes can share servers.
        try (LauncherSession session = LauncherFactory.openSession()) {
            Launcher launcher = session.getLauncher();
            for (String name : List.of(arguments).subList(2, arguments.length)) {
                run(launcher, name, arguments[1], Path.of(arguments[0]));
            }
        } catch (RuntimeException | Error e) {
            status = 1;
            e.printStackTrace(LOG);
        } finally {
            killChildren();
            System.exit(status); // Also ends the threads that a test left behind.
        }
    }

    private static void killChildren() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    private static void run(Launcher launcher, String name, String tagExpression, Path results) {
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(name))
                        .filters(TagFilter.includeTags(tagExpression))
                        .configurationParameter(
                                "junit.jupiter.execution.timeout.default",
                                TIMEOUT.toSeconds() + "s")
                        .configurationParameter(
                                "junit.jupiter.execution.timeout.threaddump.enabled", "true");
        LOG.println(RUNNING + name);
        var counter = new Counter(name);
        Thread runner = Thread.currentThread();
        try (var watchdog =
                new Watchdog(HANG_LIMIT, LOG, test -> abort(test, runner, counter, results))) {
            launcher.execute(request.build(), counter, watchdog);
        }
        Thread.interrupted(); // A test that timed out leaves the flag set.
        append(results, counter.result());
    }

    /** Reports a test that hangs, and ends the JVM without shutdown hooks, which may hang too. */
    private static void abort(TestIdentifier test, Thread runner, Counter counter, Path results) {
        var hang = new TimeoutException("still running after " + HANG_LIMIT.toSeconds() + " s");
        hang.setStackTrace(runner.getStackTrace());
        counter.executionFinished(test, TestExecutionResult.failed(hang));
        append(results, counter.result());
        killChildren();
        Runtime.getRuntime().halt(1);
    }

    private static void append(Path file, ClassResult result) {
        try {
            // Files.writeString would refuse an unpaired surrogate in a failure's message.
            Files.write(file, (result.toLine() + "\n").getBytes(UTF_8), CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Counts the tests of one class. A container that fails or is skipped counts as one test. */
    private static final class Counter implements TestExecutionListener {
        private static final long SLOW_TEST_MILLIS = 1_000;
        private static final int MAX_TEXT_LENGTH = 300;
        private static final TestTag NO_RERUN = TestTag.create("no-rerun");

        private final String className;
        private final List<ClassResult.Failure> failures = new ArrayList<>();
        private final long startNanos = System.nanoTime();
        private final long startCpuMillis = CpuTime.millis();
        private int passed;
        private int skipped;
        private long testStartNanos;

        Counter(String className) {
            this.className = className;
        }

        @Override
        public synchronized void executionStarted(TestIdentifier test) {
            testStartNanos = System.nanoTime();
        }

        @Override
        public synchronized void executionSkipped(TestIdentifier test, String reason) {
            skipped++;
            LOG.println(SKIPPED + describe(test) + ": " + reason);
        }

        @Override
        public synchronized void executionFinished(
                TestIdentifier test, TestExecutionResult result) {
            switch (result.getStatus()) {
                case SUCCESSFUL -> {
                    if (test.isTest()) {
                        passed++;
                        logIfSlow(test);
                    }
                }
                case ABORTED ->
                        executionSkipped(
                                test, result.getThrowable().map(Throwable::getMessage).orElse(""));
                case FAILED -> {
                    failures.add(
                            new ClassResult.Failure(
                                    describe(test),
                                    oneLine(
                                            result.getThrowable()
                                                    .map(Throwable::toString)
                                                    .orElse("")),
                                    !test.getTags().contains(NO_RERUN)));
                    LOG.println(FAILED + describe(test));
                    result.getThrowable().ifPresent(cause -> cause.printStackTrace(LOG));
                }
            }
        }

        private void logIfSlow(TestIdentifier test) {
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - testStartNanos);
            if (millis >= SLOW_TEST_MILLIS) {
                LOG.println("Passed in " + millis + " ms: " + describe(test));
            }
        }

        private String describe(TestIdentifier test) {
            return className + " " + oneLine(test.getLegacyReportingName());
        }

        private static String oneLine(String text) {
            String line = text.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
            return line.substring(0, Math.min(line.length(), MAX_TEXT_LENGTH));
        }

        synchronized ClassResult result() {
            long wallMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            long cpuMillis = Math.max(0, CpuTime.millis() - startCpuMillis);
            return new ClassResult(
                    className, passed, skipped, wallMillis, cpuMillis, List.copyOf(failures));
        }
    }
}
