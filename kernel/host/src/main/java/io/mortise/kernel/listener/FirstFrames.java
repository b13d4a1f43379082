// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.runtime.Clock;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Connections of one listener that have not said anything whole yet, oldest first. All have the
 * same time-out, so a coarse sweep looks at the head only; a timer per connection would cost more
 * than the connection. Only the client's silence counts: a busy broker cuts nobody off.
 */
final class FirstFrames {
    private final Clock clock;
    private final long timeoutNanos;
    private final Counter overdue;
    private final Queue<Pending> oldestFirst = new ConcurrentLinkedQueue<>();

    FirstFrames(Clock clock, long timeoutNanos, Counter overdue) {
        this.overdue = overdue;
        this.clock = clock;
        this.timeoutNanos = timeoutNanos;
    }

    /** A connection that still has to prove itself; forgets its channel when it has. */
    static final class Pending {
        private volatile long deadlineNanos;
        private volatile @Nullable Channel channel;

        /** Used on the channel's loop. */
        private boolean extended;

        Pending(long deadlineNanos, Channel channel) {
            this.deadlineNanos = deadlineNanos;
            this.channel = channel;
        }

        void extend() {
            extended = true;
        }

        void done() {
            channel = null;
        }
    }

    Pending add(Channel channel) {
        var pending = new Pending(clock.nanoTime() + timeoutNanos, channel);
        oldestFirst.add(pending);
        channel.closeFuture().addListener(closed -> pending.done());
        return pending;
    }

    /** Looks at what is overdue; one caller at a time. */
    void sweep() {
        long now = clock.nanoTime();
        for (Pending head = oldestFirst.peek(); head != null; head = oldestFirst.peek()) {
            Channel channel = head.channel;
            if (channel != null) {
                if (now - head.deadlineNanos < 0) {
                    return;
                }
                judgeBehindReads(head, channel);
            }
            oldestFirst.poll();
        }
    }

    /** What the client sent may wait for its loop, which reads before it runs a task it delays. */
    private void judgeBehindReads(Pending late, Channel channel) {
        EventLoop loop = channel.eventLoop();
        Runnable judge = () -> judge(late, channel);
        try {
            loop.execute(() -> loop.schedule(judge, 1, TimeUnit.MILLISECONDS));
        } catch (RejectedExecutionException loopEnded) {
            channel.close();
        }
    }

    /** A plugin that does not read is at work on what the client has sent. */
    private void judge(Pending late, Channel channel) {
        if (late.channel == null) {
            return;
        }
        if (channel.config().isAutoRead() && !late.extended) {
            overdue.add(1);
            Closings.tell(channel, "nothing whole and good came in time");
            channel.close();
        } else {
            late.extended = false;
            late.deadlineNanos = clock.nanoTime() + timeoutNanos;
            oldestFirst.add(late);
        }
    }
}
