// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Refusal;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Security;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Objects;

/**
 * Authenticates a request as soon as its headers arrive, before any of its body is buffered. The
 * caller is a user of the broker or presents the admin token. Tools that support only Basic
 * authentication send the token as the password of the user {@code token}. Reading is paused during
 * authentication.
 */
final class CallerGate extends ChannelInboundHandlerAdapter {
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";
    private static final String TOKEN = "token";

    private final Administration administration;
    private final Security security;
    private final Connection connection;
    private @Nullable Caller caller;
    private boolean refused;

    CallerGate(Administration administration, Security security, Connection connection) {
        this.administration = administration;
        this.security = security;
        this.connection = connection;
    }

    /** Returns the caller of the most recently authenticated request. */
    Caller caller() {
        return Objects.requireNonNull(caller, "no request has been authenticated");
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (refused) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof HttpRequest request) {
            authenticate(context, request);
        } else {
            context.fireChannelRead(message);
        }
    }

    private void authenticate(ChannelHandlerContext context, HttpRequest request) {
        caller = null;
        String shown = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        if (shown.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            authenticate(context, request, null, shown.substring(BEARER.length()));
            return;
        }
        String pair = shown.regionMatches(true, 0, BASIC, 0, BASIC.length()) ? decoded(shown) : "";
        int colon = pair.indexOf(':');
        if (colon < 0) {
            refuse(context);
        } else {
            authenticate(context, request, pair.substring(0, colon), pair.substring(colon + 1));
        }
    }

    private static String decoded(String basic) {
        try {
            String encoded = basic.substring(BASIC.length()).strip();
            return new String(Base64.getDecoder().decode(encoded), UTF_8);
        } catch (IllegalArgumentException noBase64) {
            return "";
        }
    }

    private void authenticate(
            ChannelHandlerContext context,
            HttpRequest request,
            @Nullable String user,
            String secret) {
        byte[] bytes = secret.getBytes(UTF_8);
        InetSocketAddress remote = connection.remote();
        if ((user == null || user.equals(TOKEN)) && administration.authorized(bytes)) {
            String host = remote.getAddress().getHostAddress(); // for the audit log
            admit(context, request, new Caller(Caller.OWNER.principal(), host));
            return;
        }
        context.channel().config().setAutoRead(false);
        security.authenticate(
                new Credentials(user, bytes, "", "http", remote),
                () -> !context.channel().isActive(),
                context.executor(),
                (@Nullable Admission admission, @Nullable Refusal _) -> {
                    if (admission == null || admission.principal().anonymous()) {
                        refuse(context);
                    } else {
                        String host = remote.getAddress().getHostAddress();
                        admit(context, request, new Caller(admission.principal(), host));
                    }
                    context.channel().config().setAutoRead(true);
                });
    }

    private void admit(ChannelHandlerContext context, HttpRequest request, Caller who) {
        caller = who;
        connection.established();
        context.fireChannelRead(request);
    }

    private void refuse(ChannelHandlerContext context) {
        refused = true;
        var response =
                Answer.error(
                                401,
                                "send the name and password of a user of the broker, or the name"
                                        + " 'token' and the content of data/admin.token")
                        .response();
        response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer realm=\"mortise\"");
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
