// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import io.mortise.connections.http.UnsentResponses;
import io.mortise.spi.Reason;
import io.mortise.spi.admin.Administration;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Creates and sends HTTP responses. */
final class Responses {
    static final String JSON = "application/json; charset=utf-8";
    static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private static final int MAX_WARNINGS = 10;
    private static final int MAX_WARNED_NAME_LENGTH = 64;

    private Responses() {}

    /** Creates a complete response. Takes ownership of {@code body}. */
    static FullHttpResponse of(HttpResponseStatus status, String contentType, byte[] body) {
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
        response.headers().set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        response.headers().set("x-content-type-options", "nosniff");
        return response;
    }

    /** Creates an error response in the JSON format that the kernel's resources use. */
    static FullHttpResponse problem(HttpResponseStatus status, Reason reason, String message) {
        String body =
                "{\"reason\":" + quoted(reason.name()) + ",\"message\":" + quoted(message) + "}\n";
        return of(status, JSON, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates the response for missing, wrong or expired credentials. */
    static FullHttpResponse unauthorized() {
        var response =
                problem(
                        HttpResponseStatus.UNAUTHORIZED,
                        Reason.NOT_AUTHENTICATED,
                        "the admin token is missing or wrong, or the session has ended: send"
                            + " 'Authorization: Bearer TOKEN' with the content of data/admin.token,"
                            + " or a user's name and password (Basic)");
        // No Basic challenge is sent, because browsers would cache the password and send it with
        // every request, including requests that other sites trigger.
        response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer realm=\"mortise\"");
        return response;
    }

    /** Creates the error that replaces a large response for which no memory is available. */
    static FullHttpResponse noRoom() {
        return problem(
                HttpResponseStatus.SERVICE_UNAVAILABLE,
                Reason.BUSY,
                UnsentResponses.NO_ROOM.message());
    }

    static FullHttpResponse tooLarge(int maxBodyBytes) {
        return problem(
                HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                Reason.TOO_LARGE,
                "the request body exceeds the limit of "
                        + maxBodyBytes
                        + " bytes (plugins.admin-http.maxBodyBytes); use the command line to"
                        + " install a larger bundle");
    }

    /** Converts a response of the kernel to HTTP. */
    static FullHttpResponse of(Administration.Response answer) {
        return of(HttpResponseStatus.valueOf(answer.status()), JSON, answer.body());
    }

    /**
     * Adds a Warning header (RFC 7234, section 5.5) for each of the first ignored query parameters.
     * The names are the client's text, so they are percent-encoded and shortened.
     */
    static void warnOfIgnored(FullHttpResponse response, List<String> parameters) {
        for (String name : parameters.subList(0, Math.min(parameters.size(), MAX_WARNINGS))) {
            String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8);
            String shown = encoded.substring(0, Math.min(encoded.length(), MAX_WARNED_NAME_LENGTH));
            response.headers()
                    .add(
                            HttpHeaderNames.WARNING,
                            "299 - \"unknown parameter '" + shown + "' was ignored\"");
        }
    }

    /** Sends a response, and then closes the connection unless {@code keepAlive} is true. */
    static ChannelFuture send(
            ChannelHandlerContext context, boolean keepAlive, FullHttpResponse response) {
        response.headers()
                .set(
                        HttpHeaderNames.CONNECTION,
                        keepAlive ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
        ChannelFuture written = context.writeAndFlush(response);
        return keepAlive ? written : written.addListener(ChannelFutureListener.CLOSE);
    }

    /** Returns {@code text} as a JSON string (RFC 8259, section 7). */
    static String quoted(String text) {
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < 0x20) {
                out.append("\\u00").append(Character.forDigit(c >> 4, 16));
                out.append(Character.forDigit(c & 15, 16));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }
}
