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

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Publishes the dead letters of one virtual host's queues to their dead letter exchanges,
 * independently of client connections. A queue removes a dead letter once it is durable in every
 * target queue or has no target, so delivery is at least once. Confined to the lane of its
 * publisher.
 */
final class DeadLetters {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);

    /** The maximum number of in-flight dead letters per queue. */
    private static final int MAX_UNDER_WAY = 256;

    /** The delay before a dead letter that could not be published is retried. */
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final VirtualHost host;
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
            Clock clock,
            Scheduler scheduler,
            Counter published,
            Counter held) {
        this.host = host;
        this.publisher = publisher;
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
        if (letters == null) {
            publish(letter, target, payload, _ -> {});
        } else {
            letters.departures.refused(1);
            publish(letter, target, payload, _ -> letters.departures.refused(-1));
        }
    }

    /**
     * Publishes a dead letter to its exchange.
     *
     * @param payload borrowed
     * @param then called on the lane with true if the letter is finished, or false if it needs a
     *     retry
     */
    private void publish(
            DeadLetter letter, DeadLetterTarget target, ByteBuf payload, Consumer<Boolean> then) {
        String name = target.exchange();
        Exchange exchange =
                name.equals(Exchange.DEFAULT)
                        ? VirtualHost.DEFAULT_EXCHANGE
                        : host.table().exchange(name);
        if (exchange == null) {
            finishUnrouted(name, !target.untilRouted(), then);
            return;
        }
        BasicProperties properties = letter.properties();
        FieldTable headers = properties.headers();
        Targets found = Targets.find(host, exchange, letter.keys(), properties);
        Set<String> cycling =
                found.queues().stream()
                        .filter(queue -> Deaths.isCycle(headers, queue))
                        .collect(Collectors.toUnmodifiableSet());
        String key = letter.keys().all().getFirst();
        if (found.chosen()
                && target.routingKey() == null
                && TopicDenials.namesTopicOfExchange(key)) {
            warnOfReservedKey();
            found = found.asCopies(cycling, host);
        }
        Targets targets = found.without(cycling, host).admitted();
        if (!targets.refusing().isEmpty()) {
            if (targets.queues().isEmpty() || target.untilRouted()) {
                targets.refusing().forEach(queue -> host.warnings().deadLetterHeld(queue.name()));
                then.accept(false);
                return;
            }
            targets.refusing().forEach(queue -> host.warnings().deadLetterRefused(queue.name()));
        }
        host.histories().remember(host.table(), targets, name, key, properties, payload);
        int count = targets.count();
        if (count == 0) {
            finishUnrouted(name, !target.untilRouted() || !cycling.isEmpty(), then);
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
                        then.accept(!failed[0]);
                    }
                });
        published.add(1);
    }

    private void finishUnrouted(String exchange, boolean dropped, Consumer<Boolean> then) {
        if (dropped) {
            host.warnings().deadLetterDropped(exchange);
        }
        then.accept(dropped);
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
        private boolean waiting;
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
            if (waiting) {
                waiting = false;
                consumer.resume();
            }
        }

        void close() {
            consumer.close();
            departures.end();
        }

        @Override
        public boolean deliver(QueueDelivery delivery) {
            DeadLetterTarget target = queue.settings().deadLetters();
            if (!publisher.takes()) {
                waiting = true;
                return false;
            }
            long tag = delivery.tag();
            if (target == null) {
                settle(tag, true); // the policy that enabled dead-lettering was removed
                return true;
            }
            if (!warned && delivery.stored().timestampMillis() < startMillis) {
                warned = true;
                host.warnings().deadLetterRepeated(queue.name());
            }
            long now = clock.wallMillis();
            mapping.load(delivery.stored());
            DeathReason reason = Objects.requireNonNull(delivery.death());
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
            publish(letter, target, delivery.stored().payload(), done -> settle(tag, done));
            return true;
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
        private void settle(long tag, boolean done) {
            publisher.lane().execute(done ? () -> acknowledge(tag) : () -> hold(tag));
        }

        private void acknowledge(long tag) {
            consumer.acknowledge(tag);
            departures.departed();
        }

        /** Schedules a retry for a dead letter that no queue currently accepts. */
        private void hold(long tag) {
            held.add(1);
            departures.held(1);
            scheduler.schedule(() -> publisher.lane().execute(() -> release(tag)), AGAIN_NANOS);
        }

        private void release(long tag) {
            consumer.release(tag);
            departures.held(-1);
        }

        @Override
        public void closed(Refusal reason) {
            LOG.debug(
                    "Stopped forwarding the dead letters of queue '{}': {}", queue.name(), reason);
            sources.remove(queue, this);
            departures.end();
        }
    }
}
