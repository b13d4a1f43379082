// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.spi.Refusal;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A consumer that receives some messages and never acknowledges them. */
final class Keeper implements QueueListener, AutoCloseable {
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final QueueConsumer consumer;
    private final CountDownLatch missing;

    Keeper(Queue queue, int messages) {
        this.missing = new CountDownLatch(messages);
        this.consumer = queue.consume(new ConsumerSpec(loop, messages, 0, true), this);
    }

    /** Waits until the consumer has received all its messages. */
    void await() throws InterruptedException {
        missing.await();
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        missing.countDown();
        return true;
    }

    @Override
    public void closed(Refusal reason) {
        // the benchmark is over
    }

    @Override
    public void close() {
        loop.execute(consumer::close);
        loop.shutdown();
    }
}
