// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueBrowser;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Selector;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An in-memory FIFO queue that delivers to its consumers in round-robin order. The only queue
 * option that it honours is whether dead letters are kept.
 */
public final class MemoryQueue implements Queue {
    private final List<QueueFilter> filters = new ArrayList<>();
    private final TreeSet<MemoryMessage> ready = new TreeSet<>();
    private final TreeSet<MemoryMessage> dead = new TreeSet<>();
    private final List<MemoryConsumer> consumers = new ArrayList<>();
    private QueueSpec spec;
    private Runnable deleted = () -> {};
    private long arrived;

    public MemoryQueue(QueueSpec spec) {
        this.spec = spec;
    }

    /** Sets the callback that runs when the queue is deleted. */
    synchronized void onDelete(Runnable told) {
        deleted = told;
    }

    /** Adds a message to the queue, ignoring the queue's filters. */
    public synchronized void add(Message message) {
        ready.add(new MemoryMessage(arrived++, message));
        offer();
    }

    /** Replaces the queue's dead letters with the given number of empty messages. */
    public synchronized void dead(int letters) {
        dead.clear();
        for (int i = 0; i < letters; i++) {
            Message empty =
                    new Message(
                            Address.of("dead"),
                            Unpooled.EMPTY_BUFFER,
                            List.of(),
                            (byte) 1,
                            false,
                            -1);
            MemoryMessage letter = new MemoryMessage(arrived++, empty);
            letter.dies(DeathReason.REJECTED);
            dead.add(letter);
        }
    }

    /** Settles a delivered message by requeuing it, dead-lettering it or discarding it. */
    synchronized void settle(MemoryMessage message, boolean again, boolean dies) {
        if (again) {
            message.cameBack();
            (message.death() == null ? ready : dead).add(message);
        } else if (dies && spec.options().keepsDead()) {
            message.dies(DeathReason.REJECTED);
            dead.add(message);
        }
        offer();
    }

    /**
     * Asks each consumer to attempt a delivery. The consumer that was served last is asked last.
     */
    synchronized void offer() {
        List.copyOf(consumers).forEach(MemoryConsumer::scheduleDelivery);
    }

    /** Offers the next message to a consumer, and returns true if the consumer accepts it. */
    synchronized boolean deliver(MemoryConsumer consumer) {
        TreeSet<MemoryMessage> source = consumer.isForDead() ? dead : ready;
        if (source.isEmpty() || !consumer.take(source.first())) {
            return false;
        }
        source.removeFirst();
        if (consumers.remove(consumer)) {
            consumers.add(consumer);
        }
        return true;
    }

    synchronized void left(MemoryConsumer consumer) {
        consumers.remove(consumer);
    }

    @Override
    public synchronized QueueSpec spec() {
        return spec;
    }

    @Override
    public synchronized List<QueueFilter> filters() {
        return List.copyOf(filters);
    }

    @Override
    public synchronized CompletionStage<Void> addFilter(QueueFilter filter, Executor executor) {
        if (!filters.contains(filter)) {
            filters.add(filter);
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public synchronized CompletionStage<Void> removeFilter(QueueFilter filter, Executor executor) {
        filters.remove(filter);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public QueueConsumer consume(ConsumerSpec consumer, QueueListener listener) {
        return add(new MemoryConsumer(this, consumer, listener, false));
    }

    @Override
    public QueueConsumer consumeDead(ConsumerSpec consumer, QueueListener listener) {
        return add(new MemoryConsumer(this, consumer, listener, true));
    }

    private synchronized QueueConsumer add(MemoryConsumer consumer) {
        consumers.add(consumer);
        consumer.scheduleDelivery();
        return consumer;
    }

    @Override
    public boolean accepts() {
        return true;
    }

    @Override
    public synchronized CompletionStage<Void> change(QueueOptions options, Executor executor) {
        spec =
                new QueueSpec(
                        spec.tenant(), spec.name(), spec.durable(), options, spec.attributes());
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public synchronized <T> CompletionStage<Optional<T>> peek(
            Function<StoredMessage, T> mapper, Executor executor) {
        Optional<T> value = ready.stream().findFirst().map(mapper);
        return CompletableFuture.supplyAsync(() -> value, executor);
    }

    @Override
    public synchronized CompletionStage<QueueCounts> counts(Executor executor) {
        int unsettled = 0;
        int unsettledDead = 0;
        int living = 0;
        for (MemoryConsumer consumer : consumers) {
            unsettled += consumer.isForDead() ? 0 : consumer.unsettled();
            unsettledDead += consumer.isForDead() ? consumer.unsettled() : 0;
            living += consumer.isForDead() ? 0 : 1;
        }
        return CompletableFuture.completedFuture(
                new QueueCounts(
                        ready.size(),
                        -1,
                        -1,
                        0,
                        unsettled,
                        dead.size() + unsettledDead,
                        living,
                        arrived,
                        -1,
                        -1));
    }

    @Override
    public synchronized CompletionStage<Long> purge(Executor executor) {
        long messages = ready.size();
        ready.clear();
        return CompletableFuture.completedFuture(messages);
    }

    @Override
    public synchronized CompletionStage<Long> delete(
            boolean ifUnused, boolean ifEmpty, Executor executor) {
        boolean used = consumers.stream().anyMatch(it -> !it.isForDead());
        if (ifUnused && used || ifEmpty && !ready.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new Refusal(Reason.IN_USE, "queue '" + spec.name() + "' is in use")
                            .asException());
        }
        deleted.run();
        Refusal gone = new Refusal(Reason.UNKNOWN_RESOURCE, "the queue was deleted");
        List.copyOf(consumers).forEach(it -> it.closed(gone));
        consumers.clear();
        return CompletableFuture.completedFuture((long) ready.size());
    }

    @Override
    public QueueConsumer consumeReadable(
            ConsumerSpec spec, QueueListener listener, Predicate<StoredMessage> readable) {
        return consume(spec, listener);
    }

    @Override
    public void dropUnreadable(Predicate<StoredMessage> readable) {}

    @Override
    public void groupBy(String identifier) {
        throw new RefusedException(Reason.UNSUPPORTED, "this queue does not support groups");
    }

    @Override
    public QueueConsumer consumeSelected(
            ConsumerSpec spec,
            QueueListener listener,
            Predicate<StoredMessage> readable,
            Selector selector) {
        throw new RefusedException(
                Reason.UNSUPPORTED, "this queue does not support selectors on consumers");
    }

    @Override
    public QueueBrowser browse(
            Executor loop,
            QueueListener listener,
            Predicate<StoredMessage> readable,
            @Nullable Selector selector) {
        throw new RefusedException(Reason.UNSUPPORTED, "this queue cannot be browsed");
    }
}
