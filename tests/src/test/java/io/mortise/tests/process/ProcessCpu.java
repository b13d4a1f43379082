// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Reads the CPU time of a JVM's threads from Linux's scheduler. */
public final class ProcessCpu {
    private ProcessCpu() {}

    /** Returns the nanoseconds of the JIT compilers, which are busy for longer than a test runs. */
    public static long compilerNanos(long pid) throws IOException {
        return nanos(pid, true);
    }

    /** Like {@link #workNanos}, but with the threads that have ended, and only to about 10 ms. */
    public static long totalWorkNanos(long pid) throws IOException {
        Duration total =
                ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow();
        return total.toNanos() - compilerNanos(pid);
    }

    /** Returns the nanoseconds of all other live threads. */
    public static long workNanos(long pid) throws IOException {
        return nanos(pid, false);
    }

    private static long nanos(long pid, boolean compilers) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/%d/task".formatted(pid)))) {
            return threads.mapToLong(it -> nanos(it, compilers)).sum();
        }
    }

    private static long nanos(Path thread, boolean compilers) {
        try {
            return Files.readString(thread.resolve("comm")).contains("CompilerThre") == compilers
                    ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0])
                    : 0;
        } catch (IOException ended) {
            return 0;
        }
    }
}
