// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.frame.FrameReader;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder.ContentHeader;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.ChannelClose;
import io.mortise.protocol.amqp.codec.method.ChannelCloseOk;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.session.AmqpConnection.State;
import io.mortise.protocol.amqp.session.ClientActivity;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.protocol.amqp.session.Content;
import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.Connection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.jspecify.annotations.Nullable;

/**
 * The Netty handler of a client connection. It reads the protocol header, decodes frames, assembles
 * messages and passes methods to the request handlers.
 */
public final class AmqpChannelHandler extends ChannelInboundHandlerAdapter
        implements FrameReader.Sink, AmqpConnection.Events, ConnectedClient {

    private final LoopHandlers handlers;
    private final ClientConnection connection;
    private final ByteBufAllocator allocator;
    private final FrameReader frames = new FrameReader(ConnectionHandler.FIRST_FRAME_BYTES, this);
    private final byte[] header = new byte[ConnectionHandler.HEADER_BYTES];
    private int headerBytes;
    private boolean reading;
    private boolean outOfStep;

    /** The rest of the read that is being decoded. */
    private ByteBuf unread = Unpooled.EMPTY_BUFFER;

    public AmqpChannelHandler(LoopHandlers handlers, Connection accepted) {
        this.handlers = handlers;
        this.connection = new ClientConnection(accepted, handlers.loop(), this);
        this.allocator = accepted.channel().alloc();
    }

    // The channel

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            connection.touch(in.readableBytes());
            if (connection.state() == State.HEADER) {
                readHeader(in);
            }
            read(in);
        } finally {
            in.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        connection.readEnded();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        connection.writabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connection.closed();
        frames.release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.abort(cause);
    }

    // The connection

    @Override
    public void readable() {
        if (!reading) {
            read(Unpooled.EMPTY_BUFFER);
        }
    }

    @Override
    public void ended() {
        handlers.connection().release(connection);
    }

    @Override
    public void checkRights() {
        handlers.consumerRights().enforce(connection);
    }

    // Frames

    private void readHeader(ByteBuf in) {
        int length = Math.min(header.length - headerBytes, in.readableBytes());
        in.readBytes(header, headerBytes, length);
        headerBytes += length;
        if (headerBytes == header.length) {
            handlers.connection().onHeader(connection, header);
        }
    }

    private void read(ByteBuf in) {
        reading = true;
        unread = in;
        try {
            boolean framed = connection.state() != State.HEADER && !outOfStep;
            if (framed && connection.state() != State.CLOSED) {
                frames.read(in, allocator);
            }
        } catch (AmqpException e) {
            outOfStep = true;
            connection.framingLost();
            Steps.fail(connection, null, e);
        } finally {
            reading = false;
            unread = Unpooled.EMPTY_BUFFER;
            if (connection.state() == State.CLOSED) {
                frames.release(); // the buffered bytes will never be read
            }
        }
    }

    @Override
    public boolean accepts() {
        return connection.accepts();
    }

    @Override
    public void frame(int type, int number, ByteBuf payload) {
        try {
            if (type != Frames.METHOD
                    && type != Frames.HEADER
                    && type != Frames.BODY
                    && type != Frames.HEARTBEAT) {
                throw new AmqpException(ReplyCode.FRAME_ERROR, "type " + type + ": unknown_frame");
            } else if (number == 0) {
                connectionFrame(type, payload);
            } else if (connection.isOpen()) {
                channelFrame(type, number, payload);
            } else if (connection.state() != State.CLOSING) {
                throw unexpected(type, number);
            }
        } catch (AmqpException e) {
            Steps.fail(connection, null, e);
        }
        frames.limit(handlers.connection().frameLimit(connection));
    }

    private void connectionFrame(int type, ByteBuf payload) {
        if (type == Frames.METHOD) {
            Method method = handlers.loop().decoder().method(payload);
            try {
                handlers.connection().onMethod(connection, method);
            } catch (AmqpException e) {
                Steps.fail(connection, method, e);
            }
        } else if (type != Frames.HEARTBEAT && connection.state() != State.CLOSING) {
            throw unexpected(type, 0);
        }
    }

    private static AmqpException unexpected(int type, int number) {
        return new AmqpException(
                ReplyCode.UNEXPECTED_FRAME, "type " + type + " on channel " + number);
    }

    // Channels

    private void channelFrame(int type, int number, ByteBuf payload) {
        ClientChannel channel = connection.channel(number);
        if (channel.state() == ClientChannel.State.CLOSING) {
            onFrameWhileClosing(channel, type, payload);
            return;
        }
        Content content = channel.content();
        if (type == Frames.METHOD && !content.isDue()) {
            method(channel, handlers.loop().decoder().method(payload));
            return;
        }
        content.check(type);
        BasicPublish method = content.method();
        try {
            boolean whole =
                    type == Frames.HEADER
                            ? contentHeader(channel, payload)
                            : content.body(payload, allocator);
            if (whole) {
                BasicProperties properties = content.properties();
                handlers.publish().onPublish(channel, method, properties, content.take());
            }
        } catch (AmqpException e) {
            Steps.fail(channel, method, e);
        }
    }

    /** Returns true if the message has no body. */
    private boolean contentHeader(ClientChannel channel, ByteBuf payload) {
        int headerSize = payload.readableBytes();
        ContentHeader came = handlers.loop().decoder().header(payload);
        boolean whole = channel.content().header(came, handlers.settings().maxMessageBytes());
        if (channel.transaction() == null && came.bodySize() > unread.readableBytes()) {
            channel.incoming().beginIncomplete(headerSize + came.bodySize());
        } else {
            channel.incoming().begin(headerSize + came.bodySize());
        }
        return whole;
    }

    private void method(ClientChannel channel, Method method) {
        try {
            if (method instanceof BasicPublish publish) { // the most frequent method first
                handlers.channel().checkOpen(channel);
                channel.content().begin(publish);
            } else if (handlers.earlierWork().isSeenBy(method, connection)) {
                Steps.then(
                        channel,
                        method,
                        handlers.earlierWork().done(method, connection),
                        _ -> handlers.channel().onMethod(channel, method));
            } else if (connection.underWay().any() && method instanceof ChannelClose close) {
                closeNextTurn(channel, close);
            } else {
                handlers.channel().onMethod(channel, method);
            }
        } catch (AmqpException e) {
            Steps.fail(channel, method, e);
        }
    }

    /**
     * Defers channel.close to a later task. The broker reports unauthorized publishes after the
     * current event loop iteration, and as in RabbitMQ the client must receive that error first.
     */
    private void closeNextTurn(ClientChannel channel, ChannelClose close) {
        connection.pause(ClientConnection.WORKING);
        Runnable next =
                () -> {
                    if (channel.isOpen()) {
                        handlers.channel().onMethod(channel, close);
                    } else if (connection.isOpen()) {
                        channel.send(new ChannelCloseOk()); // both sides closed simultaneously
                    }
                };
        connection.loop().executor().execute(() -> connection.resume(next));
    }

    /** Handles a frame on a closing channel, where all but close and close-ok is ignored. */
    private void onFrameWhileClosing(ClientChannel channel, int type, ByteBuf payload) {
        if (type != Frames.METHOD) {
            return;
        }
        @Nullable Method method = handlers.loop().decoder().method(payload);
        if (method instanceof ChannelCloseOk) {
            channel.closed();
        } else if (method instanceof ChannelClose) {
            channel.send(new ChannelCloseOk());
        }
    }

    // The administration

    @Override
    public Activity activity() {
        return ClientActivity.of(connection);
    }

    @Override
    public void disconnect(String reason) {
        connection.close(new AmqpException(ReplyCode.CONNECTION_FORCED, reason), null);
    }
}
