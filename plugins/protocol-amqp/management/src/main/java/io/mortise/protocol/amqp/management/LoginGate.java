// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.protocol.Connection;
import io.mortise.spi.runtime.Scheduler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Authenticates each request as soon as its head has arrived. Reading stops meanwhile. The body of
 * a refused request is discarded, so it takes no memory; so is that of a GET.
 */
final class LoginGate extends ChannelInboundHandlerAdapter {
    private final Responder responder;
    private final Scheduler scheduler;
    private final Connection connection;
    private @Nullable Verdict verdict;

    /**
     * The result of authenticating a request.
     *
     * @param action produces the response, which is the refusal if the request is not admitted
     */
    record Verdict(Request request, boolean admitted, Responder.Action action) {}

    LoginGate(Responder responder, Scheduler scheduler, Connection connection) {
        this.responder = responder;
        this.scheduler = scheduler;
        this.connection = connection;
    }

    /** Returns the verdict on the last well-formed request that was passed on. */
    Verdict verdict() {
        return Objects.requireNonNull(verdict);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest head && head.decoderResult().isSuccess()) {
            context.channel().config().setAutoRead(false);
            scheduler.execute(
                    () -> {
                        Verdict found = judge(head);
                        RequestHandler.onLoop(context, () -> resume(context, head, found));
                    });
        } else if (message instanceof HttpContent part
                && part.decoderResult().isSuccess()
                && !keepsBody()) {
            part.release();
            if (part instanceof LastHttpContent) {
                context.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
            }
        } else {
            context.fireChannelRead(message);
        }
    }

    private boolean keepsBody() {
        return verdict != null && verdict.admitted && !verdict.request.method().equals("GET");
    }

    private Verdict judge(HttpRequest head) {
        String method = head.method().equals(HttpMethod.HEAD) ? "GET" : head.method().name();
        var request = new Request(method, head.uri(), head.headers().copy());
        try {
            return new Verdict(
                    request,
                    true,
                    responder.admit(
                            request, connection.remote(), connection.channel().eventLoop()));
        } catch (RuntimeException e) {
            Answer refusal = RequestHandler.refused(method + " " + head.uri(), e);
            return new Verdict(request, false, _ -> refusal);
        }
    }

    private void resume(ChannelHandlerContext context, HttpRequest head, Verdict found) {
        verdict = found;
        if (found.admitted) {
            connection.established();
        }
        context.fireChannelRead(head);
        context.channel().config().setAutoRead(true);
    }
}
