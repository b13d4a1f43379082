// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.mapping.MessageMapping;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Manages transactional (half) messages, which the kernel holds. Commits or rolls them back at the
 * producer's request, and checks back with a producer of the group when a transaction stays
 * undecided. Thread-safe.
 */
public final class HalfMessages {
    private static final Logger LOG = LoggerFactory.getLogger(HalfMessages.class);
    private static final long LIFE_MILLIS = TimeUnit.DAYS.toMillis(3);

    /** The maximum number of checks per sweep, because each check reads its message into memory. */
    private static final int CHECKS_PER_SWEEP = 256;

    /** A producer that can report the state of its group's transactions. */
    public interface Checker {
        /**
         * Returns the producer's identity. It receives checks only for topics that it may write to.
         * Called on any thread.
         */
        Caller caller();

        /**
         * Sends a transaction check. The producer responds through {@link HalfMessages#end}, or not
         * at all. Called on any thread; must not block.
         */
        void check(Half half);
    }

    /**
     * A half message whose transaction is undecided.
     *
     * @param id the transaction id
     * @param heldMillis when the message was stored, in milliseconds since the epoch
     */
    public record Half(
            long id, Topic topic, int partition, long heldMillis, RocketMessage message) {}

    private static final class Undecided {
        final GroupId group;
        final Topic topic;
        final long heldMillis;

        /** The hash of the id that the producer has given the message, or 0. */
        final int messageIdHash;

        volatile long nextCheckMillis;
        final AtomicInteger checks = new AtomicInteger();

        Undecided(
                GroupId group,
                Topic topic,
                long heldMillis,
                long firstCheckMillis,
                int messageIdHash) {
            this.messageIdHash = messageIdHash;
            this.group = group;
            this.topic = topic;
            this.heldMillis = heldMillis;
            this.nextCheckMillis = firstCheckMillis;
        }
    }

    private final Broker broker;
    private final Clock clock;
    private final Scheduler scheduler;
    private final RocketMqSettings settings;
    private final Map<Long, Undecided> undecided = new ConcurrentHashMap<>();
    private final Map<GroupId, List<Checker>> checkers = new ConcurrentHashMap<>();
    private final AtomicBoolean sweeping = new AtomicBoolean();

    HalfMessages(ProtocolContext context, RocketMqSettings settings) {
        this.broker = context.broker();
        this.clock = context.clock();
        this.scheduler = context.scheduler();
        this.settings = settings;
    }

    /**
     * Loads the half messages stored before this start. Blocks, and schedules a retry if they
     * cannot be read.
     */
    void recover() {
        try {
            HeldMessages held = broker.heldMessages();
            for (long id : held.undecided(Delays.OWNER).toCompletableFuture().join()) {
                HeldMessages.Held found = held.read(Delays.OWNER, id).toCompletableFuture().join();
                if (found != null) {
                    watch(id, undecided(found));
                }
            }
        } catch (CompletionException failed) {
            LOG.warn(
                    "Cannot load RocketMQ half messages; retrying in 5 s: {}", Refusals.of(failed));
            scheduler.schedule(this::recover, TimeUnit.SECONDS.toNanos(5));
        }
    }

    /**
     * Registers a producer to receive its group's transaction checks until the registration is
     * closed.
     */
    public Registration join(GroupId group, Checker checker) {
        checkers.merge(
                group, List.of(checker), (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
        return () ->
                checkers.computeIfPresent(
                        group,
                        (_, all) -> {
                            List<Checker> others =
                                    all.stream().filter(it -> !it.equals(checker)).toList();
                            return others.isEmpty() ? null : others;
                        });
    }

    /**
     * Stores a half message. The stage completes with the transaction id when the message is
     * durable.
     */
    CompletionStage<Long> prepare(Topic topic, int partition, RocketMessage message) {
        Undecided pending = undecided(topic, clock.wallMillis(), message);
        return broker.heldMessages()
                .hold(
                        Delays.OWNER,
                        topic,
                        partition,
                        MessageMapping.held(message, HeldMessage.UNDECIDED))
                .thenApply(
                        id -> {
                            watch(id, pending);
                            return id;
                        });
    }

    private Undecided undecided(HeldMessages.Held held) {
        return undecided(held.topic(), held.heldMillis(), MessageMapping.message(held.message()));
    }

    private Undecided undecided(Topic topic, long heldMillis, RocketMessage message) {
        String group = message.properties().get(Properties.PRODUCER_GROUP);
        if (group == null) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    "a transactional (half) message requires the property "
                            + Properties.PRODUCER_GROUP);
        }
        long immunity =
                TimeUnit.SECONDS.toMillis(
                        Delays.number(message.properties(), Properties.CHECK_IMMUNITY_SECONDS));
        long wait =
                immunity > 0 ? Math.min(immunity, LIFE_MILLIS / 2) : settings.firstCheckMillis();
        return new Undecided(
                new GroupId(topic.tenant(), group),
                topic,
                heldMillis,
                heldMillis + wait,
                message.properties().getOrDefault(Properties.UNIQUE_KEY, "").hashCode());
    }

    private void watch(long id, Undecided pending) {
        undecided.putIfAbsent(id, pending);
        if (!sweeping.get() && sweeping.compareAndSet(false, true)) {
            long period = Math.min(settings.firstCheckMillis(), settings.checkIntervalMillis()) / 4;
            scheduler.repeat(
                    this::sweep, TimeUnit.MILLISECONDS.toNanos(Math.clamp(period, 20, 500)));
        }
    }

    /**
     * Commits or rolls back a transaction.
     *
     * @param group the producer group, which must be the one that sent the message
     * @param messageId the id that the producer has given the message, or empty
     * @return true once the decision is durable; false if there is no such undecided message
     */
    public CompletionStage<Boolean> end(
            Caller caller, String group, long id, String messageId, boolean commit) {
        Undecided known = undecided.get(id);
        if (known != null) {
            return end(caller, group, id, messageId, known, commit);
        }
        // The message may not have been recovered yet.
        return broker.heldMessages()
                .read(Delays.OWNER, id)
                .thenCompose(
                        held ->
                                held == null || held.message().dueMillis() != HeldMessage.UNDECIDED
                                        ? completedFuture(false)
                                        : end(
                                                caller,
                                                group,
                                                id,
                                                messageId,
                                                undecided(held),
                                                commit));
    }

    private CompletionStage<Boolean> end(
            Caller caller,
            String group,
            long id,
            String messageId,
            Undecided pending,
            boolean commit) {
        // A restore or a recovery can give the id of a lost half message to another one. The answer
        // to a check is exempt, because clients differ in the id that they send with it.
        boolean ofOtherMessage =
                pending.checks.get() == 0
                        && pending.messageIdHash != 0
                        && !messageId.isEmpty()
                        && messageId.hashCode() != pending.messageIdHash;
        if (ofOtherMessage || !pending.group.equals(new GroupId(caller.tenant(), group))) {
            return completedFuture(false);
        }
        caller.require(Operation.WRITE, ResourceType.TOPIC, pending.topic.name());
        undecided.remove(id);
        HeldMessages held = broker.heldMessages();
        return (commit
                        ? held.release(
                                Delays.OWNER,
                                id,
                                pending.heldMillis + Delays.ofTopic(pending.topic))
                        : held.cancel(Delays.OWNER, id))
                .whenComplete(
                        (_, failure) -> {
                            if (failure != null) {
                                watch(id, pending);
                            }
                        });
    }

    private void sweep() {
        long now = clock.wallMillis();
        int asked = 0;
        for (Map.Entry<Long, Undecided> each : undecided.entrySet()) {
            Undecided pending = each.getValue();
            if (now - pending.heldMillis > LIFE_MILLIS) {
                drop(each.getKey(), pending);
            } else if (now >= pending.nextCheckMillis
                    && pending.checks.get() < settings.maxChecks()
                    && check(each.getKey(), pending, now)
                    && ++asked == CHECKS_PER_SWEEP) {
                return;
            }
        }
    }

    private void drop(long id, Undecided pending) {
        undecided.remove(id);
        broker.heldMessages()
                .cancel(Delays.OWNER, id)
                .thenAccept(
                        dropped -> {
                            if (dropped) {
                                LOG.warn(
                                        "Half message {} for topic '{}' is dropped: its transaction"
                                            + " was not committed or rolled back within three days",
                                        id,
                                        pending.topic.name());
                            }
                        });
    }

    /**
     * Starts a transaction check. Returns false, without counting the check, if no authorized
     * producer is connected.
     */
    private boolean check(long id, Undecided pending, long now) {
        List<Checker> able =
                checkers.getOrDefault(pending.group, List.of()).stream()
                        .filter(
                                it ->
                                        it.caller()
                                                .may(
                                                        Operation.WRITE,
                                                        ResourceType.TOPIC,
                                                        pending.topic.name()))
                        .toList();
        if (able.isEmpty()) {
            return false;
        }
        int checks = pending.checks.incrementAndGet();
        pending.nextCheckMillis = now + settings.checkIntervalMillis();
        Checker checker = able.get(Math.floorMod(id + checks, able.size()));
        broker.heldMessages()
                .read(Delays.OWNER, id)
                .thenAccept(
                        held -> {
                            if (held == null
                                    || held.message().dueMillis() != HeldMessage.UNDECIDED) {
                                undecided.remove(id);
                                return;
                            }
                            RocketMessage message = MessageMapping.message(held.message());
                            message.properties()
                                    .put(Properties.CHECK_TIMES, Integer.toString(checks));
                            checker.check(
                                    new Half(
                                            id,
                                            held.topic(),
                                            held.partition(),
                                            held.heldMillis(),
                                            message));
                        });
        return true;
    }
}
