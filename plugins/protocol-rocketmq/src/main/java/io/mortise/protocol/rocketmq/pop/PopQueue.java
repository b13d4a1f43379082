// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.TopicQueue;
import io.netty.util.concurrent.EventExecutor;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What one group has of one topic: the kernel's queue, and the messages that consumers hold. Any
 * thread.
 */
final class PopQueue {
    private final Services services;
    private final GroupId group;
    private final Topic topic;
    private final TopicQueue kernel;
    private final boolean ordered;
    private final long openedMillis;
    private final Map<Lease.Place, Lease> leases = new ConcurrentHashMap<>();

    /** Settlements that are not durable: a repeated request shares the outcome of the first. */
    private final Map<Lease.Place, CompletableFuture<Boolean>> settling = new ConcurrentHashMap<>();

    /** The takers of a queue that is not ordered, one for each loop. */
    private final Map<EventExecutor, Taker> shared = new ConcurrentHashMap<>();

    private final Set<Taker> takers = ConcurrentHashMap.newKeySet();
    private final AtomicInteger deliveryLimit;
    private final DeadLetterMover deadLetters;
    private volatile boolean moved = true;
    private volatile boolean closed;

    /** Is made on {@code loop}, where dead letters are moved from now on. */
    PopQueue(Services services, GroupId group, Topic topic, TopicQueue kernel, EventExecutor loop) {
        this.services = services;
        this.group = group;
        this.topic = topic;
        this.kernel = kernel;
        this.ordered = kernel.spec().options().orderedByKey();
        this.deliveryLimit = new AtomicInteger(kernel.spec().options().deliveryLimit());
        this.openedMillis = nowMillis();
        this.deadLetters = new DeadLetterMover(services, group, topic, kernel, loop, this::moved);
    }

    TopicQueue kernel() {
        return kernel;
    }

    boolean ordered() {
        return ordered;
    }

    long nowMillis() {
        return services.clock().wallMillis();
    }

    /** Whether the kernel's queue is gone. */
    boolean gone() {
        return deadLetters.gone();
    }

    /** Has a poll answered, by the group's settings of now. On the poll's loop. */
    void serve(Poll poll, QueueOptions options) {
        if (deliveryLimit.getAndSet(options.deliveryLimit()) != options.deliveryLimit()) {
            kernel.change(options, poll.loop);
        }
        if (poll.holder != null) {
            poll.holder.asks(this, poll.attemptId);
        }
        Taker taker =
                ordered ? newTaker(poll.loop) : shared.computeIfAbsent(poll.loop, this::newTaker);
        taker.serve(poll);
        if (closed) {
            taker.close();
        }
    }

    private Taker newTaker(EventExecutor loop) {
        var taker = new Taker(this, loop);
        takers.add(taker);
        return taker;
    }

    void retired(Taker taker) {
        takers.remove(taker);
    }

    void leased(Lease lease) {
        leases.put(lease.place, lease);
        services.traffic().deliveries().add(1);
    }

    void ended(Lease lease) {
        leases.remove(lease.place, lease);
        moved();
    }

    /** Its lowest unsettled offsets may be others now. */
    void moved() {
        moved = true;
    }

    /** See {@link PopQueues#acknowledge}. */
    CompletionStage<Boolean> settle(Receipt receipt, boolean dead) {
        // Until its time is up, nothing but an earlier request for the same can have taken it.
        boolean repeated =
                receipt.popMillis() >= openedMillis
                        && nowMillis() - receipt.popMillis() < receipt.invisibleMillis()
                        && !leases.containsKey(place(receipt));
        CompletionStage<Boolean> earlier = repeated ? settling.get(place(receipt)) : null;
        return earlier != null
                ? earlier
                : withLease(receipt, repeated, lease -> settle(lease, dead));
    }

    private CompletionStage<Boolean> settle(Lease lease, boolean dead) {
        var durable = new CompletableFuture<Boolean>();
        settling.put(lease.place, durable); // before the lease is gone
        lease.taker
                .settle(lease, dead)
                .whenComplete(
                        (_, failure) -> {
                            if (failure == null) {
                                settling.remove(lease.place, durable);
                                durable.complete(true);
                            } else {
                                durable.completeExceptionally(failure);
                            }
                        });
        return durable;
    }

    /** See {@link PopQueues#changeInvisibleTime}. */
    CompletionStage<Boolean> changeInvisibleTime(Receipt receipt, long millis) {
        return withLease(
                receipt,
                false,
                lease -> {
                    lease.taker.changeInvisibleTime(lease, millis);
                    return CompletableFuture.completedFuture(true);
                });
    }

    private CompletionStage<Boolean> withLease(
            Receipt receipt, boolean otherwise, Function<Lease, CompletionStage<Boolean>> action) {
        Lease lease = leases.get(place(receipt));
        if (lease == null || receipt.popMillis() < lease.popMillis) {
            return CompletableFuture.completedFuture(otherwise);
        }
        Supplier<CompletionStage<Boolean>> onLoop =
                () ->
                        lease.taker.has(lease)
                                ? action.apply(lease)
                                : CompletableFuture.completedFuture(false);
        return lease.taker.loop.inEventLoop()
                ? onLoop.get()
                : CompletableFuture.supplyAsync(onLoop, lease.taker.loop).thenCompose(done -> done);
    }

    private static Lease.Place place(Receipt receipt) {
        return new Lease.Place(receipt.partition(), receipt.offset());
    }

    /** Shows how far the group is where tools and pull consumers look for it. */
    void commitIfMoved() {
        if (moved) {
            moved = false;
            kernel.positions(services.context().scheduler()::execute)
                    .thenAccept(
                            all ->
                                    all.forEach(
                                            at ->
                                                    services.offsets()
                                                            .commit(
                                                                    group,
                                                                    topic,
                                                                    at.partition(),
                                                                    at.firstUnsettled())));
        }
    }

    /** Lets go of the kernel's queue, soon: what consumers have is visible again. */
    void close() {
        closed = true;
        takers.forEach(taker -> taker.loop.execute(taker::close));
        deadLetters.close();
    }
}
