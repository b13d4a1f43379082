// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.http;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Charges the large responses of one HTTP listener to the memory pool for responses until they are
 * sent. While that pool is exhausted, connections of clients that do not read are closed.
 * Thread-safe.
 */
public final class UnsentResponses {
    /** The refusal for a request whose response does not {@linkplain #hasRoom fit} into memory. */
    public static final Refusal NO_ROOM =
            new Refusal(
                    Reason.BUSY,
                    "no memory for a large response until other clients have read theirs; try"
                            + " again, or ask for less");

    /**
     * The unsent bytes that a listener may always hold, so that slow consumers cannot lock
     * operators out.
     */
    private static final long OWN_BYTES = 8 << 20;

    private static final int STALL_SECONDS = 10;

    private final MemoryBudget budget;
    private final AtomicLong unsentBytes = new AtomicLong();

    public UnsentResponses(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Returns true if a response of this size may be written now. A small one always may. */
    public boolean hasRoom(long bytes) {
        return bytes <= MemoryBudget.SMALL_BYTES
                || unsentBytes.get() < OWN_BYTES
                || bytes <= budget.responseRoom();
    }

    /**
     * Returns the handler for one connection, which belongs between the socket and the HTTP codec.
     */
    public ChannelHandler newHandler() {
        return new Writer();
    }

    /**
     * Writes a large buffer in pieces, which shows progress and frees memory as the client reads.
     */
    private final class Writer extends ChannelOutboundHandlerAdapter {
        private boolean progressed;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (!(message instanceof ByteBuf body)
                    || body.readableBytes() <= MemoryBudget.SMALL_BYTES) {
                context.write(message, promise);
                return;
            }
            int bytes = body.readableBytes();
            Registration charged = budget.chargeResponse(bytes);
            unsentBytes.addAndGet(bytes);
            Future<?> watch =
                    context.executor()
                            .scheduleWithFixedDelay(
                                    () -> closeIfStalled(context, bytes),
                                    STALL_SECONDS,
                                    STALL_SECONDS,
                                    TimeUnit.SECONDS);
            while (body.readableBytes() > MemoryBudget.SMALL_BYTES) {
                context.write(body.readRetainedSlice(MemoryBudget.SMALL_BYTES))
                        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                        .addListener(_ -> progressed = true);
            }
            context.write(body, promise.unvoid())
                    .addListener(
                            _ -> {
                                watch.cancel(false);
                                unsentBytes.addAndGet(-bytes);
                                charged.close();
                            });
        }

        private void closeIfStalled(ChannelHandlerContext context, int bytes) {
            if (!progressed && budget.responseRoom() < bytes) {
                context.close();
            }
            progressed = false;
        }
    }
}
