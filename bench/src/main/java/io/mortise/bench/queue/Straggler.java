// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.bench.Usage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.Queue;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures disk usage during and after sending gigabytes through a queue at a fixed rate, while
 * retention may delete all settled messages. Then repeats this with one message that is never
 * acknowledged.
 */
final class Straggler {
    private static final int BYTES = 8 * 1024;
    private static final int PER_GIGABYTE = (1 << 30) / BYTES;
    private static final int PER_SECOND = 8_000;

    /** The time to wait for retention. Queues release settled messages within 10 s. */
    private static final int LOOKS_SECONDS = 10 + 2 * QueueBed.RETENTION_CHECK_SECONDS;

    private static final Map<String, String> SHORT =
            Map.of("retention.bytes", "16777216", "segment.bytes", "16777216");

    private final QueueBed bed;
    private double most;

    Straggler(QueueBed bed) {
        this.bed = bed;
    }

    void run(int gigabytes) throws Exception {
        Topic topic = bed.topic("straggler", SHORT);
        Queue queue = bed.declare("straggler", "straggler/#");
        var publisher = new Publisher(topic, BYTES);
        System.out.printf("%-34s %14s %14s%n", gigabytes + " GiB", "most_MiB", "in_end_MiB");
        flow(publisher, queue, gigabytes);
        print("all acknowledged");
        try (Keeper keeper = new Keeper(queue, 1)) {
            publisher.publish("a", 0);
            publisher.send();
            keeper.await();
            flow(publisher, queue, gigabytes);
            print("one message left");
        }
    }

    private void flow(Publisher publisher, Queue queue, int gigabytes) throws Exception {
        most = 0;
        int seconds = gigabytes * PER_GIGABYTE / PER_SECOND;
        try (Workers workers = new Workers(queue, 10, 1000)) {
            for (int i = 0; i < seconds; i++) {
                long next = System.nanoTime() + 1_000_000_000;
                for (int k = 0; k < PER_SECOND; k++) {
                    publisher.publish("a", 0);
                }
                look();
                TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
            }
            publisher.send();
            workers.await((long) seconds * PER_SECOND);
        }
    }

    private void print(String label) throws Exception {
        double end = 0;
        for (int i = 0; i < LOOKS_SECONDS; i++) {
            TimeUnit.SECONDS.sleep(1);
            end = look();
        }
        System.out.printf("%-34s %14.0f %14.0f%n", label, most, end);
    }

    private double look() throws IOException {
        double now = Usage.occupied(bed.data()) / (double) (1 << 20);
        most = Math.max(most, now);
        return now;
    }
}
