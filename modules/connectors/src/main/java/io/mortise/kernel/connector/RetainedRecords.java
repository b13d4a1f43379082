// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;

/** Makes records of sources the retained MQTT messages of their addresses. Thread-safe. */
public final class RetainedRecords {
    private final Supplier<@Nullable RetainedSink> sinks;
    private final Clock clock;

    /** Stores the copies of all sources. */
    private final LoopTurn turn;

    /**
     * Creates the service.
     *
     * @param sinks returns null until the retained messages have been recovered
     */
    public RetainedRecords(
            Supplier<@Nullable RetainedSink> sinks, Scheduler scheduler, Clock clock) {
        this.clock = clock;
        this.sinks = sinks;
        this.turn =
                new LoopTurn(
                        new SerialExecutor(scheduler::execute), UnpooledByteBufAllocator.DEFAULT);
    }

    /**
     * Runs the append of a batch, and retains its messages unless the append is refused.
     *
     * @return for each message, the refusal of its copy, or null once that is durable
     * @throws RefusedException if a limit on retained messages is reached
     */
    List<CompletableFuture<@Nullable Refusal>> append(
            Partition to, List<Message> messages, Supplier<Placement> append) {
        long nowMillis = clock.wallMillis();
        RetainedSink sink = admit(to, messages);
        List<CompletableFuture<@Nullable Refusal>> stored = new ArrayList<>();
        Lock placing = sink.placing();
        placing.lock();
        try {
            Placement placement = append.get();
            for (int i = 0; placement.refusal() == null && i < messages.size(); i++) {
                stored.add(
                        keep(
                                sink.placed(
                                        messages.get(i),
                                        to.topic(),
                                        to.index(),
                                        placement.leaderEpoch(),
                                        placement.baseOffset() + i,
                                        nowMillis)));
            }
        } finally {
            placing.unlock();
        }
        return stored;
    }

    private RetainedSink admit(Partition to, List<Message> messages) {
        RetainedSink sink = sinks.get();
        if (sink == null) {
            throw new RefusedException(Reason.NOT_READY, "the retained messages are being loaded");
        }
        for (Message message : messages) {
            Refusal refusal = sink.admit(to.topic().tenant(), message.address(), message, false);
            if (refusal != null) {
                throw refusal.asException();
            }
        }
        return sink;
    }

    private CompletableFuture<@Nullable Refusal> keep(RetainedSink.Copy copy) {
        var result = new CompletableFuture<@Nullable Refusal>();
        if (!turn.execute(() -> copy.keep(turn, result::complete))) {
            result.complete(new Refusal(Reason.NOT_READY, "the broker is stopping"));
        }
        return result;
    }
}
