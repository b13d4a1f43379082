// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.simulation.QueuePromises.Known;
import io.mortise.spi.Refusal;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A queue consumer that handles its messages at random. Used only on its event loop. */
final class Taker implements QueueListener {
    private final QueuePromises promises;
    private final RandomGenerator random;
    private final Consumer<Runnable> guard;
    private final QueueConsumer consumer;
    private final NavigableMap<Long, Known> has = new TreeMap<>();
    private boolean refused;
    private boolean patient;

    /**
     * @param guard runs what is heard, as long as anybody listens
     */
    Taker(
            Queue queue,
            Loop loop,
            int prefetch,
            QueuePromises promises,
            RandomGenerator random,
            Consumer<Runnable> guard) {
        this.promises = promises;
        this.random = random;
        this.guard = guard;
        this.consumer = queue.consume(new ConsumerSpec(loop, prefetch, 0, true), this);
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        if (!patient && random.nextInt(20) == 0) {
            refused = true;
            return false;
        }
        long tag = delivery.tag();
        String payload = delivery.message().payload().toString(UTF_8);
        guard.accept(() -> has.put(tag, promises.delivered(payload, this)));
        return true;
    }

    /** Settles some. */
    void act() {
        resume();
        for (long tag : List.copyOf(has.keySet())) {
            switch (random.nextInt(6)) {
                case 0 -> {
                    consumer.acknowledge(tag);
                    end(tag, true);
                }
                case 1 -> {
                    consumer.release(tag);
                    end(tag, false);
                }
                case 2 -> acknowledgeUpTo(tag);
                default -> {
                    // later
                }
            }
        }
    }

    /** Takes whatever comes from now on. */
    void takeAll() {
        patient = true;
        resume();
    }

    private void resume() {
        if (refused) {
            refused = false;
            consumer.resume();
        }
    }

    void acknowledgeUpTo(long tag) {
        consumer.acknowledgeUpTo(tag);
        List.copyOf(has.headMap(tag, true).keySet()).forEach(each -> end(each, true));
    }

    private void end(long tag, boolean done) {
        Known known = has.remove(tag);
        if (known != null) {
            QueuePromises.settled(known, done);
        }
    }

    CompletionStage<Void> settled() {
        return consumer.settled();
    }

    void close() {
        consumer.close();
        List.copyOf(has.keySet()).forEach(tag -> end(tag, false));
    }

    @Override
    public void closed(Refusal reason) {
        guard.accept(
                () -> {
                    throw new Violation("a consumer was closed: " + reason);
                });
    }
}
