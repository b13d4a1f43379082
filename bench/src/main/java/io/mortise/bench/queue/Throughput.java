// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.bench.Usage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.Queue;

/** Measures how fast a queue is filled and drained. */
final class Throughput {
    private final QueueBed bed;

    Throughput(QueueBed bed) {
        this.bed = bed;
    }

    /** Measures throughput with 1 KB messages and 100 competing consumers. */
    void work(int messages) throws Exception {
        Topic topic = bed.topic("work");
        Queue queue = bed.declare("work", "work/#");
        System.out.printf(
                "%-34s %14s %18s%n", "100 consumers, 1 KB", "messages/s", "messages/s core");
        for (int pass = 0; pass < 4; pass++) {
            new Publisher(topic, 1024).repeat(messages);
            long cpu = Usage.cpuNanos();
            long begun = System.nanoTime();
            try (Workers workers = new Workers(queue, 100, 100)) {
                workers.await(Publisher.whole(messages));
                double seconds = (System.nanoTime() - begun) / 1e9;
                double used = (Usage.cpuNanos() - cpu) / 1e9;
                System.out.printf(
                        "%-34s %14.0f %18.0f%n",
                        pass == 0 ? "warm-up" : "acquired and acknowledged",
                        messages / seconds,
                        messages / used);
            }
        }
    }

    /** Measures throughput with and without a large backlog. */
    void backlog(int messages) throws Exception {
        Topic topic = bed.topic("backlog");
        Queue queue = bed.declare("backlog", "backlog/#");
        int sample = Math.min(1_000_000, messages);
        System.out.printf(
                "%-34s %14s %14s %10s%n",
                "100 B messages", "published/s", "consumed/s", "heap_MiB");
        flow("warm-up", topic, queue, sample);
        flow("empty queue", topic, queue, sample);
        new Publisher(topic, 100).repeat(messages);
        flow(messages + " waiting", topic, queue, sample);
    }

    private static void flow(String label, Topic topic, Queue queue, int messages)
            throws Exception {
        long begun = System.nanoTime();
        new Publisher(topic, 100).repeat(messages);
        double published = (System.nanoTime() - begun) / 1e9;
        begun = System.nanoTime();
        try (Workers workers = new Workers(queue, 10, 1000)) {
            workers.await(Publisher.whole(messages));
            double consumed = (System.nanoTime() - begun) / 1e9;
            System.out.printf(
                    "%-34s %14.0f %14.0f %10.0f%n",
                    label, messages / published, messages / consumed, Usage.heapMebibytes());
        }
    }
}
