// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;

/**
 * A broker node's way to whichever node is active. It carries requests that may be repeated, which
 * wait through a failover. Callbacks run on the streams' event loop. Thread-safe.
 */
public final class Uplink {
    /** Completes a request that its caller no longer wants. */
    public static final Refusal ABANDONED =
            new Refusal(Reason.NOT_READY, "the client has disconnected");

    private record Call(Encoded request, BooleanSupplier abandoned, NodeStream.Callback callback) {}

    private final Executor loop;
    private final List<Lane> lanes = new CopyOnWriteArrayList<>();
    private final Lane syncs = lane(1);

    // Confined to the loop.
    private final List<Runnable> awaitingSync = new ArrayList<>();
    private @Nullable NodeStream stream;
    private @Nullable Refusal outage;

    /** Creates an uplink whose streams all use one event loop. */
    public Uplink(Executor loop) {
        this.loop = loop;
    }

    /**
     * Creates a queue of requests, whose limit bounds the responses that the active node buffers.
     */
    public Lane lane(int maxInFlight) {
        var lane = new Lane(maxInFlight);
        lanes.add(lane);
        return lane;
    }

    /** Sends the waiting and all later requests on a stream. Called on the loop. */
    public void use(NodeStream next) {
        stream = next;
        outage = null;
        lanes.forEach(Lane::advance);
    }

    /** Refuses the waiting requests, and all others until there is a stream. Called on the loop. */
    public void fail(Refusal why) {
        outage = why;
        lanes.forEach(Lane::advance);
    }

    /**
     * Runs a task when this node has the metadata and the offsets that are committed now, or has
     * given up on reaching the active node.
     */
    public void sync(Runnable task) {
        execute(
                () -> {
                    awaitingSync.add(task);
                    if (awaitingSync.size() == 1) {
                        requestSync();
                    }
                },
                task);
    }

    private void requestSync() {
        List<Runnable> covered = List.copyOf(awaitingSync);
        syncs.call(
                Signal.SYNC,
                (_, _) -> {
                    awaitingSync.subList(0, covered.size()).clear();
                    if (!awaitingSync.isEmpty()) {
                        requestSync();
                    }
                    for (Runnable task : covered) {
                        try {
                            task.run();
                        } catch (RejectedExecutionException _) {
                            // The caller's event loop has ended.
                        }
                    }
                });
    }

    /** Runs a task on the streams' event loop, or another one at once if that has ended. */
    public void execute(Runnable task, Runnable ifStopped) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            ifStopped.run();
        }
    }

    /** Requests that are sent in order, with a limited number in flight. */
    public final class Lane {
        private final int maxInFlight;
        private final ArrayDeque<Call> interrupted = new ArrayDeque<>();
        private final ArrayDeque<Call> waiting = new ArrayDeque<>();
        private int inFlight;

        private Lane(int maxInFlight) {
            this.maxInFlight = maxInFlight;
        }

        public void call(Request request, NodeStream.Callback callback) {
            call(request, () -> false, callback);
        }

        /**
         * Sends a request, unless it is abandoned when it would be sent or repeated. It then
         * completes with {@link #ABANDONED}.
         */
        public void call(Request request, BooleanSupplier abandoned, NodeStream.Callback callback) {
            var call = new Call(Encoded.request(request), abandoned, callback);
            execute(
                    () -> {
                        waiting.add(call);
                        advance();
                    },
                    () -> callback.completed(Unpooled.EMPTY_BUFFER, NodeStream.BROKEN));
        }

        /** Sends a request. The future fails with a {@link RefusedException}. */
        public CompletableFuture<ByteBuf> call(Request request) {
            var result = new CompletableFuture<ByteBuf>();
            call(request, NodeStream.completing(result));
            return result;
        }

        private void advance() {
            while (!interrupted.isEmpty() || !waiting.isEmpty()) {
                ArrayDeque<Call> next = interrupted.isEmpty() ? waiting : interrupted;
                if (outage != null) {
                    next.remove().callback.completed(Unpooled.EMPTY_BUFFER, outage);
                } else if (next.element().abandoned.getAsBoolean()) {
                    next.remove().callback.completed(Unpooled.EMPTY_BUFFER, ABANDONED);
                } else if (stream != null && !stream.isClosed() && inFlight < maxInFlight) {
                    inFlight++;
                    Call call = next.remove();
                    stream.call(call.request, (body, refusal) -> answered(call, body, refusal));
                } else {
                    return;
                }
            }
        }

        private void answered(Call call, ByteBuf body, @Nullable Refusal refusal) {
            inFlight--;
            if (NodeStream.BROKEN.equals(refusal)) {
                interrupted.add(call);
            } else {
                call.callback.completed(body, refusal);
            }
            advance();
        }
    }
}
