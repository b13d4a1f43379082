// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.spi.plugin.Metrics;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/** Registers the broker-wide gauges. */
public final class Monitoring {
    private Monitoring() {}

    /** Registers the gauges for readiness and failed plugins. */
    public static void health(Metrics gauges, BooleanSupplier ready, PluginHost plugins) {
        gauges.gauge(
                "mortise_broker_ready",
                "1 if the broker is ready according to /health/ready, otherwise 0",
                () -> ready.getAsBoolean() ? 1 : 0);
        gauges.gauge(
                "mortise_plugin_failed",
                "Plugins that have failed",
                () ->
                        plugins.list().stream()
                                .filter(it -> it.state() == PluginState.FAILED)
                                .count());
    }

    /** Registers the gauges for the size and free space of each log directory. */
    static void disks(Metrics gauges, LogHost logs, LogDisks disks) {
        for (LogDirectory directory : logs.directories()) {
            String[] labels = {"directory", directory.name()};
            gauges.gauge(
                    "mortise_partition_directory_free_bytes",
                    "Free space on the file system of a log directory",
                    () ->
                            bytes(
                                    directory,
                                    () ->
                                            disks.around(directory, disks.layer(directory))
                                                    .usableBytes()),
                    labels);
            gauges.gauge(
                    "mortise_partition_directory_size_bytes",
                    "Size of the file system of a log directory",
                    () -> bytes(directory, () -> disks.layer(directory).totalBytes()),
                    labels);
        }
    }

    private interface Size {
        long bytes() throws IOException;
    }

    /** Returns NaN for an unavailable directory, so that it does not trigger a disk-full alert. */
    private static double bytes(LogDirectory directory, Size size) {
        try {
            return directory.offline() == null ? (double) size.bytes() : Double.NaN;
        } catch (IOException unknown) {
            return Double.NaN;
        }
    }

    /** Registers the gauge for the number of topics. */
    static void topics(Metrics gauges, Metadata metadata) {
        gauges.gauge(
                "mortise_broker_topics",
                "Number of topics, excluding internal topics",
                new TopicCount(metadata)::get);
    }

    /** Caches the number of topics until the metadata changes. Thread-safe. */
    private static final class TopicCount {
        private final Metadata metadata;
        private long version = -1;
        private long count;

        TopicCount(Metadata metadata) {
            this.metadata = metadata;
        }

        synchronized long get() {
            MetadataImage image = metadata.image();
            if (image.version() != version) {
                version = image.version();
                count = image.topics().values().stream().filter(it -> !it.internal()).count();
            }
            return count;
        }
    }
}
