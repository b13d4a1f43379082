// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.sun.management.OperatingSystemMXBean;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Measures the resource usage of this process. */
public final class Usage {
    private static final double MIB = 1 << 20;

    private Usage() {}

    /** Returns the total CPU time of all threads. */
    public static long cpuNanos() {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return system.getProcessCpuTime();
    }

    public static int descriptors() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return (int) open.count();
        }
    }

    public static double heapMebibytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MIB;
    }

    public static double directMebibytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(it -> it.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum()
                / MIB;
    }

    /** Returns a value from /proc/self/status or /proc/self/io, in the unit of that file. */
    public static long line(String file, String key) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self", file))) {
            if (line.startsWith(key + ":")) {
                return Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        throw new IOException("/proc/self/" + file + " has no " + key);
    }

    /** Drops the page cache. Returns false if this process lacks the permission. */
    public static boolean dropCaches() throws IOException, InterruptedException {
        new ProcessBuilder("sync").start().waitFor();
        try {
            Files.writeString(Path.of("/proc/sys/vm/drop_caches"), "1");
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Returns the number of bytes that a directory occupies on disk. */
    public static long occupied(Path directory) throws IOException {
        var du = new ProcessBuilder("du", "-sB1", directory.toString()).start();
        String printed = new String(du.getInputStream().readAllBytes(), US_ASCII);
        return Long.parseLong(printed.substring(0, printed.indexOf('\t')));
    }

    public static void delete(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    public static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
