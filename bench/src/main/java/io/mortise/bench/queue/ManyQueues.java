// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.bench.Usage;
import io.mortise.spi.queue.QueueOptions;

import java.util.concurrent.CompletableFuture;

/** Measures the cost of a large number of idle queues. */
final class ManyQueues {
    private static final double MIB = 1 << 20;

    private final QueueBed bed;

    ManyQueues(QueueBed bed) {
        this.bed = bed;
    }

    void run(int count) throws Exception {
        bed.topic("many");
        double before = Usage.heapMebibytes();
        long begun = System.nanoTime();
        var all = new CompletableFuture<?>[count];
        for (int i = 0; i < count; i++) {
            String name = "queue-" + i;
            all[i] = bed.declared(name, "many/" + name, QueueOptions.DEFAULT);
        }
        CompletableFuture.allOf(all).join();
        double declared = (System.nanoTime() - begun) / 1e9;
        double each = (Usage.heapMebibytes() - before) * MIB / count;
        double started = bed.restart();
        System.out.printf("%-34s %14s %14s%n", count + " queues", "declared/s", "heap_B/each");
        System.out.printf("%-34s %14.0f %14.0f%n", "declared and bound", count / declared, each);
        System.out.printf("%-34s %12.1f s%n", "ready again after a stop in", started);
    }
}
