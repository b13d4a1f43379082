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
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A consumer of the kernel's queue that fills the polls of one loop and leases their messages. An
 * ordered queue gives a message group to one consumer at a time, so there each poll has a taker of
 * its own. Used on that loop.
 */
final class Taker implements QueueListener {
    static final Refusal STOPPING =
            new Refusal(Reason.SHUTTING_DOWN, "the broker stops serving RocketMQ");

    private static final int MAX_SKIPPED_AT_ONCE = 512;

    final EventExecutor loop;
    private final PopQueue queue;
    private final boolean singlePoll;
    private final QueueConsumer consumer;
    private final ArrayDeque<Poll> polls = new ArrayDeque<>(2);

    /** The polls that got their messages in this run. */
    private final List<Poll> filled = new ArrayList<>(2);

    /** How many messages its polls take together. */
    private int wanted;

    private int prefetch;

    /** How many a filter passed over in this run, and so how many more are asked for. */
    private int skipped;

    private int extra;
    private @Nullable Refusal closed;

    Taker(PopQueue queue, EventExecutor loop, boolean singlePoll) {
        this.queue = queue;
        this.loop = loop;
        this.singlePoll = singlePoll;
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
            retireIfDone();
        }
    }

    /** Tells the queue how many messages are wanted. */
    private void ask() {
        int now = polls.isEmpty() ? 0 : wanted + extra;
        if (now != prefetch) {
            prefetch = now;
            consumer.prefetch(now);
        }
    }

    private void retireIfDone() {
        if (singlePoll && polls.isEmpty()) {
            consumer.close();
            queue.retired(this);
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
        if (poll.messages.isEmpty()) {
            poll.popMillis = queue.nowMillis();
        }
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
                delivery.tag());
        wanted += poll.room();
        if (poll.room() == 0) {
            filled.add(polls.remove());
        }
        return true;
    }

    @Override
    public void flush() {
        if (!polls.isEmpty() && !polls.element().messages.isEmpty()) {
            wanted -= polls.element().room();
            filled.add(polls.remove());
        }
        extra = Math.min(2 * skipped, MAX_SKIPPED_AT_ONCE);
        skipped = 0;
        ask(); // first, because each lease frees room under the prefetch
        filled.forEach(this::lease);
        filled.clear();
        retireIfDone();
    }

    /** A poll is answered when its leases are durable, so that its receipts outlive kill -9. */
    private void lease(Poll poll) {
        long millis = poll.holder == null ? poll.invisibleMillis : Holder.LEASE_MILLIS;
        poll.tags.forEach(tag -> consumer.lease(tag, poll.popMillis, millis));
        queue.answerAfter(consumer.settled(), poll);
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
        while (!polls.isEmpty()) {
            polls.remove().complete(reason);
        }
    }
}
