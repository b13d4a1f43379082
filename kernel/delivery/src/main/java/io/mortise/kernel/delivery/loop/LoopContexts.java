// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.loop;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.lookup.PartitionRecords;
import io.mortise.kernel.delivery.publish.ExactlyOnceGate;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Records;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;

/**
 * The contexts of all event loops that have clients. A context is created for a tenant's first
 * client on a loop and removed with the last, so that a plugin's event loops can be released.
 */
public final class LoopContexts {
    private record Key(TenantId tenant, Executor loop) {}

    private final DeliveryLoops loops;
    private final ByteBufAllocator buffers;
    private final Clock clock;
    private final Records records;
    private final @Nullable RetainedSink retained;
    private final @Nullable ExactlyOnceGate exactlyOnce;
    private final Map<Key, LoopContext> contexts = new ConcurrentHashMap<>();
    private volatile BiConsumer<TenantId, ByteBuf> unstoredListener = (_, _) -> {};

    /**
     * Creates the registry. Retained publishes are passed to {@code retained}, and exactly-once
     * publishes to {@code exactlyOnce}. Without them, the contexts have no publishers.
     */
    public LoopContexts(
            DeliveryServices services,
            @Nullable RetainedSink retained,
            @Nullable ExactlyOnceGate exactlyOnce) {
        this.loops = new DeliveryLoops(services);
        this.buffers = services.buffers();
        this.clock = services.clock();
        this.retained = retained;
        this.exactlyOnce = exactlyOnce;
        this.records = new PartitionRecords(services);
    }

    /** Returns the record API for readers and writers that need no context. */
    Records records() {
        return records;
    }

    /**
     * Returns the context of a tenant and increments its reference count. Must be called on {@code
     * loop}.
     */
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
                retained == null || exactlyOnce == null
                        ? null
                        : loops.publisher(
                                tenant,
                                turn,
                                retained,
                                single -> deliverUnstored(tenant, single),
                                exactlyOnce));
    }

    /** Reverses {@link #acquire}. Must be called on the context's event loop. */
    public void release(TenantId tenant, LoopContext context) {
        context.turn.run();
        context.users--;
        if (context.users == 0) {
            context.close();
            contexts.remove(new Key(tenant, context.turn.loop()), context);
        }
    }

    /** Drops the context of an event loop that has terminated with clients. Thread-safe. */
    public void forget(TenantId tenant, Executor loop) {
        contexts.remove(new Key(tenant, loop));
    }

    /**
     * Passes a message that is not stored in a log to every event loop of a tenant. Thread-safe.
     *
     * @param single a message encoded by {@code SingleMessage}; a shared heap buffer that must not
     *     be modified
     */
    public void deliverUnstored(TenantId tenant, ByteBuf single) {
        unstoredListener.accept(tenant, single);
        contexts.forEach(
                (key, context) -> {
                    if (key.tenant().equals(tenant)) {
                        deliverUnstored(key.loop(), context, single);
                    }
                });
    }

    /** Sets a listener that gets each message of {@link #deliverUnstored} once, on any thread. */
    public void onUnstored(BiConsumer<TenantId, ByteBuf> listener) {
        unstoredListener = listener;
    }

    private static void deliverUnstored(Executor loop, LoopContext context, ByteBuf single) {
        try {
            loop.execute(() -> context.delivery.deliverUnstored(single));
        } catch (RejectedExecutionException gone) {
            // The loop's plugin has stopped, with its subscribers. Other loops still get the
            // message.
        }
    }
}
