// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.transport;

import io.mortise.connections.FrameReservation;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Manages the calls of one HTTP/2 connection. Closing the channel sends GOAWAY and gives calls one
 * second to end. Confined to the connection's event loop.
 */
public final class GrpcConnection {
    static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    static final AsciiString GRPC = AsciiString.cached("application/grpc");

    private static final Logger LOG = LoggerFactory.getLogger(GrpcConnection.class);
    private static final AsciiString POST = AsciiString.cached("POST");
    private static final int MAX_CALLS = 1024;
    private static final int MAX_HEADER_BYTES = 16 * 1024;
    private static final int WINDOW_BYTES = 1024 * 1024;

    /** The limit for the size of unanswered requests and, separately, of unread responses. */
    private static final long MAX_WAITING_BYTES = 64 * 1024 * 1024;

    /**
     * The maximum number of stream resets in 30 s. Netty's default of 200 is too low, because a
     * client that stops cancels all its calls at once.
     */
    private static final int MAX_RESETS = 8 * MAX_CALLS;

    private final Channel channel;
    private final int mostRequestBytes;
    private final LongConsumer sentBytes;
    private final Consumer<Throwable> internalErrors;
    private final MemoryBudget budget;
    private final Function<Call, CallListener> service;
    private final Http2ConnectionHandler http2;
    private final IntObjectMap<Stream> streams = new IntObjectHashMap<>();
    private final ChannelHandlerContext ctx;
    private final Runnable flush = this::flush;
    private boolean flushDue;
    private boolean loggedIn;

    /** The number of calls that hold or await memory for a large request. */
    private int reservingCalls;

    private long requestBytes;
    private long unsentBytes;

    private final class Stream implements FrameReservation.Reader {
        final RequestReader reader;
        final FrameReservation memory;
        long requestBytes;

        Stream(RequestReader reader) {
            this.reader = reader;
            this.memory = new FrameReservation(budget, channel.eventLoop(), this);
        }

        /** Reserves memory while a large request arrives, and releases it afterwards. */
        void reserve() {
            if (reader.call().ended()
                    || !FrameReservation.isNeeded(reader.declaredBytes(), reader.arrivedBytes())) {
                release();
                return;
            }
            boolean begins = !memory.isActive();
            boolean small = reader.declaredBytes() <= MemoryBudget.SMALL_BYTES;
            if (begins && small && reservingCalls > 0) {
                return; // MAX_WAITING_BYTES bounds further small calls instead.
            } else if (begins && !small) {
                streams.values().forEach(Stream::releaseSmall);
            }
            memory.arriving(reader.declaredBytes(), reader.arrivedBytes());
            if (begins && memory.isActive()) {
                reservingCalls++;
                if (memory.isWaiting() && reservingCalls > 1) {
                    // Waiting suspends reading from the connection, so the other call could never
                    // finish.
                    refuse(
                            "not enough memory for concurrent large requests on one connection;"
                                    + " retry this request");
                } else if (memory.isWaiting()) {
                    channel.config().setAutoRead(false);
                }
            }
        }

        /**
         * Releases a small request's reservation, because a large request can wait only while no
         * other call holds memory.
         */
        private void releaseSmall() {
            if (reader.declaredBytes() <= MemoryBudget.SMALL_BYTES) {
                release();
            }
        }

        void release() {
            if (memory.isActive()) {
                boolean waited = memory.isWaiting();
                memory.release();
                if (--reservingCalls == 0 && waited) {
                    memoryGranted();
                }
            }
        }

        private void refuse(String why) {
            release();
            reader.call().finish(GrpcStatus.RESOURCE_EXHAUSTED, why);
            reader.discard();
        }

        @Override
        public boolean isLoggedIn() {
            return loggedIn;
        }

        @Override
        public void memoryGranted() {
            channel.config().setAutoRead(true);
        }

        @Override
        public void frameStalled(Refusal refusal) {
            refuse(refusal.message());
        }
    }

    /**
     * Adds the HTTP/2 handler to the channel. The handler sends its settings immediately, so TLS
     * must already be set up.
     *
     * @param sentBytes receives the size of each message that is sent
     * @param internalErrors receives the exceptions that are caused by neither client nor network
     * @param service creates the listener for each new call
     */
    public GrpcConnection(
            Channel channel,
            int mostRequestBytes,
            MemoryBudget budget,
            LongConsumer sentBytes,
            Consumer<Throwable> internalErrors,
            Function<Call, CallListener> service) {
        this.channel = channel;
        this.mostRequestBytes = mostRequestBytes;
        this.sentBytes = sentBytes;
        this.internalErrors = internalErrors;
        this.budget = budget;
        this.service = service;
        this.http2 = new Builder().handler(new Frames());
        http2.connection()
                .addListener(
                        new Http2ConnectionAdapter() {
                            @Override
                            public void onStreamClosed(Http2Stream stream) {
                                closed(stream.id());
                            }
                        });
        this.ctx = channel.pipeline().addLast(http2).context(http2);
    }

    /** Reports that a call of this connection was authenticated. */
    public void loggedIn() {
        loggedIn = true;
    }

    /** Returns true if the client has too many unread responses to be sent more messages. */
    public boolean congested() {
        return unsentBytes > MAX_WAITING_BYTES
                || (unsentBytes > MemoryBudget.SMALL_BYTES && budget.responseRoom() <= 0);
    }

    void write(int stream, Http2Headers headers, boolean last) {
        http2.encoder().writeHeaders(ctx, stream, headers, 0, last, ctx.newPromise());
        flushSoon();
    }

    void write(int stream, byte[] message) {
        if (unsentBytes
                > 4 * MAX_WAITING_BYTES) { // Polls that began before the client fell behind can
            // still add responses.
            channel.eventLoop().execute(ctx::close);
            return;
        }
        int length = message.length;
        ByteBuf framed = ctx.alloc().ioBuffer(Call.PREFIX_BYTES + length);
        framed.writeByte(0).writeInt(length).writeBytes(message);
        unsentBytes += length;
        Registration charged = budget.chargeResponse(length);
        sentBytes.accept(length);
        http2.encoder()
                .writeData(ctx, stream, framed, 0, false, ctx.newPromise())
                .addListener(
                        _ -> {
                            unsentBytes -= length;
                            charged.close();
                        });
        flushSoon();
    }

    /**
     * Schedules a flush, so that all responses of one event-loop iteration are sent in one write.
     */
    private void flushSoon() {
        if (!flushDue) {
            flushDue = true;
            channel.eventLoop().execute(flush);
        }
    }

    private void flush() {
        flushDue = false;
        channel.flush();
    }

    private void open(int id, Http2Headers headers) {
        CharSequence type = headers.get(CONTENT_TYPE);
        if (!POST.contentEquals(headers.method())
                || type == null
                || !AsciiString.of(type).startsWith(GRPC)) {
            write(id, new DefaultHttp2Headers().status("415"), true);
            return;
        }
        var call = new Call(this, id, headers);
        streams.put(id, new Stream(new RequestReader(call, service.apply(call), mostRequestBytes)));
    }

    private void read(int id, ByteBuf data, boolean last) {
        Stream stream = streams.get(id);
        if (stream == null || stream.reader.call().ended()) {
            return;
        }
        Call call = stream.reader.call();
        if (requestBytes + data.readableBytes()
                > Math.max(MAX_WAITING_BYTES, 2L * mostRequestBytes)) {
            call.finish(
                    GrpcStatus.RESOURCE_EXHAUSTED,
                    "too many request bytes on this connection are waiting for a response; retry"
                            + " later");
        }
        try {
            stream.reader.read(data);
            if (last) {
                stream.reader.halfClosed();
            }
        } catch (RuntimeException bug) {
            LOG.error("The RocketMQ gRPC call {} failed", call.path(), bug);
            internalErrors.accept(bug);
            call.finish(GrpcStatus.INTERNAL, "internal error; see the broker log for details");
        }
        if (streams.containsKey(id)) {
            stream.reserve();
            requestBytes += stream.reader.heldBytes() - stream.requestBytes;
            stream.requestBytes = stream.reader.heldBytes();
        }
    }

    private void closed(int id) {
        Stream stream = streams.remove(id);
        if (stream != null) {
            requestBytes -= stream.requestBytes;
            stream.release();
            stream.reader.call().end();
        }
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
                throws Http2Exception {
            Http2Stream whole = http2.connection().connectionStream();
            var flow = http2.decoder().flowController();
            flow.incrementWindowSize(
                    whole, Math.max(0, WINDOW_BYTES - flow.initialWindowSize(whole)));
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last) {
            if (headers.method() != null && !streams.containsKey(id)) {
                open(id, headers);
            }
            if (last) {
                read(id, Unpooled.EMPTY_BUFFER, true);
            }
        }

        @Override
        public int onDataRead(
                ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last) {
            int consumed = data.readableBytes() + padding;
            read(id, data, last);
            return consumed;
        }
    }

    private final class Builder
            extends AbstractHttp2ConnectionHandlerBuilder<Http2ConnectionHandler, Builder> {
        Http2ConnectionHandler handler(Frames frames) {
            server(true);
            initialSettings(
                    new Http2Settings()
                            .maxConcurrentStreams(MAX_CALLS)
                            .maxHeaderListSize(MAX_HEADER_BYTES)
                            .initialWindowSize(WINDOW_BYTES));
            decoderEnforceMaxRstFramesPerWindow(MAX_RESETS, 30);
            encoderEnforceMaxRstFramesPerWindow(MAX_RESETS, 30);
            gracefulShutdownTimeoutMillis(1000);
            frameListener(frames);
            return build();
        }

        @Override
        protected Http2ConnectionHandler build(
                Http2ConnectionDecoder decoder,
                Http2ConnectionEncoder encoder,
                Http2Settings settings) {
            return new Http2ConnectionHandler(decoder, encoder, settings) {
                @Override
                public void onError(
                        ChannelHandlerContext context, boolean outbound, Throwable cause) {
                    if (!outbound
                            && !(cause instanceof IOException)
                            && Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
                        LOG.error(
                                "The RocketMQ gRPC connection from {} failed",
                                channel.remoteAddress(),
                                cause);
                        internalErrors.accept(cause);
                    }
                    super.onError(context, outbound, cause);
                }

                @Override
                public void channelReadComplete(ChannelHandlerContext context) throws Exception {
                    if (context.channel().config().isAutoRead()) {
                        super.channelReadComplete(context);
                    } else {
                        // The superclass would keep reading while a call waits for memory.
                        flush(context);
                    }
                }
            };
        }
    }
}
