// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Records;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The contexts of all loops that have clients. One is made with the first client of a tenant on a
 * loop and dropped with the last, so that a plugin's loops can go.
 */
public final class LoopContexts {
    private record Key(TenantId tenant, Executor loop) {}

    private final DeliveryLoops loops;
    private final ByteBufAllocator buffers;
    private final Clock clock;
    private final Records records;
    private final RetainedSink retained;
    private final ExactlyOnceGate exactlyOnce;
    private final Map<Key, LoopContext> contexts = new ConcurrentHashMap<>();

    /** Makes them when asked; publishes that are retained, or exactly once, are noted as given. */
    public LoopContexts(
            DeliveryServices services, RetainedSink retained, ExactlyOnceGate exactlyOnce) {
        this.loops = new DeliveryLoops(services);
        this.buffers = services.buffers();
        this.clock = services.clock();
        this.retained = retained;
        this.exactlyOnce = exactlyOnce;
        this.records = new PartitionRecords(services);
    }

    /** For readers and writers that need no context. */
    Records records() {
        return records;
    }

    /** Counts one more user; called on the loop. */
    public LoopContext acquire(TenantId tenant, Executor loop) {
        LoopContext context =
                contexts.computeIfAbsent(new Key(tenant, loop), key -> make(tenant, turn(loop)));
        context.users++;
        return context;
    }

    private LoopTurn turn(Executor loop) {
        return loop instanceof EventLoop connections
                ? LoopTurn.ofConnections(connections, buffers, clock)
                : new LoopTurn(loop, buffers);
    }

    private LoopContext make(TenantId tenant, LoopTurn turn) {
        return new LoopContext(
                turn,
                loops.delivery(tenant, turn),
                loops.publisher(
                        tenant,
                        turn,
                        retained,
                        single -> deliverUnstored(tenant, single),
                        exactlyOnce));
    }

    /** Takes back {@link #acquire}; called on the loop. */
    public void release(TenantId tenant, LoopContext context) {
        context.turn.run();
        context.users--;
        if (context.users == 0) {
            context.publisher.close();
            contexts.remove(new Key(tenant, context.turn.loop()), context);
        }
    }

    /**
     * Hands a message that is in no log to every loop of a tenant. Any thread.
     *
     * @param single as {@link SingleMessage} encodes, on the heap, shared, not changed again
     */
    public void deliverUnstored(TenantId tenant, ByteBuf single) {
        contexts.forEach(
                (key, context) -> {
                    if (key.tenant().equals(tenant)) {
                        deliverUnstored(key.loop(), context, single);
                    }
                });
    }

    private static void deliverUnstored(Executor loop, LoopContext context, ByteBuf single) {
        try {
            loop.execute(() -> context.delivery.deliverUnstored(single));
        } catch (RejectedExecutionException gone) {
            // Its plugin has stopped, and its subscribers with it; those of other loops are served.
        }
    }
}
