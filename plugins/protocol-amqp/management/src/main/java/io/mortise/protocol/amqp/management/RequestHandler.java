// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connections.http.BodyMemory;
import io.mortise.connections.http.HttpPipeline;
import io.mortise.connections.http.LoginGate;
import io.mortise.connections.http.UnsentResponses;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.management.ResponderLogin.Verdict;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;

/**
 * Handles the requests of one HTTP connection sequentially. Each request is processed outside the
 * event loop, and reading pauses until its response is sent.
 */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    /** Messages are taken from a queue only if a response of this size has room. */
    private static final int EXPECTED_MESSAGES_BYTES = 1 << 20;

    private final Scheduler scheduler;
    private final LoginGate<Verdict> gate;
    private final BodyMemory bodies;
    private final RequestPermits turns;
    private final UnsentResponses unsent;

    RequestHandler(Scheduler scheduler, HttpPipeline.Stages<Verdict> stages, RequestPermits turns) {
        this.scheduler = scheduler;
        this.gate = stages.gate();
        this.bodies = stages.bodies();
        this.turns = turns;
        this.unsent = stages.unsent();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        boolean keepAlive = HttpUtil.isKeepAlive(request);
        if (!request.decoderResult().isSuccess()) {
            send(
                    context,
                    response(ApiException.badRequest("not an HTTP/1.1 request").answer()),
                    false);
            return;
        }
        Verdict verdict = Objects.requireNonNull(gate.result());
        byte[] body = ByteBufUtil.getBytes(request.content());
        context.channel().config().setAutoRead(false);
        if (verdict.admitted()) {
            Registration reserved = bodies.take();
            scheduler.execute(
                    () -> {
                        try (reserved) {
                            run(context, verdict, body, keepAlive);
                        }
                    });
        } else {
            send(context, response(verdict.action().answer(body)), keepAlive);
        }
    }

    /**
     * Runs a request. Its permit is held until the response counts as unsent, so the next request
     * sees that memory.
     */
    private void run(
            ChannelHandlerContext context, Verdict verdict, byte[] body, boolean keepAlive) {
        Request request = verdict.request();
        try (Registration _ = turns.await(request, body.length)) {
            boolean onlyReads =
                    request.method().equals("GET") || RequestPermits.getsMessages(request);
            if (onlyReads && !context.channel().isActive()) {
                return; // the client gave up while it waited
            }
            FullHttpResponse response = answer(request, verdict.action(), body);
            var written = new CompletableFuture<Void>();
            if (onLoop(
                    context.channel(),
                    () -> {
                        try {
                            send(context, response, keepAlive);
                        } finally {
                            written.complete(null);
                        }
                    })) {
                written.join();
            } else {
                response.release();
            }
        }
    }

    /** Runs a task on the connection's loop, or returns false if the plugin has stopped. */
    static boolean onLoop(Channel channel, Runnable task) {
        try {
            channel.eventLoop().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    private FullHttpResponse answer(Request request, Responder.Action action, byte[] body) {
        try {
            if (RequestPermits.getsMessages(request) && !unsent.hasRoom(EXPECTED_MESSAGES_BYTES)) {
                throw UnsentResponses.NO_ROOM.asException();
            }
            FullHttpResponse response = response(action.answer(body));
            if (request.method().equals("GET")
                    && !unsent.hasRoom(response.content().readableBytes())) {
                response.release();
                throw UnsentResponses.NO_ROOM.asException();
            }
            return response;
        } catch (RuntimeException e) {
            return response(refused(request.method() + " " + request.uri(), e));
        }
    }

    /** Returns the response to a body that is too large or arrives too slowly. */
    static FullHttpResponse refusedBody(HttpResponseStatus status, Refusal refusal) {
        return response(new ApiException(status.code(), "bad_request", refusal.message()).answer());
    }

    /**
     * Converts a failure to an error response.
     *
     * @param what the failed operation, for the log
     */
    static Answer refused(String what, RuntimeException failure) {
        Throwable cause =
                failure instanceof CompletionException wrapped && wrapped.getCause() != null
                        ? wrapped.getCause()
                        : failure;
        return switch (cause) {
            case ApiException e -> e.answer();
            case AmqpException e -> of(e).answer();
            case RefusedException e -> of(e).answer();
            case IllegalArgumentException e -> ApiException.badRequest(e.getMessage()).answer();
            default -> {
                LOG.error("Management operation {} failed unexpectedly", what, cause);
                yield new ApiException(500, "internal_error", "see the broker's log").answer();
            }
        };
    }

    private static ApiException of(AmqpException refused) {
        return switch (refused.code()) {
            case ACCESS_REFUSED -> ApiException.notAuthorised(refused.getMessage());
            case NOT_FOUND -> new ApiException(404, "not_found", refused.getMessage());
            default -> ApiException.badRequest(refused.getMessage());
        };
    }

    private static ApiException of(RefusedException refused) {
        String message = refused.refusal().message();
        if (refused.refusal().reason() == Reason.UNKNOWN_RESOURCE) {
            return ApiException.notFound();
        }
        return switch (refused.refusal().remedy()) {
            case FIX_REQUEST -> ApiException.badRequest(message);
            case RETRY_LATER, GO_ELSEWHERE -> new ApiException(503, "unavailable", message);
            case CALL_OPERATOR -> new ApiException(500, "internal_error", message);
        };
    }

    private static void send(
            ChannelHandlerContext context, FullHttpResponse response, boolean keepAlive) {
        if (keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
            // In a task of its own: pipelined requests would otherwise nest their calls.
            Runnable resume = () -> context.channel().config().setAutoRead(true);
            context.writeAndFlush(response).addListener(_ -> onLoop(context.channel(), resume));
        } else {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Encodes outside the heap, into a buffer that grows without being copied. */
    private static ByteBuf json(@Nullable Object value) {
        ByteBuf buffer = ByteBufAllocator.DEFAULT.compositeDirectBuffer(Integer.MAX_VALUE);
        try {
            ManagementJson.write(value, new ByteBufOutputStream(buffer));
            return buffer.retain();
        } finally {
            buffer.release();
        }
    }

    /** The codec leaves out the body if the request was a HEAD. */
    private static FullHttpResponse response(Answer answer) {
        @Nullable Object said = answer.body();
        boolean empty = said == null && answer.status() != 200;
        boolean text = said instanceof Answer.Text;
        ByteBuf body =
                empty
                        ? Unpooled.EMPTY_BUFFER
                        : text
                                ? Unpooled.wrappedBuffer(String.valueOf(said).getBytes(UTF_8))
                                : json(said);
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()), body);
        HttpHeaders headers = response.headers();
        headers.set(HttpHeaderNames.CACHE_CONTROL, "no-cache");
        if (answer.status() != 204) {
            headers.setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        }
        if (!empty) {
            headers.set(
                    HttpHeaderNames.CONTENT_TYPE,
                    said instanceof Answer.Text plain
                            ? plain.contentType()
                            : HttpHeaderValues.APPLICATION_JSON);
        }
        if (answer.location() != null) {
            headers.set(HttpHeaderNames.LOCATION, answer.location());
        }
        if (answer.status() == 401) {
            headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"RabbitMQ Management\"");
        }
        return response;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug(
                "management connection {} ended: {}",
                context.channel().remoteAddress(),
                cause.toString());
        context.close();
    }
}
