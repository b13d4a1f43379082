// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.spi.Refusal;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;

/** Competing consumers that acknowledge each message individually. */
final class Workers implements AutoCloseable {
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final List<Worker> all = new ArrayList<>();
    private final LongAdder acknowledged = new LongAdder();

    Workers(Queue queue, int count, int prefetch) throws Exception {
        Future<?> attached =
                loop.submit(
                        () -> {
                            for (int i = 0; i < count; i++) {
                                all.add(new Worker(queue, prefetch));
                            }
                        });
        attached.get();
    }

    long acknowledged() {
        return acknowledged.sum();
    }

    void await(long messages) throws InterruptedException {
        while (acknowledged() < messages) {
            Thread.sleep(1);
        }
    }

    @Override
    public void close() throws Exception {
        loop.submit(() -> all.forEach(it -> it.consumer.close())).get();
        loop.shutdown();
    }

    private final class Worker implements QueueListener {
        private final QueueConsumer consumer;

        Worker(Queue queue, int prefetch) {
            consumer = queue.consume(new ConsumerSpec(loop, prefetch, 0, true), this);
        }

        @Override
        public boolean deliver(QueueDelivery delivery) {
            consumer.acknowledge(delivery.tag());
            acknowledged.increment();
            return true;
        }

        @Override
        public void closed(Refusal reason) {
            // the benchmark is over
        }
    }
}
