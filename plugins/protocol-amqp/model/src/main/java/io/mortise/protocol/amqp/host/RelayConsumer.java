// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.mapping.Deaths;
import io.mortise.protocol.amqp.mapping.DeferredRouting;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.mapping.RelayedCopy;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Routes the messages of the {@link RelayQueue} through their exchange, and copies each to the
 * queues and streams that do not read it themselves. A message is acknowledged when all its copies
 * are durable, so a crash can repeat it but not lose it.
 *
 * <p>If the broker is unavailable, all messages wait and keep their order. If only the settings of
 * a target's topic refuse a copy, its message is <em>held</em>: it returns to the queue with a note
 * of the missing copies, and later messages pass it. If the queue has no room for the note, all
 * messages wait. Confined to the lane of the publisher.
 */
final class RelayConsumer implements QueueListener {
    private static final int PREFETCH = 2_048;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_HOLD_SECONDS = 60;

    private final VirtualHost host;
    private final InternalPublisher publisher;
    private final ProtocolContext context;
    private final Events events;
    private final QueueConsumer consumer;
    private final OutboundMapping mapping = new OutboundMapping();

    /** The copies that were refused for now, and wait for their next attempt. */
    private final List<Copy> refused = new ArrayList<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private long accepted;
    private int appending;
    private boolean paused;
    private boolean closing;

    /**
     * True from a refusal until all refused copies are durable. Later messages must not overtake
     * them.
     */
    private boolean repeating;

    /** Callbacks for the owner of the consumer, invoked on the lane. */
    interface Events {
        /** Called once for each message, when it is first acknowledged or held. */
        void routed();

        /** Called for each refused attempt to append a copy. */
        void refused();

        /** Called if the broker closes the consumer. */
        void ended(RelayConsumer consumer, Throwable reason);
    }

    /** A message with copies that are not yet durable. */
    private static final class Original {
        private final long tag;
        private final long sequence;
        private final int returns;
        private final boolean wasHeld;

        /** The copies that cannot succeed until an operator changes their topic. */
        private final List<Copy> unacceptable = new ArrayList<>(0);

        private int openCopies;

        Original(QueueDelivery delivery, long sequence) {
            this.tag = delivery.tag();
            this.sequence = sequence;
            this.returns = delivery.returns();
            this.wasHeld = delivery.note() != null;
        }
    }

    /** A copy for one queue. It owns one reference to the payload, for a further attempt. */
    private record Copy(Original original, String queue, long dueMillis, Message message) {}

    /** Starts consuming. */
    RelayConsumer(
            VirtualHost host,
            Queue queue,
            InternalPublisher publisher,
            ProtocolContext context,
            Events events) {
        this.host = host;
        this.publisher = publisher;
        this.context = context;
        this.events = events;
        this.consumer = queue.consume(new ConsumerSpec(publisher.lane(), PREFETCH, 0, true), this);
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        if (closing || repeating || !publisher.takes()) {
            paused = true;
            return false;
        }
        var original = new Original(delivery, ++accepted);
        StoredMessage message = delivery.stored();
        byte[] note = delivery.note();
        List<Copy> copies =
                copies(original, message, note == null ? route(message) : CopyPlan.fromNote(note));
        original.openCopies = copies.size();
        copies.forEach(this::append);
        if (copies.isEmpty()) {
            // The consumer knows the tag only after this call has returned.
            publisher.lane().execute(() -> settle(original));
        }
        return true;
    }

    /** Routes a borrowed message, unless AMQP has done so when it was published. */
    private CopyPlan route(StoredMessage message) {
        DeferredRouting deferred = DeferredRouting.of(message);
        if (deferred != null) {
            return routeDue(message, deferred);
        }
        return message.reserved(HeaderNames.AMQP.charAt(2)) == null
                ? routeForeign(message)
                : CopyPlan.NONE;
    }

    private CopyPlan routeDue(StoredMessage message, DeferredRouting deferred) {
        mapping.load(message);
        String exchange = mapping.exchange();
        String key = mapping.routingKey();
        RoutingKeys keys = mapping.keys(message);
        BasicProperties properties = BasicProperties.read(mapping.properties().duplicate());
        Route route =
                deferred.mayPassAmqTopic()
                        ? host.route(exchange, key, keys.more(), properties)
                        : host.table()
                                .routeAvoidingAmqTopic(exchange, key, keys.more(), properties);
        if (!route.remembering().isEmpty()) {
            // Access rules trust the death history only if the message has the keys of a letter.
            BasicProperties kept = mapping.propertiesForCopy(message);
            host.histories()
                    .remember(
                            host.table(),
                            route.remembering(),
                            exchange,
                            key,
                            keys.died() ? kept.withLogHeaders(keys.addTo(kept.logHeaders())) : kept,
                            message.payload());
        }
        Map<String, Long> queues = new LinkedHashMap<>();
        for (String queue : route.queues()) {
            if (!host.reads(queue, route)
                    && !deferred.refusedBy().contains(queue)
                    && !(keys.died() && Deaths.isCycle(properties.headers(), queue))) {
                queues.put(queue, 0L);
            }
        }
        return new CopyPlan(queues);
    }

    private CopyPlan routeForeign(StoredMessage message) {
        mapping.load(message);
        if (!mapping.exchange().equals(Exchange.AMQ_TOPIC)) {
            return CopyPlan.NONE; // It was written to the topic of a delayed exchange.
        }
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
        Map<String, Long> queues = new LinkedHashMap<>();
        for (String queue : route.queues()) {
            if (!host.reads(queue, route)) {
                long delayMillis = route.delayed().contains(queue) ? Delay.millis(properties) : 0;
                queues.put(queue, delayMillis > 0 ? context.clock().wallMillis() + delayMillis : 0);
            }
        }
        return new CopyPlan(queues);
    }

    private List<Copy> copies(Original original, StoredMessage message, CopyPlan plan) {
        if (plan.dueMillisByQueue().isEmpty()) {
            return List.of();
        }
        List<Header> headers = RelayedCopy.headers(message);
        List<Copy> copies = new ArrayList<>();
        for (Map.Entry<String, Long> entry : plan.dueMillisByQueue().entrySet()) {
            String queue = entry.getKey();
            long dueMillis = entry.getValue();
            if (!original.wasHeld || host.queue(queue) != null) {
                var copy =
                        new Message(
                                host.addressOf(queue),
                                message.payload().retainedDuplicate(),
                                dueMillis > 0 ? Delay.due(headers, dueMillis) : headers,
                                (byte) 1,
                                false,
                                message.remainingExpirySeconds());
                copies.add(new Copy(original, queue, dueMillis, copy));
            }
        }
        return copies;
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
            copy.message().payload().release();
            finish(copy.original());
        } else if (refusal.reason().remedy() == Remedy.FIX_REQUEST) {
            events.refused();
            host.warnings().copyRefused(copy.queue(), refusal.message());
            copy.original().unacceptable.add(copy);
            finish(copy.original());
        } else {
            events.refused();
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

    private void finish(Original original) {
        if (--original.openCopies == 0) {
            settle(original);
        }
    }

    private void settle(Original original) {
        if (original.unacceptable.isEmpty()) {
            consumer.acknowledge(original.tag);
        } else if (!hold(original)) {
            original.openCopies = original.unacceptable.size();
            refused.addAll(original.unacceptable);
            original.unacceptable.clear();
            repeating = true;
            return;
        }
        if (!original.wasHeld) {
            events.routed();
        }
    }

    /** Holds a message for longer each time. Returns false if there is no room for its note. */
    private boolean hold(Original original) {
        Map<String, Long> missing = new LinkedHashMap<>();
        original.unacceptable.forEach(it -> missing.put(it.queue(), it.dueMillis()));
        if (!consumer.setNote(original.tag, new CopyPlan(missing).toNote())) {
            return false;
        }
        original.unacceptable.forEach(it -> it.message().payload().release());
        long seconds = Math.min(MAX_HOLD_SECONDS, 1L << Math.min(original.returns, Integer.SIZE));
        consumer.retryAfter(original.tag, TimeUnit.SECONDS.toMillis(seconds), true);
        return true;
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
        for (Copy copy : refused) {
            copy.message().payload().release();
            copy.original().unacceptable.forEach(it -> it.message().payload().release());
            copy.original().unacceptable.clear();
        }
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
        events.ended(this, reason.asException());
    }
}
