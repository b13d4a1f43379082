// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.StatisticsRoutes;
import io.mortise.kernel.config.MonitoringConfig;
import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metrics.GroupMetrics;
import io.mortise.kernel.metrics.Statistics;
import io.mortise.kernel.metrics.SysFigures;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.session.SysTopics;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.protocol.ConsumerGroups;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Puts together what the broker tells about itself beyond the metrics of its parts. One thread. */
final class Monitoring implements AutoCloseable {
    private final PluginEnvironment environment;
    private final Metrics gauges;
    private final List<Registration> running = new ArrayList<>();

    Monitoring(PluginEnvironment environment) {
        this.environment = environment;
        this.gauges = environment.metrics().kernel();
    }

    /** Shows whether the broker and its plugins serve. */
    Monitoring health(Readiness readiness, PluginHost plugins) {
        gauges.gauge(
                "mortise_broker_ready",
                "Whether the broker serves, as /health/ready says: 1 or 0",
                () -> readiness.ready() ? 1 : 0);
        gauges.gauge(
                "mortise_plugin_failed",
                "Plugins that have failed",
                () ->
                        plugins.list().stream()
                                .filter(it -> it.state() == PluginState.FAILED)
                                .count());
        return this;
    }

    /** Shows how full the file systems of the logs are. */
    Monitoring disks(LogHost logs, LogDisks disks) {
        for (LogDirectory directory : logs.directories()) {
            String[] labels = {"directory", directory.name()};
            gauges.gauge(
                    "mortise_partition_directory_free_bytes",
                    "Space that is left on the file system of a directory of logs",
                    () ->
                            bytes(
                                    directory,
                                    () ->
                                            disks.around(directory, disks.layer(directory))
                                                    .usableBytes()),
                    labels);
            gauges.gauge(
                    "mortise_partition_directory_size_bytes",
                    "Size of the file system of a directory of logs",
                    () -> bytes(directory, () -> disks.layer(directory).totalBytes()),
                    labels);
        }
        return this;
    }

    private interface Size {
        long bytes() throws IOException;
    }

    /** No number, and so no alert of a full disk, for one that is away. */
    private static double bytes(LogDirectory directory, Size size) {
        try {
            return directory.offline() == null ? (double) size.bytes() : Double.NaN;
        } catch (IOException unknown) {
            return Double.NaN;
        }
    }

    /** Shows how many topics there are, and how far their consumer groups are behind. */
    Monitoring topics(Topics topics, RunningProtocols protocols) {
        Metadata metadata = environment.metadata();
        gauges.gauge(
                "mortise_broker_topics",
                "Topics without the broker's own",
                new TopicCount(metadata)::get);
        var lag =
                new GroupMetrics(
                        environment.metrics(),
                        environment.scheduler(),
                        () -> List.copyOf(protocols.with(ConsumerGroups.class).values()),
                        () -> tenants(metadata.image()),
                        topics);
        running.add(lag::close);
        return this;
    }

    private static List<TenantId> tenants(MetadataImage image) {
        List<TenantId> tenants = new ArrayList<>();
        image.names().forEach((tenant, _) -> tenants.add(tenant));
        return tenants;
    }

    /** Keeps the statistics of the last hour. */
    Monitoring statistics(AdminRouter router) {
        var statistics =
                new Statistics(environment.metrics(), environment.clock(), environment.scheduler());
        running.add(statistics::close);
        StatisticsRoutes.add(router, statistics);
        return this;
    }

    /** Feeds the {@code $SYS} topics. */
    Monitoring sys(SysTopics topics, MonitoringConfig config, String version) {
        running.add(
                SysFigures.start(
                        environment.metrics(),
                        environment.clock(),
                        environment.scheduler(),
                        config.sysIntervalSeconds(),
                        version,
                        topics::publish));
        return this;
    }

    @Override
    public void close() {
        running.forEach(Registration::close);
    }

    /** Counts again only when the metadata has changed. Any thread. */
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
