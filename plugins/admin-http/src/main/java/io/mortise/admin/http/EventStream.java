// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connections.http.Authorization;
import io.mortise.connections.http.UnsentResponses;
import io.mortise.spi.Reason;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.admin.Administration.Event;
import io.mortise.spi.admin.Administration.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Streams the changes of a resource as server-sent events until the connection closes. It polls the
 * kernel again only after the previous event is written, so a slow client holds at most one event
 * and misses none. Each poll is authenticated and authorized again. Runs on the connection's event
 * loop.
 */
final class EventStream {
    private static final String TYPE = "text/event-stream";
    private static final int MAX_STREAMS = 128;
    private static final long PAUSE_AFTER_NEWS_MILLIS = 100;
    private static final long PAUSE_MILLIS = 400;

    /**
     * The number of polls without an event, about ten seconds, after which a keep-alive comment is
     * sent. Proxies close idle connections.
     */
    private static final int ROUNDS_OF_SILENCE = 25;

    private final ChannelHandlerContext context;
    private final CallerResolver callers;
    private final UnsentResponses unsent;
    private final Authorization shown;
    private final Request request;
    private @Nullable String after;
    private boolean begun;
    private int silentRounds;

    private EventStream(
            ChannelHandlerContext context,
            CallerResolver callers,
            UnsentResponses unsent,
            Authorization shown,
            Request request) {
        this.context = context;
        this.callers = callers;
        this.unsent = unsent;
        this.shown = shown;
        this.request = request;
    }

    /**
     * Returns true if the request accepts only server-sent events. A request that also accepts JSON
     * gets JSON.
     */
    static boolean wanted(HttpRequest head) {
        return head.headers().get(HttpHeaderNames.ACCEPT, "").trim().equalsIgnoreCase(TYPE);
    }

    /**
     * Starts the stream for a request for which {@link #wanted} is true.
     *
     * @param streams the plugin's connections that carry event streams
     */
    static void open(
            ChannelHandlerContext context,
            CallerResolver callers,
            ChannelGroup streams,
            UnsentResponses unsent,
            HttpRequest head,
            Request request) {
        Authorization shown = Authorization.of(head);
        if (shown == null || streams.size() >= MAX_STREAMS) {
            Responses.send(
                    context,
                    false,
                    Responses.problem(
                            HttpResponseStatus.SERVICE_UNAVAILABLE,
                            Reason.BUSY,
                            MAX_STREAMS
                                    + " event streams are already open, which is the maximum; close"
                                    + " one or try again later"));
            return;
        }
        streams.add(context.channel());
        var stream = new EventStream(context, callers, unsent, shown, request);
        stream.after = head.headers().get("last-event-id");
        stream.identify();
    }

    private void identify() {
        if (!context.channel().isActive()) {
            return;
        }
        Caller known = callers.known(shown);
        if (known == null) {
            callers.authenticate(shown, this::ask, this::end);
        } else {
            ask(known);
        }
    }

    private void ask(Caller caller) {
        callers.administration()
                .follow(caller, request, after)
                .thenAcceptAsync(this::answered, context.executor());
    }

    private void answered(Event event) {
        String id = event.id();
        if (id == null && begun && event.response().status() == 503) {
            silence(); // a temporary failure, as when a partition is reopened
        } else if (id == null) {
            end(Responses.of(event.response()));
        } else if (begun && id.equals(after)) {
            silence();
        } else if (!unsent.hasRoom(event.response().body().length)) {
            if (begun) {
                silence(); // the same event is read again
            } else {
                end(Responses.noRoom());
            }
        } else {
            begin();
            after = id;
            send(
                    event("id: " + id, Unpooled.wrappedBuffer(event.response().body())),
                    PAUSE_AFTER_NEWS_MILLIS);
        }
    }

    private void begin() {
        if (!begun) {
            begun = true;
            var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            head.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, TYPE)
                    .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                    .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED)
                    .set("x-accel-buffering", "no"); // nginx would hold events back
            context.write(head);
        }
    }

    private void silence() {
        if (++silentRounds < ROUNDS_OF_SILENCE) {
            again(PAUSE_MILLIS);
        } else {
            send(text(":\n\n"), PAUSE_MILLIS);
        }
    }

    private void send(ByteBuf bytes, long pauseMillis) {
        silentRounds = 0;
        context.writeAndFlush(new DefaultHttpContent(bytes))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                .addListener(_ -> again(pauseMillis));
    }

    private void again(long millis) {
        if (context.channel().isActive()) {
            context.executor().schedule(this::identify, millis, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Ends the stream with an error event. Before the first event, the error is sent as an ordinary
     * response with its status.
     */
    private void end(FullHttpResponse refusal) {
        if (begun) {
            context.writeAndFlush(
                            new DefaultLastHttpContent(event("event: error", refusal.content())))
                    .addListener(ChannelFutureListener.CLOSE);
        } else {
            Responses.send(context, false, refusal);
        }
    }

    /**
     * Encodes an event. Takes ownership of {@code json}, which is one line with or without a final
     * newline.
     */
    private static ByteBuf event(String field, ByteBuf json) {
        boolean ended = json.getByte(json.writerIndex() - 1) == '\n';
        return Unpooled.wrappedBuffer(text(field + "\ndata: "), json, text(ended ? "\n" : "\n\n"));
    }

    private static ByteBuf text(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(UTF_8));
    }
}
