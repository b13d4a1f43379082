// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** A load that runs until a deadline, and returns the number of its messages. */
interface TimedLoad {
    long run(long endNanos) throws Exception;

    /** Warms a load up, runs it, and prints its rate and the broker's CPU time per message. */
    static void report(Options options, TimedLoad load) throws Exception {
        load.run(System.nanoTime() + TimeUnit.SECONDS.toNanos(options.number("warmup")));
        double cpuBefore = ProcessUsage.cpuSeconds(options.text("pid"));
        long startNanos = System.nanoTime();
        double messages =
                (double) load.run(startNanos + TimeUnit.SECONDS.toNanos(options.number("seconds")));
        System.out.printf(
                Locale.ROOT,
                "RESULT rate=%.0f cpu_us=%.2f%n",
                messages * 1e9 / (double) (System.nanoTime() - startNanos),
                (ProcessUsage.cpuSeconds(options.text("pid")) - cpuBefore) * 1e6 / messages);
    }
}
