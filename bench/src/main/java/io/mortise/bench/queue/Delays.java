// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.bench.Usage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Measures the memory of many messages that are delayed for hours in several queues, before and
 * after a restart. Then makes many more messages due at the same moment, and leaves as many as in
 * the first step with a consumer whose acknowledgement deadline is one hour.
 */
final class Delays {
    private static final double MIB = 1 << 20;
    private static final int BYTES = 64;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final int AT_ONCE = 100_000;

    private final QueueBed bed;

    Delays(QueueBed bed) {
        this.bed = bed;
    }

    void run(int messages, int queues) throws Exception {
        Topic topic = bed.topic("delays");
        for (int i = 0; i < queues; i++) {
            bed.declare("queue-" + i, "delays/queue-" + i);
        }
        double before = Usage.heapMebibytes();
        System.out.printf(
                "%-34s %12s %14s%n",
                messages + " delayed, " + queues + " queues", "s", "heap_B/each");
        long begun = System.nanoTime();
        publish(topic, messages, queues);
        awaitDelayed(messages, queues);
        print("published", secondsSince(begun), each(before, messages));
        double started = bed.restart();
        begun = System.nanoTime();
        awaitDelayed(messages, queues);
        print("ready again after a stop", started, each(before, messages));
        print("all known again", started + secondsSince(begun), each(before, messages));
        deliverAtOnce(bed.findTopic("delays"));
        keep(bed.findTopic("delays"), messages);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static double each(double beforeMebibytes, int messages) {
        return (Usage.heapMebibytes() - beforeMebibytes) * MIB / messages;
    }

    private static void print(String what, double seconds, double bytes) {
        System.out.printf("%-34s %12.1f %14.1f%n", what, seconds, bytes);
    }

    private static void publish(Topic topic, int messages, int queues) throws Exception {
        var publisher = new Publisher(topic, BYTES);
        var random = new SplittableRandom(7);
        long from = System.currentTimeMillis() + HOUR_MILLIS;
        for (int i = 0; i < messages; i++) {
            publisher.publish("queue-" + i % queues, from + random.nextLong(24 * HOUR_MILLIS));
        }
        publisher.send();
        publisher.await();
    }

    private void awaitDelayed(long messages, int queues) throws InterruptedException {
        long known = 0;
        while (known != messages) {
            TimeUnit.MILLISECONDS.sleep(10);
            known = 0;
            for (int i = 0; i < queues; i++) {
                known +=
                        bed.findQueue("queue-" + i)
                                .counts(Runnable::run)
                                .toCompletableFuture()
                                .join()
                                .delayed();
            }
        }
    }

    private void keep(Topic topic, int messages) throws Exception {
        QueueOptions within = QueueOptions.DEFAULT.withAcknowledgeWithin(HOUR_MILLIS);
        Queue queue = bed.declare("kept", "delays/kept", within);
        double before = Usage.heapMebibytes();
        long begun = System.nanoTime();
        try (Keeper keeper = new Keeper(queue, messages)) {
            var publisher = new Publisher(topic, BYTES);
            for (int i = 0; i < messages; i++) {
                publisher.publish("kept", 0);
            }
            publisher.send();
            keeper.await();
            print("with a consumer, for an hour", secondsSince(begun), each(before, messages));
        }
    }

    private void deliverAtOnce(Topic topic) throws Exception {
        try (Workers workers = new Workers(bed.findQueue("queue-0"), 10, 1000)) {
            long due = System.currentTimeMillis() + 10_000;
            var publisher = new Publisher(topic, BYTES);
            for (int i = 0; i < AT_ONCE; i++) {
                publisher.publish("queue-0", due);
            }
            publisher.send();
            publisher.await();
            if (System.currentTimeMillis() >= due) {
                throw new IllegalStateException("the messages became due during publishing");
            }
            workers.await(AT_ONCE);
            System.out.printf(
                    "%d due at one moment: the last was delivered after %d ms%n",
                    AT_ONCE, System.currentTimeMillis() - due);
        }
    }
}
