// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.connections.http.BodyMemory;
import io.mortise.connections.http.HttpPipeline;
import io.mortise.connections.http.LoginGate;
import io.mortise.connections.http.UnsentResponses;
import io.mortise.spi.Reason;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.protocol.Connection;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Handles the complete requests of one connection, one at a time. Reading is paused while the
 * kernel processes a request, so pipelined requests are answered in order.
 */
final class ResourceHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final String IN_SYNC = "/health/in-sync";

    private static final Logger LOG = LoggerFactory.getLogger(ResourceHandler.class);

    private final Connection connection;
    private final KernelServices kernel;
    private final Administration administration;
    private final CallerResolver callers;
    private final LoginGate<Caller> gate;
    private final ChannelGroup streams;
    private final BodyMemory bodies;
    private final UnsentResponses unsent;
    private final boolean persistent;

    /**
     * Creates the handler for one connection.
     *
     * @param streams the plugin's connections that carry event streams
     * @param persistent false to close the connection after its first response
     */
    ResourceHandler(
            Connection connection,
            KernelServices kernel,
            CallerResolver callers,
            HttpPipeline.Stages<Caller> stages,
            ChannelGroup streams,
            boolean persistent) {
        this.connection = connection;
        this.kernel = kernel;
        this.administration = kernel.administration();
        this.callers = callers;
        this.gate = stages.gate();
        this.streams = streams;
        this.bodies = stages.bodies();
        this.unsent = stages.unsent();
        this.persistent = persistent;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (streams.contains(context.channel())) {
            context.close(); // the previous response is an event stream, which never ends
            return;
        }
        try {
            if (request.decoderResult().isSuccess()) {
                answer(context, request, new QueryStringDecoder(request.uri()));
            } else {
                refuse(context, "not an HTTP/1.1 request");
            }
        } catch (IllegalArgumentException malformed) {
            refuse(context, "the request URI is malformed: " + malformed.getMessage());
        }
    }

    private static void refuse(ChannelHandlerContext context, String why) {
        Responses.send(
                context,
                false,
                Responses.problem(HttpResponseStatus.BAD_REQUEST, Reason.INVALID_REQUEST, why));
    }

    private void answer(
            ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder uri) {
        Caller who = gate.result();
        if (who == null) {
            send(context, request, handlePublic(request, uri.rawPath()));
        } else if (uri.rawPath().equals("/metrics")) {
            send(context, request, aside(() -> metrics(who)));
        } else if (callers.connection().relayEndpoint() != null
                && administration.isNodeRoute(uri.rawPath())) {
            refuse(
                    context,
                    "the addressed node cannot answer this request through this port, or with its"
                            + " release and features");
        } else if (EventStream.wanted(request)) {
            EventStream.open(context, callers, streams, unsent, request, forwarded(request, uri));
        } else {
            send(context, request, handle(who, forwarded(request, uri)));
        }
    }

    private CompletionStage<FullHttpResponse> handle(Caller who, Administration.Request request) {
        return administration
                .handle(who, request)
                .thenApply(
                        answer -> {
                            FullHttpResponse response = Responses.of(answer);
                            if (response.status().equals(HttpResponseStatus.OK)) {
                                Responses.warnOfIgnored(
                                        response, administration.ignoredParameters(request));
                            }
                            return response;
                        });
    }

    private CompletionStage<FullHttpResponse> handlePublic(FullHttpRequest request, String path) {
        HttpMethod method = request.method();
        if (path.equals("/health/live") || path.equals("/health/ready") || path.equals(IN_SYNC)) {
            return completedFuture(health(path));
        } else if (path.equals(CallerResolver.LOGIN) && method.equals(HttpMethod.POST)) {
            byte[] body = ByteBufUtil.getBytes(request.content());
            return administration
                    .logIn(body, callers.connection().remote())
                    .thenApply(Responses::of);
        } else if (method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD)) {
            String encodings = request.headers().get(HttpHeaderNames.ACCEPT_ENCODING, "");
            return aside(() -> PageFiles.answer(kernel.pages().get(), path, encodings));
        }
        return completedFuture(
                Responses.problem(
                        HttpResponseStatus.NOT_FOUND,
                        Reason.UNKNOWN_RESOURCE,
                        "no resource exists at " + path + " for method " + method));
    }

    private CompletionStage<FullHttpResponse> aside(Supplier<FullHttpResponse> mayBlock) {
        return CompletableFuture.supplyAsync(mayBlock, kernel.scheduler()::execute);
    }

    private FullHttpResponse metrics(Caller who) {
        Administration.Response answer = administration.metrics(who);
        return answer.status() == HttpResponseStatus.OK.code()
                ? Responses.of(HttpResponseStatus.OK, Responses.TEXT, answer.body())
                : Responses.of(answer);
    }

    private FullHttpResponse health(String path) {
        Administration.Health health = administration.publicHealth();
        boolean good = path.endsWith("live") ? health.live() : health.ready();
        List<String> waitingFor = health.waitingFor();
        if (path.equals(IN_SYNC) && administration.awaitsFounder()) {
            good = true;
        } else if (path.equals(IN_SYNC)
                && "standby".equals(administration.role())
                && administration.isInSync()) {
            good = true;
            waitingFor = List.of();
        } else if (good && path.equals(IN_SYNC) && !administration.isInSync()) {
            good = false;
            waitingFor = List.of("this node has not caught up with the active node");
        }
        StringBuilder body = new StringBuilder("{\"status\":");
        body.append(Responses.quoted(good ? "UP" : "DOWN"));
        String role = administration.role();
        if (role != null) {
            body.append(",\"role\":").append(Responses.quoted(role));
        }
        body.append(",\"waitingFor\":[");
        append(body, waitingFor);
        body.append("],\"degraded\":[");
        append(body, health.degraded());
        body.append("],\"alarms\":[");
        body.append(
                health.alarms().stream()
                        .map(ResourceHandler::json)
                        .collect(Collectors.joining(",")));
        return Responses.of(
                good ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                Responses.JSON,
                body.append("]}\n").toString().getBytes(StandardCharsets.UTF_8));
    }

    private static String json(Administration.Alarm alarm) {
        return "{\"name\":%s,\"message\":%s}"
                .formatted(Responses.quoted(alarm.name()), Responses.quoted(alarm.message()));
    }

    private static void append(StringBuilder body, List<String> texts) {
        for (int i = 0; i < texts.size(); i++) {
            body.append(i == 0 ? "" : ",").append(Responses.quoted(texts.get(i)));
        }
    }

    private static Administration.Request forwarded(
            FullHttpRequest request, QueryStringDecoder uri) {
        Map<String, String> query = new HashMap<>();
        uri.parameters().forEach((name, values) -> query.put(name, values.getFirst()));
        return new Administration.Request(
                request.method().name(),
                uri.rawPath(),
                query,
                request.headers().get(HttpHeaderNames.CONTENT_TYPE),
                ByteBufUtil.getBytes(request.content()),
                traceContext(request));
    }

    private static Map<String, String> traceContext(HttpRequest request) {
        Map<String, String> context = new HashMap<>();
        for (String name : List.of("traceparent", "tracestate", "baggage")) {
            if (request.headers().contains(name)) {
                context.put(name, String.join(",", request.headers().getAll(name)));
            }
        }
        return context;
    }

    /**
     * Sends the response when it is ready. Reading resumes only after it is written, which applies
     * backpressure to a client that does not read its responses.
     */
    private void send(
            ChannelHandlerContext context,
            HttpRequest request,
            CompletionStage<FullHttpResponse> answer) {
        boolean keepAlive = persistent && HttpUtil.isKeepAlive(request);
        boolean repeatable = request.method().equals(HttpMethod.GET);
        Registration body = bodies.take();
        answer.whenComplete((_, _) -> body.close());
        context.channel().config().setAutoRead(false);
        answer.whenCompleteAsync(
                (response, failed) -> {
                    if (failed != null) {
                        LOG.error(
                                "An admin HTTP request failed unexpectedly; closing its connection",
                                failed);
                        Responses.send(
                                context,
                                false,
                                Responses.problem(
                                        HttpResponseStatus.INTERNAL_SERVER_ERROR,
                                        Reason.INTERNAL_ERROR,
                                        "the request failed; see the broker's log"));
                    } else {
                        Responses.send(context, keepAlive, repeatable ? ifRoom(response) : response)
                                .addListener(_ -> context.channel().config().setAutoRead(true));
                    }
                },
                context.executor());
    }

    private FullHttpResponse ifRoom(FullHttpResponse response) {
        if (unsent.hasRoom(response.content().readableBytes())) {
            return response;
        }
        response.release();
        return Responses.noRoom();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause instanceof CodecException) {
            LOG.debug(
                    "Closing admin connection {} after an error: {}",
                    context.channel().remoteAddress(),
                    cause.toString());
        } else {
            LOG.error(
                    "Closing admin connection {} after an unexpected error",
                    connection.remote(),
                    cause);
            connection.reportInternalError(cause);
        }
        context.close();
    }
}
