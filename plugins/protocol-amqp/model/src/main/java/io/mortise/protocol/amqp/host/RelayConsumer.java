// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.mapping.RelayedCopy;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.Route;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Routes the messages of the {@link RelayQueue} through {@code amq.topic}, and copies each to the
 * queues and streams that do not read it themselves. A message is acknowledged when all its copies
 * are durable, so a crash can repeat it but not lose it. Confined to the lane of the publisher.
 */
final class RelayConsumer implements QueueListener {
    private static final int PREFETCH = 2_048;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_DRAIN_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long DRAIN_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final VirtualHost host;
    private final InternalPublisher publisher;
    private final ProtocolContext context;
    private final BiConsumer<RelayConsumer, Throwable> onEnd;
    private final QueueConsumer consumer;
    private final OutboundMapping mapping = new OutboundMapping();

    /** The copies that were refused for now, and wait for their next attempt. */
    private final List<Copy> refused = new ArrayList<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private long accepted;
    private long acknowledged;
    private int appending;
    private boolean paused;
    private boolean closing;

    /**
     * True from a refusal until all refused copies are durable. Later messages must not overtake
     * them.
     */
    private boolean repeating;

    /** A message with copies that are not yet durable. */
    private static final class Original {
        private final long tag;
        private final long sequence;
        private int missingCopies;

        Original(long tag, long sequence, int copies) {
            this.tag = tag;
            this.sequence = sequence;
            this.missingCopies = copies;
        }
    }

    /** A copy for one queue. It owns one reference to the payload, for a further attempt. */
    private record Copy(Original original, String queue, Message message) {}

    /** Starts consuming. {@code onEnd} is called if the broker closes the consumer. */
    RelayConsumer(
            VirtualHost host,
            Queue queue,
            InternalPublisher publisher,
            ProtocolContext context,
            BiConsumer<RelayConsumer, Throwable> onEnd) {
        this.host = host;
        this.publisher = publisher;
        this.context = context;
        this.onEnd = onEnd;
        this.consumer = queue.consume(new ConsumerSpec(publisher.lane(), PREFETCH, 0, true), this);
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        if (closing || repeating || !publisher.takes()) {
            paused = true;
            return false;
        }
        accepted++;
        long tag = delivery.tag();
        StoredMessage message = delivery.stored();
        boolean isRouted = message.reserved(HeaderNames.AMQP.charAt(2)) != null;
        if (isRouted || !relay(message, tag)) {
            // The consumer knows the tag only after this call has returned.
            publisher.lane().execute(() -> acknowledge(tag));
        }
        return true;
    }

    /** Appends the copies of a borrowed message, and returns false if it needs none. */
    private boolean relay(StoredMessage message, long tag) {
        mapping.load(message);
        String key = mapping.routingKey();
        BasicProperties properties = BasicProperties.read(mapping.properties().duplicate());
        Route route = host.route(Exchange.AMQ_TOPIC, key, List.of(), properties);
        host.histories()
                .remember(
                        host.table(),
                        route.remembering(),
                        Exchange.AMQ_TOPIC,
                        key,
                        properties,
                        message.payload());
        List<String> queues = route.queues().stream().filter(it -> !host.reads(it, route)).toList();
        if (queues.isEmpty()) {
            return false;
        }
        var original = new Original(tag, accepted, queues.size());
        List<Header> headers = RelayedCopy.headers(message);
        for (String queue : queues) {
            long delayMillis = route.delayed().contains(queue) ? Delay.millis(properties) : 0;
            var copy =
                    new Message(
                            host.addressOf(queue),
                            message.payload().retainedDuplicate(),
                            delayMillis > 0
                                    ? Delay.due(headers, context.clock().wallMillis() + delayMillis)
                                    : headers,
                            (byte) 1,
                            false,
                            message.remainingExpirySeconds());
            append(new Copy(original, queue, copy));
        }
        return true;
    }

    private void append(Copy copy) {
        Message it = copy.message();
        var attempt =
                new Message(
                        it.address(),
                        it.payload().retainedDuplicate(),
                        it.headers(),
                        it.qos(),
                        it.retained(),
                        it.expirySeconds());
        appending++;
        publisher.publisher().publishAuthorized(attempt, refusal -> appended(copy, refusal));
    }

    private void appended(Copy copy, @Nullable Refusal refusal) {
        appending--;
        if (refusal == null || host.queue(copy.queue()) == null) {
            finish(copy);
        } else if (refusal.reason().remedy() == Remedy.FIX_REQUEST) {
            // No further attempt can succeed, and waiting would block the other queues.
            host.warnings().copyRefused(copy.queue(), refusal.message());
            finish(copy);
        } else {
            refused.add(copy);
            repeating = true;
        }
        if (appending == 0 && closing) {
            stop();
        } else if (appending == 0 && !refused.isEmpty()) {
            later(this::repeatRefused, RETRY_NANOS);
        } else if (appending == 0) {
            repeating = false;
            resume();
        }
    }

    private void finish(Copy copy) {
        copy.message().payload().release();
        if (--copy.original().missingCopies == 0) {
            acknowledge(copy.original().tag);
        }
    }

    private void acknowledge(long tag) {
        acknowledged++;
        consumer.acknowledge(tag);
    }

    private void repeatRefused() {
        List<Copy> copies =
                refused.stream()
                        .sorted(Comparator.comparingLong(it -> it.original().sequence))
                        .toList();
        refused.clear();
        copies.forEach(this::append);
    }

    /** Continues after backpressure or a refusal, unless copies are still waiting. */
    void resume() {
        if (paused && !closing && !repeating && publisher.takes()) {
            paused = false;
            consumer.resume();
        }
    }

    /** See {@link RelayQueue#drained}. May be called from any thread. */
    CompletionStage<Void> drained() {
        var drained = new CompletableFuture<Void>();
        context.scheduler().schedule(() -> drained.complete(null), MAX_DRAIN_NANOS);
        publisher.lane().execute(() -> awaitDrained(drained));
        return drained;
    }

    /**
     * A consumer also counts as caught up when it is full or paused, so those cases are repeated.
     */
    private void awaitDrained(CompletableFuture<Void> drained) {
        if (closing || drained.isDone()) {
            drained.complete(null);
            return;
        }
        boolean wasPaused = paused;
        long acknowledgedBefore = acknowledged;
        consumer.caughtUp()
                .thenRun(
                        () -> {
                            if (wasPaused || paused || accepted - acknowledgedBefore >= PREFETCH) {
                                later(() -> awaitDrained(drained), DRAIN_CHECK_NANOS);
                            } else {
                                drained.complete(null);
                            }
                        });
    }

    private void later(Runnable task, long nanos) {
        context.scheduler().schedule(() -> publisher.lane().execute(task), nanos);
    }

    /**
     * Stops consuming, and completes when the appended copies are durably acknowledged. Never
     * fails.
     */
    CompletionStage<Void> close() {
        closing = true;
        if (appending == 0) {
            stop();
        }
        return stopped;
    }

    /** The originals of refused copies stay in the queue. */
    private void stop() {
        refused.forEach(it -> it.message().payload().release());
        refused.clear();
        consumer.settled()
                .whenComplete(
                        (_, _) -> {
                            consumer.close();
                            stopped.complete(null);
                        });
    }

    @Override
    public void closed(Refusal reason) {
        close();
        stopped.complete(null);
        onEnd.accept(this, reason.asException());
    }
}
