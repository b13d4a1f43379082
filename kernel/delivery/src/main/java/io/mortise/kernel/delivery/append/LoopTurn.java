// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.append;

import io.mortise.kernel.runtime.BatchingDelay;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Collects the tasks to run at the end of one event-loop iteration (a turn), mainly the appends of
 * the batches built during the iteration. Confined to that event loop.
 */
public final class LoopTurn implements Runnable {
    private static final long REST_NANOS = 150_000;

    /** With this many blocked partitions, their waiting batches alone take many megabytes. */
    private static final int MANY_BLOCKED = 64;

    private final Executor loop;
    private final ByteBufAllocator buffers;
    private final List<Runnable> dirty = new ArrayList<>();
    private final IdentityHashMap<Object, Object> attachments = new IdentityHashMap<>();
    private final List<PartitionWriter> blocked = new ArrayList<>(0);
    private final @Nullable BatchingDelay rest;
    private int messages;
    private boolean scheduled;

    /**
     * Creates an instance for one event loop.
     *
     * @param loop a single-threaded executor that runs new tasks after the current one
     * @param buffers allocates the buffers in which batches are built
     */
    public LoopTurn(Executor loop, ByteBufAllocator buffers) {
        this(loop, buffers, null);
    }

    private LoopTurn(Executor loop, ByteBufAllocator buffers, @Nullable BatchingDelay rest) {
        this.loop = loop;
        this.buffers = buffers;
        this.rest = rest;
    }

    /**
     * Creates an instance for an event loop that reads from connections. Such a loop may pause
     * between iterations to build larger batches.
     */
    public static LoopTurn ofConnections(EventLoop loop, ByteBufAllocator buffers, Clock clock) {
        return new LoopTurn(loop, buffers, new BatchingDelay(clock, REST_NANOS, 1));
    }

    /** Returns the event loop. */
    public Executor loop() {
        return loop;
    }

    /**
     * Runs {@code task} on the event loop. Thread-safe.
     *
     * @return false if the loop has terminated, in which case the task is no longer needed
     */
    public boolean execute(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException ended) {
            return false;
        }
    }

    ByteBufAllocator buffers() {
        return buffers;
    }

    /**
     * Returns the object that {@code owner} stores on this event loop, creating it on first use.
     */
    @SuppressWarnings("unchecked") // an owner always asks for the same type
    public <T> T attachment(Object owner, Supplier<T> make) {
        return (T) attachments.computeIfAbsent(owner, o -> make.get());
    }

    /** Runs {@code task} once at the end of this iteration. */
    public void atEnd(Runnable task) {
        dirty.add(task);
        if (!scheduled) {
            scheduled = true;
            loop.execute(this);
        }
    }

    /** Counts a message that was published in this iteration. */
    void countMessage() {
        messages++;
    }

    void blocked(PartitionWriter writer) {
        blocked.add(writer);
    }

    /** Returns the writer that was blocked last if many are blocked, otherwise null. */
    public @Nullable PartitionWriter lastOfManyBlocked() {
        return blocked.size() < MANY_BLOCKED ? null : blocked.getLast();
    }

    void open(PartitionWriter writer) {
        blocked.remove(writer);
    }

    /**
     * Runs the end-of-iteration tasks, and runs {@code task} once every message that {@code who}
     * has published has been assigned an offset or was refused. This happens immediately unless a
     * partition is applying backpressure.
     */
    public void settle(PublishingClient who, Runnable task) {
        end();
        List<PartitionWriter> holding = new ArrayList<>(0);
        for (PartitionWriter writer : blocked) {
            if (writer.holds(who)) {
                holding.add(writer);
            }
        }
        if (holding.isEmpty()) {
            task.run();
            return;
        }
        int[] missing = {holding.size()};
        for (PartitionWriter writer : holding) {
            writer.whenOpen(
                    () -> {
                        missing[0]--;
                        if (missing[0] == 0) {
                            task.run();
                        }
                    });
        }
    }

    /**
     * Ends the iteration. Afterwards every appended record has an offset or is in a waiting batch.
     */
    @Override
    public void run() {
        end();
        if (rest != null && rest.shouldPause(messages)) {
            loop.execute(rest); // pause after the responses of this iteration
        }
        messages = 0;
    }

    private void end() {
        scheduled = false;
        for (int i = 0; i < dirty.size(); i++) { // a task may add further tasks
            dirty.get(i).run();
        }
        dirty.clear();
    }
}
