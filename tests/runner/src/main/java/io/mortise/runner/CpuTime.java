// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Measures the CPU time of this process and its descendants with Linux's {@code /proc}. */
final class CpuTime {
    private static final int MILLIS_PER_TICK = 10;

    /** Fields after the command name: utime, stime, and those of the children that have exited. */
    private static final int FIRST_TIME_FIELD = 11;

    private static final int TIME_FIELDS = 4;

    private CpuTime() {}

    static long millis() {
        ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), self.descendants()).mapToLong(CpuTime::millis).sum();
    }

    private static long millis(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "))
                    .skip(FIRST_TIME_FIELD)
                    .limit(TIME_FIELDS)
                    .mapToLong(ticks -> Long.parseLong(ticks) * MILLIS_PER_TICK)
                    .sum();
        } catch (IOException exited) {
            return 0;
        }
    }
}
