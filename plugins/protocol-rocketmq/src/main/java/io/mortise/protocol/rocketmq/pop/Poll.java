// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.OriginCheck;
import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.TrafficMeter;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A pending request for messages from a POP queue. Confined to its event loop. */
public final class Poll {
    /** The maximum invisible time, as in RocketMQ. */
    public static final long MAX_INVISIBLE_MILLIS = TimeUnit.HOURS.toMillis(12);

    private static final int MAX_MESSAGES = 1024;
    private static final int MAX_BYTES = 1024 * 1024;

    /**
     * The minimum wait. Even a poll that does not want to wait must give the queue time to deliver.
     */
    private static final long MIN_WAIT_MILLIS = 200;

    /** The maximum time that a poll waits for messages. */
    public static final long MAX_WAIT_MILLIS = 30_000;

    /**
     * Receives a poll's result once, on the poll's event loop. Not called after {@link #cancel}.
     */
    @FunctionalInterface
    public interface Answer {
        /**
         * Called with the messages, which all have the same {@link Receipt#popMillis}.
         *
         * @param messages the messages; empty if the poll timed out or was refused
         */
        void completed(List<Popped> messages, @Nullable Refusal refusal);
    }

    final EventExecutor loop;
    final Filter filter;
    final List<Popped> messages = new ArrayList<>();

    /** The delivery tags of {@link #messages}. */
    final List<Long> tags = new ArrayList<>();

    boolean ordered;
    long invisibleMillis = LeaseRenewer.MAX_HELD_MILLIS;
    long popMillis;
    TrafficMeter meter = TrafficMeter.NONE;
    @Nullable LeaseRenewer holder;
    String attemptId = "";

    /** The consumer at which this poll is waiting. */
    @Nullable PopConsumer taker;

    private final int batchSize;
    private final Answer answer;
    private final ScheduledFuture<?> timeout;
    private ClientQuota.Rate rate = ClientQuota.NONE.consuming();
    private Runnable authorization = () -> {};
    private @Nullable OriginCheck origins;
    private long bytes;
    private boolean done;

    /** Creates a poll and starts its timeout. */
    public Poll(EventExecutor loop, Filter filter, int batchSize, long waitMillis, Answer answer) {
        this.loop = loop;
        this.filter = filter;
        this.batchSize = Math.clamp(batchSize, 1, MAX_MESSAGES);
        this.answer = answer;
        this.timeout =
                loop.schedule(
                        this::giveUp,
                        Math.clamp(waitMillis, MIN_WAIT_MILLIS, MAX_WAIT_MILLIS),
                        TimeUnit.MILLISECONDS);
    }

    /** Sets the time after which the polled messages become visible again. */
    public Poll invisibleFor(long millis) {
        invisibleMillis = millis;
        return this;
    }

    /** Keeps the polled messages invisible while the client is connected. */
    public Poll heldBy(LeaseRenewer client) {
        holder = client;
        return this;
    }

    /**
     * Sets the attempt id, which repeats that of an earlier poll if the client missed its response.
     * It may be empty.
     */
    public Poll attempt(String id) {
        attemptId = id;
        return this;
    }

    /** Requests ordered delivery even if the group is not a FIFO group. */
    public Poll inOrder(boolean wanted) {
        ordered = wanted;
        return this;
    }

    /** Sets the client, whose tenant's rate delays the poll and is charged with its result. */
    public Poll chargedTo(Caller caller) {
        rate = caller.quota().consuming();
        meter = caller.meter();
        return this;
    }

    /**
     * Sets the check that is repeated when a message arrives, because the rules can change while
     * the poll waits.
     *
     * @param check throws a {@link RefusedException} if the client may no longer consume
     */
    public Poll authorizedBy(Runnable check) {
        authorization = check;
        return this;
    }

    /** Sets the check of each retry and dead letter. */
    public Poll checking(OriginCheck check) {
        origins = check;
        return this;
    }

    /** Returns the reason why the client must not get a borrowed message, or null if it may. */
    @Nullable Refusal refusal(StoredMessage message) {
        Refusal withdrawn = messages.isEmpty() ? refusal() : null;
        return withdrawn != null || origins == null ? withdrawn : origins.refusal(message);
    }

    /** Returns the reason why the client may no longer receive messages, or null if it may. */
    @Nullable Refusal refusal() {
        try {
            authorization.run();
            return null;
        } catch (RefusedException refused) {
            return refused.refusal();
        }
    }

    /** Runs a task when the rate has covered earlier deliveries, unless the poll has ended then. */
    void whenWithinRate(Runnable serve) {
        long delayNanos = rate.charge(0);
        if (delayNanos == 0) {
            serve.run();
        } else if (delayNanos < timeout.getDelay(TimeUnit.NANOSECONDS)) {
            var _ =
                    loop.schedule(
                            () -> {
                                if (!done) {
                                    serve.run();
                                }
                            },
                            delayNanos,
                            TimeUnit.NANOSECONDS);
        }
    }

    /** Cancels the poll without invoking its callback. */
    public void cancel() {
        if (end() && taker != null) {
            taker.withdraw(this);
        }
    }

    /** Completes the poll with no messages, unless it is already complete. */
    public void giveUp() {
        if (!done) {
            cancel();
            answer.completed(List.of(), null);
        }
    }

    /** Returns the size of the bodies of its messages. */
    long bytes() {
        return bytes;
    }

    /** Returns the duration for which its messages are leased. */
    long leaseMillis() {
        return holder == null ? invisibleMillis : LeaseRenewer.LEASE_MILLIS;
    }

    boolean done() {
        return done;
    }

    /** Returns the number of additional messages that the poll accepts. */
    int room() {
        return bytes < MAX_BYTES ? batchSize - messages.size() : 0;
    }

    void add(Popped message) {
        timeout.cancel(false); // The poll now waits only for its leases to become durable.
        messages.add(message);
        bytes += message.message().body().length;
    }

    void complete(@Nullable Refusal refusal) {
        if (end()) {
            rate.charge(bytes);
            answer.completed(messages, refusal);
        }
    }

    private boolean end() {
        timeout.cancel(false);
        boolean first = !done;
        done = true;
        return first;
    }
}
