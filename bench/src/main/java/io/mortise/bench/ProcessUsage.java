// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a process's resource usage from Linux. CPU time is the user and system time of all threads,
 * including GC and JIT.
 */
final class ProcessUsage {
    private static final int UTIME = 11;
    private static final int STIME = 12;
    private static final double TICKS_PER_SECOND = 100.0; // USER_HZ, the same on every Linux

    private ProcessUsage() {}

    /** Returns the CPU time that the process has used, in seconds. */
    static double cpuSeconds(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[UTIME]) + Long.parseLong(fields[STIME])) / TICKS_PER_SECOND;
    }

    /** Returns the sum for processes whose ids are separated by commas. */
    static double cpuSeconds(String pids) throws IOException {
        double seconds = 0;
        for (String pid : pids.split(",", -1)) {
            seconds += cpuSeconds(Long.parseLong(pid));
        }
        return seconds;
    }

    /** Returns the resident set size of the process, in MiB. */
    static long rssMebibytes(long pid) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
            if (line.startsWith("VmRSS:")) {
                return Long.parseLong(line.replaceAll("[^0-9]", "")) / 1024;
            }
        }
        throw new IOException("/proc/" + pid + "/status has no VmRSS");
    }
}
