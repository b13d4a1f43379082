// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Refusals;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueLease;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.TopicQueue;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.util.concurrent.EventExecutor;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The POP state of one group and topic: the kernel queue and the messages that consumers hold.
 * Thread-safe.
 */
final class PopQueue {
    /** How long after an ordered poll the group's other polls are also ordered. */
    private static final long ORDERED_MILLIS = 2 * Poll.MAX_WAIT_MILLIS;

    private final Services services;
    private final GroupId group;
    private final Topic topic;
    private final TopicQueue kernel;

    /** The messages whose leases are renewed for push consumers. Guarded by this object. */
    private final Map<Receipt.Place, LeaseRenewer.Held> held = new HashMap<>();

    /** The consumers that unordered polls share, one for each event loop. */
    private final Map<EventExecutor, PopConsumer> shared = new ConcurrentHashMap<>();

    private final Set<PopConsumer> takers = ConcurrentHashMap.newKeySet();

    private final Set<Registration> charges = ConcurrentHashMap.newKeySet();
    private final Attempts attempts = new Attempts();
    private final DeadLetterMover deadLetters;
    private volatile boolean moved = true;
    private volatile boolean closed;
    private volatile boolean stopping;

    // Guarded by this object.
    private QueueOptions options;
    private long orderedUntilMillis;
    private boolean deleted;

    /**
     * Creates the queue. Must be called on {@code loop}, which then also moves the dead letters.
     */
    PopQueue(Services services, GroupId group, Topic topic, TopicQueue kernel, EventExecutor loop) {
        this.services = services;
        this.group = group;
        this.topic = topic;
        this.kernel = kernel;
        this.options = kernel.spec().options();
        this.deadLetters = new DeadLetterMover(services, group, topic, kernel, loop, this::moved);
    }

    TopicQueue kernel() {
        return kernel;
    }

    synchronized boolean ordered() {
        return options.orderedByKey();
    }

    long nowMillis() {
        return services.clock().wallMillis();
    }

    /** Returns true if the kernel queue is no longer available. */
    boolean gone() {
        return deadLetters.gone();
    }

    /** Serves a poll with the group's current options. Must be called on the poll's event loop. */
    void serve(Poll poll, QueueOptions ofGroup) {
        poll.ordered = configure(poll, ofGroup);
        List<Attempts.Delivery> earlier = poll.ordered ? attempts.find(poll.attemptId) : List.of();
        if (earlier.isEmpty()) {
            take(poll);
        } else {
            repeat(poll, earlier);
        }
    }

    /** Lets a poll wait for the queue's next messages. */
    private void take(Poll poll) {
        if (poll.holder != null) {
            poll.holder.asks(this, poll.attemptId);
        }
        PopConsumer taker =
                poll.ordered
                        ? newTaker(poll.loop, true)
                        : shared.computeIfAbsent(poll.loop, loop -> newTaker(loop, false));
        taker.serve(poll);
        if (closed) {
            taker.close();
        }
    }

    /**
     * Answers a poll with the unsettled messages of the attempt that it repeats. They stay leased,
     * so no other consumer can take them meanwhile, and the delivery does not count.
     */
    private void repeat(Poll poll, List<Attempts.Delivery> earlier) {
        poll.popMillis = Math.max(nowMillis(), earlier.getFirst().receipt().popMillis());
        renewForRepetition(poll, earlier)
                .thenCompose(leased -> RepeatedPoll.read(services, topic, poll, leased))
                .whenCompleteAsync(
                        (messages, failure) -> {
                            if (failure != null) {
                                poll.complete(Refusals.of(failure));
                            } else if (!messages.isEmpty()) {
                                messages.forEach(poll::add);
                                answer(poll);
                            } else if (!poll.done()) {
                                take(poll);
                            }
                        },
                        poll.loop);
    }

    /**
     * Renews the leases of an attempt and returns the deliveries to repeat. If one of its messages
     * is visible again, the others must not overtake it, so they return to the queue instead. They
     * also do if the poll has no room for all of them.
     */
    private CompletionStage<List<Attempts.Delivery>> renewForRepetition(
            Poll poll, List<Attempts.Delivery> earlier) {
        Map<Attempts.Delivery, QueueLease.Result> results = new HashMap<>();
        List<CompletableFuture<?>> renewals = new ArrayList<>();
        for (Attempts.Delivery each : earlier) {
            stopRenewing(each.receipt());
            renewals.add(
                    kernel.renewLease(each.receipt().lease(), poll.leaseMillis(), poll.loop)
                            .thenAcceptAsync(result -> results.put(each, result), poll.loop)
                            .toCompletableFuture());
        }
        return CompletableFuture.allOf(renewals.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        _ -> {
                            List<Attempts.Delivery> leased =
                                    earlier.stream()
                                            .filter(
                                                    it ->
                                                            results.get(it)
                                                                    == QueueLease.Result.APPLIED)
                                            .toList();
                            if (results.containsValue(QueueLease.Result.EXPIRED)
                                    || leased.size() > poll.room()) {
                                leased.forEach(it -> returnUndelivered(it.receipt()));
                                return List.of();
                            }
                            return leased;
                        });
    }

    /** Applies the group's options to the kernel's queue; returns true if it is ordered. */
    private synchronized boolean configure(Poll poll, QueueOptions ofGroup) {
        long now = nowMillis();
        if (poll.ordered) {
            orderedUntilMillis = now + ORDERED_MILLIS;
        }
        QueueOptions wanted = now < orderedUntilMillis ? ofGroup.withOrderedByKey(true) : ofGroup;
        if (!wanted.equals(options)) {
            options = wanted;
            kernel.change(wanted, poll.loop);
        }
        return wanted.orderedByKey();
    }

    private PopConsumer newTaker(EventExecutor loop, boolean singlePoll) {
        var taker = new PopConsumer(this, loop, singlePoll);
        takers.add(taker);
        return taker;
    }

    void retired(PopConsumer taker) {
        takers.remove(taker);
    }

    /** Charges a poll's messages to the memory budget until its leases are durable. */
    void answerAfter(CompletionStage<Void> leased, Poll poll) {
        if (poll.bytes() > MemoryBudget.SMALL_BYTES) {
            Registration charge = services.broker().memory().chargeDelivery(poll.bytes());
            charges.add(charge);
            leased.thenRun(() -> discharge(charge));
        }
        leased.thenRun(() -> answer(poll));
    }

    private void discharge(Registration charge) {
        if (charges.remove(charge)) {
            charge.close();
        }
    }

    /**
     * Completes a poll whose messages are leased, or returns them to the queue if the client has
     * left.
     */
    private void answer(Poll poll) {
        if (poll.done() || (poll.holder != null && poll.holder.released())) {
            poll.messages.forEach(it -> returnUndelivered(it.receipt()));
            poll.giveUp();
            return;
        }
        if (poll.holder != null) {
            poll.holder.answered(this, poll.attemptId, poll.messages);
        }
        if (poll.ordered) {
            attempts.add(poll.attemptId, poll.messages);
        }
        services.statistics().delivered(group, topic, poll.messages.size(), poll.bytes());
        poll.meter.delivered(topic, poll.messages.size(), poll.bytes());
        poll.complete(null);
    }

    private void returnUndelivered(Receipt receipt) {
        kernel.endLease(receipt.lease(), QueueLease.Outcome.UNDELIVERED, Runnable::run);
    }

    synchronized void hold(LeaseRenewer.Held message) {
        LeaseRenewer.Held earlier = held.put(message.receipt().place(), message);
        if (earlier != null && !earlier.equals(message)) {
            earlier.holder().drop(earlier);
        }
    }

    /**
     * Renews a lease. The lock prevents the renewal from overwriting an invisible time that the
     * client has set.
     */
    synchronized void renew(LeaseRenewer.Held message) {
        Receipt receipt = message.receipt();
        if (gone() || nowMillis() - receipt.popMillis() >= LeaseRenewer.MAX_HELD_MILLIS) {
            stopRenewing(receipt);
        } else if (message.equals(held.get(receipt.place()))) {
            kernel.renewLease(receipt.lease(), LeaseRenewer.LEASE_MILLIS, Runnable::run);
        }
    }

    /**
     * Makes a held message visible again, unless the broker itself is disconnecting the client.
     *
     * @param attempted whether the delivery counts as an attempt
     */
    void release(LeaseRenewer.Held message, boolean attempted) {
        if (!stopRenewing(message.receipt()) || stopping) {
            return;
        }
        if (attempted) {
            kernel.renewLease(message.receipt().lease(), 0, Runnable::run);
        } else {
            returnUndelivered(message.receipt());
        }
    }

    /** Returns true if the receipt's lease was being renewed. */
    private synchronized boolean stopRenewing(Receipt receipt) {
        LeaseRenewer.Held message = held.get(receipt.place());
        if (message == null || receipt.popMillis() < message.receipt().popMillis()) {
            return false;
        }
        held.remove(receipt.place());
        message.holder().drop(message);
        return true;
    }

    /** Records that the lowest unsettled offsets may have changed. */
    void moved() {
        moved = true;
    }

    /** See {@link PopQueues#acknowledge}. */
    CompletionStage<Boolean> settle(Receipt receipt, QueueLease.Outcome outcome, Executor loop) {
        stopRenewing(receipt);
        attempts.remove(receipt);
        // Within the invisible time, only an earlier request with the same receipt can have settled
        // the message.
        boolean inTime = nowMillis() - receipt.popMillis() < receipt.invisibleMillis();
        return kernel.endLease(receipt.lease(), outcome, loop)
                .thenApply(
                        result -> {
                            moved();
                            return result == QueueLease.Result.APPLIED
                                    || (inTime && result == QueueLease.Result.ALREADY_SETTLED);
                        });
    }

    /** See {@link PopQueues#changeInvisibleTime}. */
    CompletionStage<Boolean> changeInvisibleTime(Receipt receipt, long millis, Executor loop) {
        stopRenewing(receipt);
        return kernel.renewLease(receipt.lease(), millis, loop)
                .thenApply(QueueLease.Result.APPLIED::equals);
    }

    /**
     * Commits the queue's positions as group offsets, where tools and pull consumers read them, if
     * they may have changed.
     */
    void commitIfMoved() {
        if (moved) {
            moved = false;
            kernel.positions(services.context().scheduler()::execute).thenAccept(this::commit);
        }
    }

    private synchronized void commit(List<TopicQueue.Position> positions) {
        if (!deleted) {
            positions.forEach(
                    at ->
                            services.offsets()
                                    .store(group, topic, at.partition(), at.firstUnsettled()));
        }
    }

    /** Prevents further commits, also of positions that have been requested already. */
    synchronized void markDeleted() {
        deleted = true;
    }

    /** See {@link PopQueues#beginStop}. */
    void beginStop() {
        stopping = true;
        kernel.interruptLeases();
    }

    /** Detaches from the kernel's queue, which keeps the leases. */
    void close() {
        beginStop();
        closed = true;
        takers.forEach(taker -> taker.loop.execute(taker::close));
        deadLetters.close();
        charges.forEach(this::discharge);
    }
}
