// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.mapping.MessageMapping;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A consumer of the kernel's queue, which serves polls of one loop and has their messages until
 * they are settled. An ordered queue gives a message group to one consumer at a time, so there each
 * poll has a taker of its own. Used on that loop.
 */
final class Taker implements QueueListener {
    static final Refusal STOPPING =
            new Refusal(Reason.SHUTTING_DOWN, "the broker stops serving RocketMQ");

    private static final int MOST_SKIPPED_AT_ONCE = 512;

    final EventExecutor loop;

    private final PopQueue queue;
    private final QueueConsumer consumer;
    private final ArrayDeque<Poll> polls = new ArrayDeque<>(2);
    private final LongObjectMap<Lease> leases = new LongObjectHashMap<>();

    /** How many messages its polls take together. */
    private int wanted;

    private int prefetch;

    /** How many a filter passed over in this run, and so how many more are asked for. */
    private int skipped;

    private int extra;
    private @Nullable Refusal closed;

    Taker(PopQueue queue, EventExecutor loop) {
        this.queue = queue;
        this.loop = loop;
        this.consumer = queue.kernel().consume(new ConsumerSpec(loop, 0, 0, true), this);
    }

    void serve(Poll poll) {
        if (closed != null) {
            poll.complete(closed);
            return;
        }
        poll.taker = this;
        polls.add(poll);
        wanted += poll.room();
        ask();
        consumer.resume();
    }

    /** A poll that got nothing waits no more. */
    void withdraw(Poll poll) {
        if (polls.remove(poll)) {
            wanted -= poll.room();
            ask();
        }
    }

    /** Tells the queue how many messages are wanted, or that none will be any more. */
    private void ask() {
        if (queue.ordered() && polls.isEmpty()) {
            if (leases.isEmpty()) {
                consumer.close();
                queue.retired(this);
            } else {
                consumer.cancel();
            }
            return;
        }
        int now = polls.isEmpty() ? 0 : leases.size() + wanted + extra;
        if (now != prefetch) {
            prefetch = now;
            consumer.prefetch(now);
        }
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        Poll poll = polls.peek();
        if (poll == null) {
            return false;
        }
        StoredMessage stored = delivery.stored();
        if (!poll.filter.selects(stored)) {
            consumer.acknowledge(delivery.tag());
            queue.moved();
            skipped++;
            return true;
        }
        if (poll.leases.isEmpty()) {
            poll.popMillis = queue.nowMillis();
        }
        var lease =
                new Lease(
                        this,
                        delivery.tag(),
                        new Lease.Place(delivery.partition(), stored.offset()),
                        poll.popMillis);
        leases.put(lease.tag, lease);
        queue.leased(lease);
        consumer.renew(lease.tag, poll.invisibleMillis);
        var receipt =
                new Receipt(
                        delivery.partition(),
                        stored.offset(),
                        poll.popMillis,
                        poll.invisibleMillis);
        wanted -= poll.room();
        poll.add(
                new Popped(
                        MessageMapping.message(stored),
                        stored.timestampMillis(),
                        delivery.returns(),
                        receipt),
                lease);
        wanted += poll.room();
        if (poll.room() == 0) {
            answerFirst();
        }
        return true;
    }

    @Override
    public void flush() {
        if (!polls.isEmpty() && !polls.element().leases.isEmpty()) {
            answerFirst();
        }
        extra = Math.min(2 * skipped, MOST_SKIPPED_AT_ONCE);
        skipped = 0;
        ask();
    }

    private void answerFirst() {
        Poll poll = polls.remove();
        wanted -= poll.room();
        if (poll.holder != null) {
            poll.holder.answered(queue, poll.attemptId, poll.leases);
        }
        poll.complete(null);
    }

    /** Whether the message is still with it. */
    boolean has(Lease lease) {
        return leases.containsKey(lease.tag);
    }

    /**
     * Ends a lease for good.
     *
     * @param dead whether the message goes to the dead letters
     * @return completes once that outlives kill -9
     */
    CompletionStage<Void> settle(Lease lease, boolean dead) {
        if (dead) {
            consumer.reject(lease.tag);
        } else {
            consumer.acknowledge(lease.tag);
        }
        CompletionStage<Void> durable = consumer.settled();
        forget(lease);
        ask();
        return durable;
    }

    /** The message is visible again in {@code millis}, whether its client stays or not. */
    void changeInvisibleTime(Lease lease, long millis) {
        consumer.renew(lease.tag, millis);
        letGo(lease);
        if (millis == 0) {
            overdue(lease.tag);
        }
    }

    @Override
    public void overdue(long tag) {
        Lease lease = leases.get(tag);
        if (lease != null) {
            forget(lease);
            ask();
        }
    }

    /** The plugin stops. */
    void close() {
        consumer.close();
        closed(STOPPING);
    }

    @Override
    public void closed(Refusal reason) {
        closed = reason;
        queue.retired(this);
        List.copyOf(leases.values()).forEach(this::forget);
        while (!polls.isEmpty()) {
            polls.remove().complete(reason);
        }
    }

    private void forget(Lease lease) {
        leases.remove(lease.tag);
        queue.ended(lease);
        letGo(lease);
    }

    private static void letGo(Lease lease) {
        if (lease.holder != null) {
            lease.holder.drop(lease);
        }
    }
}
