// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.QueueOptions;

import org.HdrHistogram.Histogram;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Measures how late messages are redelivered after their acknowledgement deadline. Messages are
 * published at a fixed rate; some consumers never acknowledge, and the others do so immediately.
 * Also reports how late the mostly sleeping publisher woke up, which shows the machine's share of
 * the delay.
 */
final class Deadlines {
    private static final long WITHIN_MILLIS = 5_000;
    private static final int PER_MILLI = 40;
    private static final int WARMUP_SECONDS = 20;
    private static final int SECONDS = 30;
    private static final int IDLERS = 100;
    private static final int WORKERS = 10;
    private static final int BYTES = 1024;

    private final QueueBed bed;
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final List<Consumer> consumers = new ArrayList<>();

    /** The time of each message's last delivery, indexed by message number. */
    private final long[] shown = new long[(WARMUP_SECONDS + SECONDS + 1) * 1000 * PER_MILLI];

    // Written on the event loop.
    private final Histogram late = new Histogram(3);
    private boolean recording;

    /** How late the publisher woke up, in microseconds. */
    private final Histogram woken = new Histogram(3);

    Deadlines(QueueBed bed) {
        this.bed = bed;
    }

    void run(int inFlight) throws Exception {
        Topic topic = bed.topic("deadlines");
        Queue queue =
                bed.declare(
                        "deadlines",
                        "deadlines/#",
                        QueueOptions.DEFAULT
                                .withDeliveryLimit(-1)
                                .withAcknowledgeWithin(WITHIN_MILLIS));
        loop.submit(() -> attach(queue, inFlight / IDLERS)).get();
        var publisher = new Publisher(topic, BYTES);
        publish(publisher, WARMUP_SECONDS);
        woken.reset();
        loop.submit(() -> recording = true).get();
        publish(publisher, SECONDS);
        long with = queue.counts(Runnable::run).toCompletableFuture().join().inFlight();
        loop.submit(() -> consumers.forEach(it -> it.consumer.close())).get();
        loop.shutdown();
        System.out.printf(
                "%-34s %10s %10s %10s %10s %10s%n",
                "late by, ms", "times", "p50", "p99", "p99.9", "most");
        print(with + " in flight, " + 1000 * PER_MILLI + " new/s", late);
        print("a thread that sleeps for 1 ms", woken);
    }

    private static void print(String label, Histogram micros) {
        System.out.printf(
                "%-34s %10d %10.1f %10.1f %10.1f %10.1f%n",
                label,
                micros.getTotalCount(),
                micros.getValueAtPercentile(50) / 1e3,
                micros.getValueAtPercentile(99) / 1e3,
                micros.getValueAtPercentile(99.9) / 1e3,
                micros.getMaxValue() / 1e3);
    }

    private void attach(Queue queue, int each) {
        for (int i = 0; i < IDLERS; i++) {
            consumers.add(new Consumer(queue, each, false));
        }
        for (int i = 0; i < WORKERS; i++) {
            consumers.add(new Consumer(queue, 1000, true));
        }
    }

    private void publish(Publisher publisher, int seconds) throws InterruptedException {
        long next = System.nanoTime();
        for (int i = 0; i < seconds * 1000; i++) {
            for (int k = 0; k < PER_MILLI; k++) {
                publisher.publish("a", 0);
            }
            publisher.send();
            next += 1_000_000;
            long sleeps = next - System.nanoTime();
            if (sleeps > 0) {
                TimeUnit.NANOSECONDS.sleep(sleeps);
                woken.recordValue(Math.max(0, System.nanoTime() - next) / 1_000);
            }
        }
        publisher.await();
    }

    private final class Consumer implements QueueListener {
        private final QueueConsumer consumer;
        private final boolean works;

        Consumer(Queue queue, int prefetch, boolean works) {
            this.works = works;
            this.consumer = queue.consume(new ConsumerSpec(loop, prefetch, 0, true), this);
        }

        @Override
        public boolean deliver(QueueDelivery delivery) {
            int number = (int) delivery.message().payload().getLong(0);
            long now = System.nanoTime();
            if (recording && shown[number] != 0) {
                long after = (now - shown[number]) / 1_000;
                late.recordValue(Math.max(0, after - 1_000 * WITHIN_MILLIS));
            }
            shown[number] = now;
            if (works) {
                consumer.acknowledge(delivery.tag());
            }
            return true;
        }

        @Override
        public void closed(Refusal reason) {
            // the benchmark is over
        }
    }
}
