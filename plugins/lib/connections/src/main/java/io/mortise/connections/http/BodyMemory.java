// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.http;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * Reserves memory for a large request body, from the time it exceeds the small size until the
 * response is written. Reading is paused while the reservation is pending. A body that the heap
 * could never hold is refused. In a pipeline, this handler follows authentication and precedes the
 * aggregator.
 */
public final class BodyMemory extends ChannelDuplexHandler {
    /** A body is in memory as bytes, as parsed JSON and as decoded messages. */
    private static final int COPIES = 3;

    private final MemoryBudget budget;
    private final int maxBodyBytes;
    private final ToLongFunction<HttpRequest> heapLimit;
    private final BiFunction<HttpResponseStatus, Refusal, FullHttpResponse> refusals;
    private final Deque<Object> held = new ArrayDeque<>();
    private MemoryBudget.@Nullable Reservation reservation;
    private long limitBytes;
    private long declaredBytes;
    private long receivedBytes;
    private boolean refused;

    /**
     * Creates the handler for one connection.
     *
     * @param maxBodyBytes the aggregator's limit, above which the aggregator itself refuses a body
     * @param heapLimit returns the maximum body size that the heap allows for a request
     * @param refusals creates the response to a refused request
     */
    public BodyMemory(
            MemoryBudget budget,
            int maxBodyBytes,
            ToLongFunction<HttpRequest> heapLimit,
            BiFunction<HttpResponseStatus, Refusal, FullHttpResponse> refusals) {
        this.budget = budget;
        this.maxBodyBytes = maxBodyBytes;
        this.heapLimit = heapLimit;
        this.refusals = refusals;
    }

    /**
     * Hands over the reservation of the request that has just arrived. The caller closes it when
     * the request is done, which may be after the client has left.
     */
    public Registration take() {
        Registration taken = reservation;
        reservation = null;
        return taken == null ? () -> {} : taken;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!refused && message instanceof HttpRequest request) {
            begin(context, request);
        } else if (!refused && message instanceof HttpContent content) {
            receive(context, content);
        }
        if (refused) {
            ReferenceCountUtil.release(message);
        } else if (isWaiting()) {
            held.add(message);
            context.channel().config().setAutoRead(false);
        } else {
            context.fireChannelRead(message);
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        limitBytes = heapLimit.applyAsLong(request);
        declaredBytes =
                request.decoderResult().isSuccess() ? HttpUtil.getContentLength(request, -1L) : 0;
        receivedBytes = 0;
        if (declaredBytes > limitBytes && declaredBytes <= maxBodyBytes) {
            refuseSize(context);
        }
    }

    private void receive(ChannelHandlerContext context, HttpContent content) {
        if (Math.max(declaredBytes, receivedBytes) > maxBodyBytes) {
            return; // the aggregator has refused it, and discards the rest
        }
        int bytes = content.content().readableBytes();
        receivedBytes += bytes;
        if (receivedBytes > limitBytes) {
            refuseSize(context);
            return;
        }
        if (reservation == null && receivedBytes > MemoryBudget.SMALL_BYTES) {
            long expected = declaredBytes < 0 ? Math.min(limitBytes, maxBodyBytes) : declaredBytes;
            reservation =
                    budget.reserve(COPIES * expected, context.executor(), new Holder(context));
        }
        if (reservation != null) {
            reservation.received(
                    content instanceof LastHttpContent ? Long.MAX_VALUE : (long) COPIES * bytes);
        }
    }

    private void refuseSize(ChannelHandlerContext context) {
        refuse(
                context,
                HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                new Refusal(
                        Reason.TOO_LARGE,
                        "the broker's heap size limits the body of this request to "
                                + limitBytes
                                + " bytes. Split the request, or raise -Xmx in MORTISE_JAVA_OPTS"));
    }

    private void refuse(ChannelHandlerContext context, HttpResponseStatus status, Refusal refusal) {
        refused = true;
        release();
        FullHttpResponse response = refusals.apply(status, refusal);
        HttpUtil.setKeepAlive(response, false);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private boolean isWaiting() {
        return reservation != null && !reservation.isGranted();
    }

    /**
     * Suppresses reads while the reservation is pending, because the aggregator requests more input
     * whenever a body is incomplete.
     */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!isWaiting()) {
            context.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response
                && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
            release();
        }
        context.write(message, promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        release();
    }

    private void release() {
        if (reservation != null) {
            reservation.close();
            reservation = null;
        }
        held.forEach(ReferenceCountUtil::release);
        held.clear();
    }

    private final class Holder implements MemoryBudget.Holder {
        private final ChannelHandlerContext context;

        Holder(ChannelHandlerContext context) {
            this.context = context;
        }

        @Override
        public void granted() {
            boolean whole = held.stream().anyMatch(LastHttpContent.class::isInstance);
            while (!held.isEmpty()) {
                context.fireChannelRead(held.remove());
            }
            if (!whole) {
                // Otherwise reading resumes after the response.
                context.channel().config().setAutoRead(true);
            }
        }

        @Override
        public void stalled(Refusal refusal) {
            refuse(context, HttpResponseStatus.REQUEST_TIMEOUT, refusal);
        }
    }
}
