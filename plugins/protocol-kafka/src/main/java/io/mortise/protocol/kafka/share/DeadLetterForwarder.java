// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.TopicQueue;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Writes the dead records of one share partition to the group's dead-letter topic. The queue keeps
 * each record until its letter is durable, so a letter is written at least once. All state is used
 * by the tasks of {@link #execute}, one at a time.
 */
final class DeadLetterForwarder implements QueueListener {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterForwarder.class);
    private static final int MAX_IN_FLIGHT = 64;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ProtocolContext context;
    private final String group;
    private final TopicQueue queue;
    private final Supplier<@Nullable DeadLetterTopic> config;
    private final Runnable onQueueClosed;
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);
    private @Nullable QueueConsumer consumer;
    private boolean failing;

    DeadLetterForwarder(
            ProtocolContext context,
            String group,
            TopicQueue queue,
            Supplier<@Nullable DeadLetterTopic> config,
            Runnable onQueueClosed) {
        this.context = context;
        this.group = group;
        this.queue = queue;
        this.config = config;
        this.onQueueClosed = onQueueClosed;
    }

    void start() {
        execute(
                () ->
                        consumer =
                                queue.consumeDead(
                                        new ConsumerSpec(this::execute, MAX_IN_FLIGHT, 0, true),
                                        this));
    }

    /** Detaches from the queue, which keeps the records that are not forwarded yet. */
    CompletableFuture<Void> stop() {
        return CompletableFuture.runAsync(() -> consumer().close(), this::execute);
    }

    private synchronized void execute(Runnable task) {
        lastTask =
                lastTask.thenRunAsync(task, context.scheduler()::execute)
                        .exceptionally(
                                failure -> {
                                    LOG.error(
                                            "Cannot forward a dead letter of share group '{}'",
                                            group,
                                            failure);
                                    return null;
                                });
    }

    private QueueConsumer consumer() {
        return Objects.requireNonNull(consumer);
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        long tag = delivery.tag();
        DeadLetterTopic target = config.get();
        Topic source = context.broker().topics().find(queue.source().topic());
        // A group that reads its own dead-letter topic must not produce letters endlessly.
        if (target == null || source == null || source.name().equals(target.name())) {
            consumer().acknowledge(tag);
            return true;
        }
        Topic topic = context.broker().topics().find(source.tenant(), target.name());
        if (topic == null || topic.internal()) {
            retry(tag, "topic '" + target.name() + "' does not exist");
        } else {
            append(
                    tag,
                    topic,
                    DeadLetter.of(group, source.name(), delivery, target.copiesRecords()));
        }
        return true;
    }

    private void append(long tag, Topic topic, DeadLetter letter) {
        var placement = new Placement();
        Partition.AppendCallback callback = refusal -> onAppended(tag, topic, letter, refusal);
        Runnable onPlaced =
                () -> {
                    if (placement.refusal() != null) {
                        callback.completed(placement.refusal());
                    }
                };
        if (topic.append(
                queue.source().partition() % topic.partitionCount(),
                letter.toBatch(context.clock().wallMillis()),
                Partition.Origin.BROKER,
                AckLevel.DURABLE,
                this::execute,
                callback,
                placement,
                onPlaced)) {
            onPlaced.run();
        }
    }

    private void onAppended(long tag, Topic topic, DeadLetter letter, @Nullable Refusal refusal) {
        if (refusal == null) {
            failing = false;
            consumer().acknowledge(tag);
        } else if (refusal.reason() == Reason.TOO_LARGE && letter.original() != null) {
            append(tag, topic, new DeadLetter(letter.context(), null));
        } else {
            retry(tag, refusal.message());
        }
    }

    private void retry(long tag, String cause) {
        if (!failing) {
            failing = true;
            LOG.warn(
                    "Cannot write dead letters of share group '{}': {}; retrying every second",
                    group,
                    cause);
        }
        context.scheduler().schedule(() -> execute(() -> consumer().release(tag)), RETRY_NANOS);
    }

    @Override
    public void closed(Refusal reason) {
        onQueueClosed.run();
    }
}
