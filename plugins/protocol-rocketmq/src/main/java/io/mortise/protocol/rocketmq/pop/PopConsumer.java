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
 * A consumer of the kernel queue that fills the polls of one event loop and leases their messages.
 * An ordered queue assigns a message group to one consumer at a time, so each ordered poll has its
 * own instance. Confined to that event loop.
 */
final class PopConsumer implements QueueListener {
    static final Refusal STOPPING =
            new Refusal(Reason.SHUTTING_DOWN, "the RocketMQ plugin is stopping");

    private static final int MAX_SKIPPED_AT_ONCE = 512;

    final EventExecutor loop;
    private final PopQueue queue;
    private final boolean singlePoll;
    private final QueueConsumer consumer;
    private final ArrayDeque<Poll> polls = new ArrayDeque<>(2);

    /** The polls that were filled since the last flush. */
    private final List<Poll> filled = new ArrayList<>(2);

    /** The total number of messages that the waiting polls accept. */
    private int wanted;

    private int prefetch;

    /**
     * The number of messages that filters skipped since the last flush. It determines the {@code
     * extra} prefetch.
     */
    private int skipped;

    private int extra;
    private @Nullable Refusal closed;

    PopConsumer(PopQueue queue, EventExecutor loop, boolean singlePoll) {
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

    /** Removes a waiting poll that has received no messages. */
    void withdraw(Poll poll) {
        if (polls.remove(poll)) {
            wanted -= poll.room();
            ask();
            retireIfDone();
        }
    }

    /** Sets the consumer's prefetch to the number of messages wanted. */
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
        StoredMessage stored = delivery.stored();
        Poll poll = nextAuthorized(stored);
        if (poll == null) {
            return false;
        }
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
                        receipt));
        poll.tags.add(delivery.tag());
        wanted += poll.room();
        if (poll.room() == 0) {
            filled.add(polls.remove());
        }
        return true;
    }

    /**
     * Returns the poll that receives a message, or null. Ends the polls before it whose clients
     * must not get the message, with a refusal unless they already have other messages.
     */
    private @Nullable Poll nextAuthorized(StoredMessage message) {
        for (Poll poll = polls.peek(); poll != null; poll = polls.peek()) {
            Refusal refusal = poll.refusal(message);
            if (refusal == null) {
                return poll;
            }
            wanted -= polls.remove().room();
            if (poll.messages.isEmpty()) {
                poll.complete(refusal);
            } else {
                filled.add(poll);
            }
        }
        return null;
    }

    @Override
    public void flush() {
        if (!polls.isEmpty() && !polls.element().messages.isEmpty()) {
            wanted -= polls.element().room();
            filled.add(polls.remove());
        }
        extra = Math.min(2 * skipped, MAX_SKIPPED_AT_ONCE);
        skipped = 0;
        ask(); // before leasing, because each lease frees prefetch capacity
        filled.forEach(this::lease);
        filled.clear();
        retireIfDone();
    }

    /**
     * Leases a poll's messages. The poll completes when the leases are durable, so that its
     * receipts survive a crash.
     */
    private void lease(Poll poll) {
        poll.tags.forEach(tag -> consumer.lease(tag, poll.popMillis, poll.leaseMillis()));
        queue.answerAfter(consumer.settled(), poll);
    }

    /** Closes the consumer and fails the waiting polls when the plugin stops. */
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
