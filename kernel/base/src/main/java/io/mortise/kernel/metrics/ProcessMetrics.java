// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metrics;

import com.sun.management.UnixOperatingSystemMXBean;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadMXBean;

/** Metrics of the JVM process, read on demand. */
public final class ProcessMetrics {
    private ProcessMetrics() {}

    /** Registers the process metrics in the given scope. */
    public static void register(MeteredScope metrics) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
        metrics.gauge(
                "mortise_process_heap_bytes",
                "Heap in use",
                () -> memory.getHeapMemoryUsage().getUsed());
        metrics.gauge(
                "mortise_process_nonheap_bytes",
                "JVM non-heap memory in use, for classes and compiled code",
                () -> memory.getNonHeapMemoryUsage().getUsed());
        metrics.gauge("mortise_process_threads", "Live platform threads", threads::getThreadCount);
        metrics.gauge(
                "mortise_process_uptime_seconds",
                "Time since the JVM started",
                () -> runtime.getUptime() / 1_000.0);
        metrics.gauge(
                "mortise_process_heap_limit_bytes",
                "Maximum heap size",
                Runtime.getRuntime()::maxMemory);
        ManagementFactory.getGarbageCollectorMXBeans().forEach(it -> register(metrics, it));
        if (ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean system) {
            register(metrics, system);
        }
    }

    private static void register(MeteredScope metrics, GarbageCollectorMXBean collector) {
        String[] labels = {"collector", collector.getName()};
        metrics.counter(
                "mortise_process_gc_collections_total",
                "Garbage collections",
                collector::getCollectionCount,
                labels);
        metrics.counter(
                "mortise_process_gc_seconds_total",
                "Time spent in garbage collection",
                () -> collector.getCollectionTime() / 1_000.0,
                labels);
    }

    private static void register(MeteredScope metrics, UnixOperatingSystemMXBean system) {
        metrics.counter(
                "mortise_process_cpu_seconds_total",
                "Processor time of all threads",
                () -> system.getProcessCpuTime() / 1e9);
        metrics.gauge(
                "mortise_process_open_files",
                "Open files and sockets",
                system::getOpenFileDescriptorCount);
        metrics.gauge(
                "mortise_process_open_files_limit",
                "Maximum number of open files and sockets",
                system::getMaxFileDescriptorCount);
    }
}
