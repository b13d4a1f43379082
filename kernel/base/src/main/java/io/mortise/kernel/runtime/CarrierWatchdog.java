// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import jdk.management.VirtualThreadSchedulerMXBean;

import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * Adds carrier threads when virtual threads no longer start. A library that hangs in a class
 * initializer, in native code or in a loop keeps its carrier, and enough such calls would stop all
 * other virtual threads, including those of the administration.
 */
public final class CarrierWatchdog {
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final int MAX_CARRIERS = 256;
    private static final int MAX_WAKE_UPS = 65_536;

    private CarrierWatchdog() {}

    /** Starts the watchdog for the rest of the process's life. */
    public static void start() {
        start(PERIOD);
    }

    static void start(Duration period) {
        Thread.ofPlatform().daemon().name("mortise-carrier-watchdog").start(() -> watch(period));
    }

    private static void watch(Duration period) {
        try {
            while (true) {
                Thread probe = Thread.startVirtualThread(() -> {});
                Thread.sleep(period);
                // The second wait keeps a pause of the whole process from counting as a hang.
                if (!probe.join(period) && !addCarriers()) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Doubles the carriers. Returns false if they have reached their limit. */
    private static boolean addCarriers() {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int carriers = scheduler.getParallelism();
        int raised = Math.max(carriers, Math.min(2 * carriers, MAX_CARRIERS));
        int started = scheduler.getPoolSize();
        scheduler.setParallelism(raised);
        // The JDK starts a carrier only when a task enters an empty queue or fills one.
        for (int i = 0;
                raised > carriers && i < MAX_WAKE_UPS && scheduler.getPoolSize() <= started;
                i++) {
            Thread.startVirtualThread(() -> {});
        }
        LoggerFactory.getLogger(CarrierWatchdog.class)
                .warn(
                        "All {} carrier threads are occupied; a plugin's library may hang. There"
                                + " are now {}.",
                        carriers,
                        raised);
        return raised > carriers;
    }
}
