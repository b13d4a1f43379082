// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import com.sun.management.UnixOperatingSystemMXBean;

import io.mortise.kernel.admin.StorageRoutes.DiskUsage;
import io.mortise.kernel.broker.LogDisks;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.LogHost;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.NodeResources;
import io.mortise.spi.runtime.Scheduler;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Measures a member's process and disks for its report to the other nodes. It runs as a task of its
 * own, so that a disk that hangs does not delay the report. Thread-safe.
 */
final class ResourceSampler {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final DiskUsage UNKNOWN = new DiskUsage(-1, -1);

    private final LogHost logs;
    private final LogDisks disks;
    private final ClusterNode cluster;

    ResourceSampler(LogHost logs, LogDisks disks, ClusterNode cluster) {
        this.logs = logs;
        this.disks = disks;
        this.cluster = cluster;
    }

    /** Measures at once, and then regularly until the result is closed. */
    Registration start(Scheduler scheduler) {
        scheduler.execute(this::sample);
        return scheduler.repeat(this::sample, INTERVAL_NANOS);
    }

    private void sample() {
        Runtime runtime = Runtime.getRuntime();
        UnixOperatingSystemMXBean system =
                ManagementFactory.getOperatingSystemMXBean()
                                instanceof UnixOperatingSystemMXBean unix
                        ? unix
                        : null;
        cluster.reportResources(
                new NodeResources(
                        ProcessHandle.current().pid(),
                        ManagementFactory.getRuntimeMXBean().getUptime(),
                        runtime.availableProcessors(),
                        runtime.totalMemory() - runtime.freeMemory(),
                        runtime.maxMemory(),
                        system == null ? -1 : openFiles(system),
                        system == null ? -1 : system.getMaxFileDescriptorCount(),
                        ManagementFactory.getThreadMXBean().getThreadCount(),
                        logs.directories().stream().map(this::measure).toList()));
    }

    private static long openFiles(UnixOperatingSystemMXBean system) {
        try {
            return system.getOpenFileDescriptorCount();
        } catch (InternalError noDescriptorLeft) { // Counting needs a descriptor itself.
            return -1;
        }
    }

    private NodeResources.Disk measure(LogDirectory directory) {
        Refusal offline = directory.offline();
        DiskUsage usage = offline == null ? usage(directory) : UNKNOWN;
        return new NodeResources.Disk(
                directory.path(),
                offline == null ? null : offline.message(),
                logs.isFull(directory),
                usage.totalBytes(),
                usage.freeBytes());
    }

    private DiskUsage usage(LogDirectory directory) {
        try {
            return disks.usage(directory);
        } catch (IOException unknown) {
            return UNKNOWN;
        }
    }
}
