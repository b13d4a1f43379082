// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.ProcessMetrics;
import io.mortise.kernel.node.Closings;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.runtime.VirtualThreadScheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The components that a node of every role opens before its metadata. */
public record NodeRuntime(
        BrokerOptions options,
        CurrentConfig config,
        DiskFileLayer files,
        RandomGenerator random,
        VirtualThreadScheduler scheduler,
        BrokerMetrics metrics,
        BrokerMemory memory,
        Closings closings) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    /**
     * Opens the components.
     *
     * @param files the data directory, which the caller has locked
     * @param reservedBytes the direct memory that clients must leave to the role's own buffers
     */
    public static NodeRuntime open(
            BrokerOptions options, DiskFileLayer files, long reservedBytes, Closings closings) {
        VirtualThreadScheduler scheduler = openScheduler(closings);
        BrokerMetrics metrics = closings.add(new BrokerMetrics(), BrokerMetrics::close);
        ProcessMetrics.register(metrics.kernel());
        var memory =
                closings.add(
                        new BrokerMemory(
                                options.heap(),
                                BrokerMemory.transitBytes(reservedBytes),
                                options.clock(),
                                scheduler,
                                metrics.kernel()),
                        BrokerMemory::close);
        return new NodeRuntime(
                options,
                new CurrentConfig(options),
                files,
                SystemRandom.secure(),
                scheduler,
                metrics,
                memory,
                closings);
    }

    private static VirtualThreadScheduler openScheduler(Closings closings) {
        return closings.add(
                new VirtualThreadScheduler("mortise"),
                scheduler -> {
                    scheduler.close();
                    if (!scheduler.awaitIdle(TimeUnit.SECONDS.toNanos(5))) {
                        LOG.warn("Some background tasks did not end within 5 s");
                    }
                });
    }
}
