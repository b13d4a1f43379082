// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import io.mortise.protocol.rocketmq.mapping.Filter;
import io.mortise.spi.Refusal;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One request for messages, until it is answered. Used on its loop. */
public final class Poll {
    /** The longest invisible time, as in RocketMQ. */
    public static final long MAX_INVISIBLE_MILLIS = TimeUnit.HOURS.toMillis(12);

    private static final int MAX_MESSAGES = 1024;
    private static final int MAX_BYTES = 1024 * 1024;

    /** Even who does not want to wait must give the queue time to look. */
    private static final long MIN_WAIT_MILLIS = 200;

    /** No poll waits longer. */
    public static final long MAX_WAIT_MILLIS = 30_000;

    /** Told once, on the loop; not after {@link #cancel}. */
    @FunctionalInterface
    public interface Answer {
        /**
         * Hands over the messages, all with one {@link Receipt#popMillis}.
         *
         * @param messages none if the time is up, or there is a refusal
         */
        void completed(List<Popped> messages, @Nullable Refusal refusal);
    }

    final EventExecutor loop;
    final Filter filter;
    final List<Popped> messages = new ArrayList<>();

    /** The delivery tags of {@link #messages}. */
    final List<Long> tags = new ArrayList<>();

    boolean ordered;
    long invisibleMillis = Holder.MAX_HELD_MILLIS;
    long popMillis;
    @Nullable Holder holder;
    String attemptId = "";

    /** Where it waits. */
    @Nullable Taker taker;

    private final int batchSize;
    private final Answer answer;
    private final ScheduledFuture<?> timeout;
    private long bytes;
    private boolean done;

    /** Its time to wait begins now. */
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

    /** Its messages are visible again after {@code millis}. */
    public Poll invisibleFor(long millis) {
        invisibleMillis = millis;
        return this;
    }

    /**
     * Its messages are invisible while their client is there.
     *
     * @param id the same as that of the client's last poll if it did not get the answer; may be
     *     empty
     */
    public Poll heldBy(Holder client, String id) {
        holder = client;
        attemptId = id;
        return this;
    }

    /** Asks for ordered delivery even if the group is no FIFO group. */
    public Poll inOrder(boolean wanted) {
        ordered = wanted;
        return this;
    }

    /** Nobody waits for the answer any more. */
    public void cancel() {
        if (end() && taker != null) {
            taker.withdraw(this);
        }
    }

    /** It is answered now, with no message, unless it was before. */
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

    boolean done() {
        return done;
    }

    /** How many more messages it takes. */
    int room() {
        return bytes < MAX_BYTES ? batchSize - messages.size() : 0;
    }

    void add(Popped message, long tag) {
        timeout.cancel(false); // From now on it waits only for the disk.
        messages.add(message);
        tags.add(tag);
        bytes += message.message().body().length;
    }

    void complete(@Nullable Refusal refusal) {
        if (end()) {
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
