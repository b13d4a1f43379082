// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.backlog;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder;
import io.mortise.protocol.amqp.codec.method.ChannelClose;
import io.mortise.protocol.amqp.codec.method.ChannelOpen;
import io.mortise.protocol.amqp.codec.method.ChannelOpenOk;
import io.mortise.protocol.amqp.codec.method.ConnectionClose;
import io.mortise.protocol.amqp.codec.method.ConnectionCloseOk;
import io.mortise.protocol.amqp.codec.method.ConnectionOpen;
import io.mortise.protocol.amqp.codec.method.ConnectionOpenOk;
import io.mortise.protocol.amqp.codec.method.ConnectionStart;
import io.mortise.protocol.amqp.codec.method.ConnectionStartOk;
import io.mortise.protocol.amqp.codec.method.ConnectionTune;
import io.mortise.protocol.amqp.codec.method.ConnectionTuneOk;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.spi.protocol.QueueImporter.Source;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A blocking client connection to RabbitMQ with one channel. It reads only when its caller asks, so
 * prefetched messages wait in RabbitMQ and not in the heap. A client library would buffer them, and
 * would decode and encode their properties, which changes the types of headers. Not thread-safe.
 */
final class SourceConnection {
    private static final int CHANNEL = 1;
    private static final byte[] PROTOCOL_HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final int FRAME_HEADER_BYTES = 7;
    private static final int READ_BYTES = 128 * 1024;
    private static final int POLL_MILLIS = 200;
    private static final int ANSWER_SECONDS = 30;
    private static final int HEARTBEAT_SECONDS = 60;

    private final Socket socket;
    private final Clock clock;
    private final PayloadDecoder decoder = new PayloadDecoder();
    private final ByteBuf in = Unpooled.buffer(2 * READ_BYTES);
    private final ByteBuf out = Unpooled.buffer();
    private long lastWriteNanos;

    private record Frame(int type, ByteBuf payload) {}

    /** The properties and body of a message. */
    record Content(BasicProperties properties, ByteBuf body) {}

    /**
     * Wraps a connected socket.
     *
     * @param socket closed by the caller
     */
    SourceConnection(Socket socket, Clock clock) throws IOException {
        this.socket = socket;
        this.clock = clock;
        socket.setSoTimeout(POLL_MILLIS);
    }

    /** Logs in and opens the channel. */
    void open(Source source) throws IOException, Obstacle {
        out.writeBytes(PROTOCOL_HEADER);
        FieldValue platform = await(ConnectionStart.class).serverProperties().get("platform");
        if (platform != null && "Mortise".equals(platform.value())) {
            // If it is this broker, each message would be moved to the end of its own queue.
            throw new IOException("that address is a Mortise broker, not RabbitMQ");
        }
        Map<String, Object> capabilities =
                Map.of("authentication_failure_close", true, "consumer_cancel_notify", true);
        FieldTable client =
                FieldTable.of(
                        Map.of(
                                "connection_name",
                                "mortise queue import",
                                "capabilities",
                                capabilities));
        LongString login = LongString.of("\0" + source.user() + "\0" + source.password());
        Frames.writeMethod(0, new ConnectionStartOk(client, "PLAIN", login, "en_US"), out);
        long offered = await(ConnectionTune.class).frameMax();
        long frameBytes = offered == 0 ? MAX_FRAME_BYTES : Math.min(offered, MAX_FRAME_BYTES);
        Frames.writeMethod(0, new ConnectionTuneOk(CHANNEL, frameBytes, HEARTBEAT_SECONDS), out);
        Frames.writeMethod(0, new ConnectionOpen(source.virtualHost(), "", false), out);
        await(ConnectionOpenOk.class);
        send(new ChannelOpen(""));
        await(ChannelOpenOk.class);
    }

    /** Queues a method of the channel, which is written before the next read. */
    void send(Method method) {
        Frames.writeMethod(CHANNEL, method, out);
    }

    /** Waits for a method of a type, and skips all others. */
    <T extends Method> T await(Class<T> type) throws IOException, Obstacle {
        long start = clock.nanoTime();
        while (true) {
            Method method = poll();
            if (type.isInstance(method)) {
                return type.cast(method);
            }
            checkTimeout(start);
        }
    }

    /**
     * Returns the next method, or null if none arrives within a moment. Skips unread content.
     *
     * @throws Obstacle if RabbitMQ has closed the channel
     */
    @Nullable Method poll() throws IOException, Obstacle {
        Frame frame = pollFrame();
        if (frame == null || frame.type() != Frames.METHOD) {
            return null;
        }
        try {
            return switch (decoder.method(frame.payload())) {
                case ConnectionClose close -> throw new IOException(close.replyText());
                case ChannelClose close -> throw new Obstacle("RabbitMQ: " + close.replyText());
                case Method other -> other;
            };
        } catch (AmqpException malformed) {
            throw unreadable(malformed);
        }
    }

    /**
     * Reads the content that follows a delivery.
     *
     * @throws Obstacle if the body has more than {@code maxBytes}
     */
    Content content(int maxBytes) throws IOException, Obstacle {
        PayloadDecoder.ContentHeader header;
        try {
            header = decoder.header(awaitPayload(Frames.HEADER));
        } catch (AmqpException malformed) {
            throw unreadable(malformed);
        }
        if (header.bodySize() < 0 || header.bodySize() > maxBytes) {
            throw new Obstacle(
                    "the next message has %d bytes, but plugins.protocol-amqp.maxMessageBytes is %d"
                            .formatted(header.bodySize(), maxBytes));
        }
        ByteBuf body = Unpooled.wrappedBuffer(new byte[(int) header.bodySize()]).clear();
        while (body.isWritable()) {
            ByteBuf part = awaitPayload(Frames.BODY);
            if (part.readableBytes() > body.writableBytes()) {
                throw new IOException("a body is longer than its header says");
            }
            body.writeBytes(part);
        }
        return new Content(header.properties(), body);
    }

    private static Obstacle unreadable(AmqpException malformed) {
        return new Obstacle("the next message cannot be read: " + malformed.replyText());
    }

    /**
     * Closes the connection, and waits until RabbitMQ has processed all that was sent. RabbitMQ
     * requeues the messages that were not acknowledged.
     */
    void finish() throws IOException {
        Frames.writeMethod(0, new ConnectionClose(200, "OK", 0, 0), out);
        long start = clock.nanoTime();
        while (true) {
            try {
                if (poll() instanceof ConnectionCloseOk) {
                    return;
                }
            } catch (Obstacle _) {
                // Neither the channel nor its remaining deliveries matter any more.
            }
            checkTimeout(start);
        }
    }

    /** Throws if RabbitMQ has had enough time to answer a request that began then. */
    void checkTimeout(long startNanos) throws IOException {
        if (clock.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(ANSWER_SECONDS)) {
            throw new IOException("no answer within " + ANSWER_SECONDS + " s");
        }
    }

    private ByteBuf awaitPayload(int type) throws IOException {
        long start = clock.nanoTime();
        while (true) {
            Frame frame = pollFrame();
            if (frame != null && frame.type() == type) {
                return frame.payload();
            } else if (frame != null && frame.type() != Frames.HEARTBEAT) {
                throw new IOException("a message ends before its content");
            }
            checkTimeout(start);
        }
    }

    /** Returns a frame that is valid until the next call, or null if none arrives in a moment. */
    private @Nullable Frame pollFrame() throws IOException {
        flush();
        if (!fill(FRAME_HEADER_BYTES)) {
            return null;
        }
        int start = in.readerIndex();
        int type = in.getUnsignedByte(start);
        long length = in.getUnsignedInt(start + 3);
        if (type > Frames.HEARTBEAT || length > MAX_FRAME_BYTES) {
            throw new IOException(
                    "the answer is not AMQP 0-9-1: check the port, and amqp or amqps");
        } else if (!fill((int) length + Frames.OVERHEAD)) {
            return null;
        }
        ByteBuf payload = in.skipBytes(FRAME_HEADER_BYTES).readSlice((int) length);
        in.skipBytes(1);
        return new Frame(type, payload);
    }

    private void flush() throws IOException {
        long now = clock.nanoTime();
        if (!out.isReadable()
                && now - lastWriteNanos > TimeUnit.SECONDS.toNanos(HEARTBEAT_SECONDS / 2)) {
            Frames.writeHeartbeat(out);
        }
        if (out.isReadable()) {
            out.readBytes(socket.getOutputStream(), out.readableBytes()).clear();
            lastWriteNanos = now;
        }
    }

    /** Reads until so many bytes are buffered. Returns false if the socket is silent before. */
    private boolean fill(int bytes) throws IOException {
        while (in.readableBytes() < bytes) {
            try {
                if (in.discardReadBytes().writeBytes(socket.getInputStream(), READ_BYTES) < 0) {
                    throw new EOFException("the connection was closed");
                }
            } catch (SocketTimeoutException _) {
                return false;
            }
        }
        return true;
    }
}
