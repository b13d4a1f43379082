// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.protocol.amqp.mapping.DeadLetter;
import io.mortise.protocol.amqp.mapping.Deaths;
import io.mortise.protocol.amqp.mapping.OutboundMapping;
import io.mortise.protocol.amqp.mapping.SharedAddresses;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.Refusal;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Publishes the dead letters of one virtual host's queues to their dead letter exchanges,
 * independently of client connections. A queue removes a dead letter once it is durable in every
 * target queue or has no target, so delivery is at least once. A letter that the author of its
 * route may not publish stays in its queue. Confined to the lane of its publisher.
 */
final class DeadLetters {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);

    /** The maximum number of in-flight dead letters per queue. */
    private static final int MAX_UNDER_WAY = 256;

    /** The delay before a dead letter that could not be published is retried. */
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The maximum number of denied letters of one queue that later letters can pass. */
    private static final int MAX_DENIED = 10_000;

    /** The maximum time until denied letters are checked again, if no right has changed. */
    private static final long MAX_DENIED_MILLIS = 60_000;

    /** The result of an attempt to publish a dead letter. */
    private enum Outcome {
        FINISHED,
        /** No queue accepts the letter now. */
        HELD,
        /** The author of the route may not publish the letter. */
        DENIED
    }

    private final VirtualHost host;
    private final RouteCheck routes;
    private final SharedAddresses addresses = new SharedAddresses();
    private final InternalPublisher publisher;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Counter published;
    private final Counter held;
    private final long startMillis;
    private final OutboundMapping mapping = new OutboundMapping();
    private final Map<DeclaredQueue, Letters> sources = new HashMap<>();
    private boolean warnedOfReservedKey;

    DeadLetters(
            VirtualHost host,
            InternalPublisher publisher,
            RouteCheck routes,
            Clock clock,
            Scheduler scheduler,
            Counter published,
            Counter held) {
        this.host = host;
        this.publisher = publisher;
        this.routes = routes;
        this.clock = clock;
        this.scheduler = scheduler;
        this.published = published;
        this.held = held;
        this.startMillis = clock.wallMillis();
    }

    /** Starts forwarding, if needed, for a queue that is new or whose settings have changed. */
    void refresh(DeclaredQueue queue) {
        if (queue.settings().deadLetters()
                != null) { // if not, an existing consumer still drains dead letters
            sources.computeIfAbsent(queue, Letters::new);
        }
    }

    /** Stops forwarding for a deleted queue. */
    void forget(DeclaredQueue queue) {
        Letters letters = sources.remove(queue);
        if (letters != null) {
            letters.close();
        }
    }

    /** See {@link DeadLetterCompletion#await}. */
    void await(DeclaredQueue queue, boolean forHeld, CompletableFuture<Void> told) {
        Letters letters = sources.get(queue);
        if (letters == null) {
            told.complete(null);
        } else {
            letters.departures.await(forHeld, told);
        }
    }

    /** Resumes forwarding when the publisher accepts messages again. */
    void resume() {
        sources.values().forEach(Letters::resume);
    }

    /** Stops forwarding. The remaining dead letters are forwarded after the next start. */
    void close() {
        sources.values().forEach(Letters::close);
        sources.clear();
    }

    /**
     * Publishes a message that a full queue refused.
     *
     * @param payload borrowed
     */
    void publishRefused(
            DeclaredQueue queue, DeadLetter letter, DeadLetterTarget target, ByteBuf payload) {
        Letters letters = sources.get(queue);
        if (letters != null) {
            letters.departures.refused(1);
        }
        Consumer<Outcome> then =
                _ -> {
                    if (letters != null) {
                        letters.departures.refused(-1);
                    }
                };
        var routed = new RoutedLetter(queue, target, letter, letter.origins(), null);
        CompletionStage<?> marking = publish(routed, payload, then);
        if (marking != null) {
            publishWhenMarked(marking, routed, payload.retainedDuplicate(), then);
        }
    }

    /**
     * Publishes a refused message once its topic has a copy mark.
     *
     * @param payload taken
     */
    private void publishWhenMarked(
            CompletionStage<?> marking,
            RoutedLetter routed,
            ByteBuf payload,
            Consumer<Outcome> then) {
        var _ =
                marking.whenCompleteAsync(
                        (_, failure) -> {
                            try {
                                if (failure != null || !publisher.isOpen()) {
                                    then.accept(Outcome.HELD);
                                    return;
                                }
                                CompletionStage<?> again = publish(routed, payload, then);
                                if (again != null) {
                                    publishWhenMarked(again, routed, payload.retain(), then);
                                }
                            } finally {
                                payload.release();
                            }
                        },
                        publisher.lane());
    }

    /**
     * Publishes a dead letter to its exchange.
     *
     * @param payload borrowed
     * @param then called on the lane, but only if this method returns null
     * @return null, or the change of a {@linkplain CopyMarks copy mark} after which this call must
     *     be repeated
     */
    private @Nullable CompletionStage<?> publish(
            RoutedLetter routed, ByteBuf payload, Consumer<Outcome> then) {
        DeadLetterTarget target = routed.target();
        DeadLetter letter = routed.letter();
        String name = target.exchange();
        Exchange exchange =
                name.equals(Exchange.DEFAULT)
                        ? VirtualHost.DEFAULT_EXCHANGE
                        : host.table().exchange(name);
        if (exchange == null) {
            finishUnrouted(name, !target.untilRouted(), then);
            return null;
        }
        FieldTable headers = letter.properties().headers();
        Targets found = Targets.find(host, exchange, letter.keys(), letter.properties());
        Set<String> cycling =
                found.queues().stream()
                        .filter(queue -> Deaths.isCycle(headers, queue))
                        .collect(Collectors.toUnmodifiableSet());
        if (found.chosen()
                && target.routingKey() == null
                && TopicDenials.namesTopicOfExchange(letter.keys().all().getFirst())) {
            warnOfReservedKey();
            found = found.asCopies(cycling, host);
        }
        found = found.without(cycling, host);
        String refusal = routes.refusal(routed, found);
        if (refusal != null) {
            host.warnings()
                    .deadLetterDenied(
                            routed.queue().name(), target, refusal, routed.stored() != null);
            then.accept(Outcome.DENIED);
            return null;
        }
        for (String topic : routed.origins().isEmpty() ? List.<String>of() : found.topics()) {
            var key = new CopyMarks.Key(host.tenant(), topic);
            if (!host.copyMarks().admit(key)) {
                return host.copyMarks().markCopied(key);
            }
        }
        append(routed, found.admitted(), !cycling.isEmpty(), payload, then);
        return null;
    }

    private void append(
            RoutedLetter routed,
            Targets targets,
            boolean inCycle,
            ByteBuf payload,
            Consumer<Outcome> then) {
        DeadLetterTarget target = routed.target();
        DeadLetter letter = routed.letter();
        BasicProperties properties = letter.properties();
        String name = target.exchange();
        String key = letter.keys().all().getFirst();
        if (!targets.refusing().isEmpty()) {
            if (targets.queues().isEmpty() || target.untilRouted()) {
                targets.refusing().forEach(queue -> host.warnings().deadLetterHeld(queue.name()));
                then.accept(Outcome.HELD);
                return;
            }
            targets.refusing().forEach(queue -> host.warnings().deadLetterRefused(queue.name()));
        }
        if (!targets.histories().isEmpty()) {
            // Access rules trust the death history only if the message has the keys of a letter.
            BasicProperties ofLetter =
                    properties.withLogHeaders(letter.keys().addTo(properties.logHeaders()));
            host.histories()
                    .remember(host.table(), targets.histories(), name, key, ofLetter, payload);
        }
        int count = targets.count();
        if (count == 0) {
            finishUnrouted(name, !target.untilRouted() || inCycle, then);
            return;
        }
        int[] missing = {count};
        boolean[] failed = new boolean[1];
        targets.append(
                publisher.publisher(),
                properties,
                letter.keys(),
                payload,
                clock,
                refusal -> {
                    failed[0] |= refusal != null;
                    if (--missing[0] == 0) {
                        then.accept(failed[0] ? Outcome.HELD : Outcome.FINISHED);
                    }
                });
        published.add(1);
    }

    private void finishUnrouted(String exchange, boolean dropped, Consumer<Outcome> then) {
        if (dropped) {
            host.warnings().deadLetterDropped(exchange);
        }
        then.accept(dropped ? Outcome.FINISHED : Outcome.HELD);
    }

    private void warnOfReservedKey() {
        if (!warnedOfReservedKey) {
            warnedOfReservedKey = true;
            LOG.warn(
                    "A dead letter in virtual host '{}' has a key that names the topic of another"
                            + " exchange. Such letters reach only the queues that are bound to"
                            + " amq.topic, and are otherwise unroutable. This is logged once.",
                    host.name());
        }
    }

    /** Consumes and forwards the dead letters of one queue. */
    private final class Letters implements QueueListener {
        private final DeclaredQueue queue;
        private final DeadLetterCompletion departures;
        private final QueueConsumer consumer;

        /** The tags of the denied letters, which stay unsettled so that later ones can pass. */
        private final List<Long> denied = new ArrayList<>(0);

        private boolean closed;
        private boolean waiting;

        /** True while the next letter waits for the copy mark of its topic, or for its queue. */
        private boolean marking;

        private boolean warned;

        /** The expiration of the first expired letter: empty if it had none, null before it. */
        private @Nullable String firstExpiration;

        Letters(DeclaredQueue queue) {
            this.queue = queue;
            this.departures = new DeadLetterCompletion(queue.queue(), publisher.lane(), scheduler);
            ConsumerSpec spec = new ConsumerSpec(publisher.lane(), MAX_UNDER_WAY, 0, true);
            this.consumer = queue.queue().consumeDead(spec, this);
        }

        void resume() {
            if (waiting && !marking && !closed) {
                waiting = false;
                consumer.resume();
            }
        }

        void close() {
            closed = true;
            consumer.close();
            departures.end();
        }

        @Override
        public boolean deliver(QueueDelivery delivery) {
            QueueSettings settings = queue.settings();
            DeadLetterTarget target = settings.deadLetters();
            if (marking || !publisher.takes()) {
                waiting = true;
                return false;
            }
            long tag = delivery.tag();
            if (target == null) {
                // The policy that enabled dead-lettering was removed.
                publisher.lane().execute(() -> acknowledge(tag));
                return true;
            }
            DeathReason reason = Objects.requireNonNull(delivery.death());
            if (settings.parks()) {
                if (reason == DeathReason.EXPIRED || reason == DeathReason.OVERFLOW) {
                    host.warnings().notParked(queue.name());
                    publisher.lane().execute(() -> acknowledge(tag));
                    return true;
                }
                String parking = Objects.requireNonNull(target.routingKey());
                DeclaredQueue there = host.queue(parking);
                if (there == null) {
                    pauseUntil(declareParking(parking));
                    return false;
                } else if (!canPark(there)) {
                    host.warnings().parkingTaken(queue.name());
                    publisher.lane().execute(() -> hold(tag));
                    return true;
                }
            }
            if (!warned && delivery.stored().timestampMillis() < startMillis) {
                warned = true;
                host.warnings().deadLetterRepeated(queue.name());
            }
            long now = clock.wallMillis();
            mapping.load(delivery.stored());
            mapping.addAnnotations(delivery);
            if (reason == DeathReason.EXPIRED) {
                warnOfMixedExpirations();
            }
            DeadLetter letter =
                    DeadLetter.of(
                            mapping,
                            delivery.stored(),
                            queue.name(),
                            reason,
                            target.routingKey(),
                            now);
            List<String> origins = new ArrayList<>(letter.origins());
            origins.addAll(addresses.of(delivery.stored()));
            long rulesVersion = routes.version();
            CompletionStage<?> mark =
                    publish(
                            new RoutedLetter(queue, target, letter, origins, delivery.stored()),
                            delivery.stored().payload(),
                            outcome -> settle(tag, outcome, rulesVersion, target));
            if (mark != null) {
                pauseUntil(mark);
            }
            return mark == null;
        }

        /** A client may have given the name to a queue that is meant for something else. */
        private boolean canPark(DeclaredQueue parking) {
            boolean subscription =
                    parking.name().startsWith("jms.")
                            && !host.table().bindingsTo(parking.name()).isEmpty();
            return parking.durable() && !parking.autoDelete() && !subscription;
        }

        private CompletionStage<?> declareParking(String name) {
            var wanted = new DeclaredQueue.Request(name, true, false, null, FieldTable.EMPTY, true);
            return host.declare(wanted, publisher.lane())
                    .whenComplete(
                            (_, failure) -> {
                                if (failure != null) {
                                    host.warnings().cannotPark(queue.name());
                                }
                            });
        }

        private void pauseUntil(CompletionStage<?> mark) {
            marking = true;
            waiting = true;
            Runnable proceed =
                    () -> {
                        marking = false;
                        resume();
                    };
            var _ =
                    mark.whenComplete(
                            (_, failure) -> {
                                if (failure == null) {
                                    publisher.lane().execute(proceed);
                                } else {
                                    later(proceed);
                                }
                            });
        }

        private void later(Runnable task) {
            scheduler.schedule(() -> publisher.lane().execute(task), AGAIN_NANOS);
        }

        /** Messages with different expirations can expire in another order than they arrived. */
        private void warnOfMixedExpirations() {
            BasicProperties properties = BasicProperties.read(mapping.properties().duplicate());
            String expiration =
                    Objects.requireNonNullElse(properties.text(Property.EXPIRATION), "");
            if (firstExpiration == null) {
                firstExpiration = expiration;
            } else if (!firstExpiration.equals(expiration)) {
                host.warnings().mixedExpirations(queue.name());
            }
        }

        /** Settles a dead letter in a separate task, because a queue callback may be running. */
        private void settle(long tag, Outcome outcome, long rulesVersion, DeadLetterTarget target) {
            Runnable task =
                    switch (outcome) {
                        case FINISHED -> () -> acknowledge(tag);
                        case HELD -> () -> hold(tag);
                        case DENIED -> () -> keep(tag, rulesVersion, target);
                    };
            publisher.lane().execute(task);
        }

        private void keep(long tag, long rulesVersion, DeadLetterTarget target) {
            if (closed) {
                return;
            } else if (denied.isEmpty()) {
                long sinceNanos = clock.nanoTime();
                later(() -> watchDenied(rulesVersion, target, sinceNanos));
            }
            denied.add(tag);
            departures.held(1);
            consumer.prefetch(MAX_UNDER_WAY + Math.min(denied.size(), MAX_DENIED));
        }

        /**
         * Returns the denied letters to the queue once the rights or the route have changed. They
         * are also returned before the queue's consumer timeout would invalidate their tags.
         */
        private void watchDenied(long rulesVersion, DeadLetterTarget target, long sinceNanos) {
            if (closed) {
                return;
            }
            long timeout = queue.settings().options().acknowledgeWithinMillis();
            long maxMillis =
                    timeout < 0 ? MAX_DENIED_MILLIS : Math.min(MAX_DENIED_MILLIS, timeout / 2);
            if (routes.version() == rulesVersion
                    && target.equals(queue.settings().deadLetters())
                    && TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - sinceNanos) < maxMillis) {
                later(() -> watchDenied(rulesVersion, target, sinceNanos));
                return;
            }
            consumer.prefetch(MAX_UNDER_WAY);
            denied.forEach(consumer::giveBack);
            departures.held(-denied.size());
            denied.clear();
        }

        private void acknowledge(long tag) {
            consumer.acknowledge(tag);
            departures.departed();
        }

        /** Schedules a retry for a dead letter that no queue currently accepts. */
        private void hold(long tag) {
            held.add(1);
            departures.held(1);
            later(() -> release(tag));
        }

        private void release(long tag) {
            consumer.release(tag);
            departures.held(-1);
        }

        @Override
        public void closed(Refusal reason) {
            LOG.debug(
                    "Stopped forwarding the dead letters of queue '{}': {}", queue.name(), reason);
            closed = true;
            sources.remove(queue, this);
            departures.end();
        }
    }
}
