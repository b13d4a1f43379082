// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;

/**
 * Detects the hangs that JUnit's timeout cannot end: a test that ignores the interrupt, a dynamic
 * test, a constructor or an extension.
 */
final class Watchdog implements TestExecutionListener, AutoCloseable {
    private final Deque<TestIdentifier> running = new ConcurrentLinkedDeque<>();
    private final Thread thread;
    private volatile long lastEventNanos = System.nanoTime();

    /**
     * @param limit the longest time in which no test may start or finish
     * @param onHang receives the innermost running test or class, after the threads are printed
     */
    Watchdog(Duration limit, PrintStream log, Consumer<TestIdentifier> onHang) {
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("test-watchdog")
                        .start(() -> watch(limit, log, onHang));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        lastEventNanos = System.nanoTime();
        running.push(test);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        lastEventNanos = System.nanoTime();
        running.remove(test);
    }

    private void watch(Duration limit, PrintStream log, Consumer<TestIdentifier> onHang) {
        TestIdentifier test;
        do {
            try {
                Thread.sleep(limit.dividedBy(20));
            } catch (InterruptedException closed) {
                return;
            }
            test = running.peek();
        } while (test == null || System.nanoTime() - lastEventNanos < limit.toNanos());
        printThreads(log);
        onHang.accept(test);
    }

    /** Only a dump to a file includes the virtual threads. */
    private static void printThreads(PrintStream log) {
        try {
            Path folder = Files.createTempDirectory("threads");
            Path file = folder.resolve("dump");
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(file.toString(), ThreadDumpFormat.TEXT_PLAIN);
            Files.copy(file, log);
            Files.delete(file);
            Files.delete(folder);
        } catch (IOException e) {
            log.println("Cannot print the threads: " + e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
