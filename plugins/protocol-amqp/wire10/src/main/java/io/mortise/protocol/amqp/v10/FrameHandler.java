// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.connections.FrameAssembler;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.session.AmqpConnection.State;
import io.mortise.protocol.amqp.session.ClientActivity;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.TypeCodec;
import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.mortise.spi.protocol.Connection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.Performative;

/**
 * The Netty handler of an AMQP 1.0 connection. It splits the input into protocol headers and frames
 * (AMQP 1.0, 2.2 and 2.3), and decodes them.
 */
final class FrameHandler extends ChannelInboundHandlerAdapter
        implements FrameAssembler.Frames, AmqpConnection.Events, ConnectedClient {

    /** The frame size limit before the connection is open, large enough for a token as password. */
    private static final int FIRST_FRAME_BYTES = 8192;

    private final LoopServices services;
    private final Amqp10Connection connection;
    private final FrameAssembler assembler = new FrameAssembler();
    private boolean reading;

    FrameHandler(LoopServices services, Connection accepted) {
        this.services = services;
        this.connection = new Amqp10Connection(accepted, services, this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            connection.touch(in.readableBytes());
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
        assembler.release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.abort(cause);
    }

    @Override
    public void readable() {
        if (!reading) {
            read(Unpooled.EMPTY_BUFFER);
        }
    }

    @Override
    public void ended() {
        connection.release();
    }

    @Override
    public void checkRights() {
        connection.checkRights();
    }

    private void read(ByteBuf in) {
        reading = true;
        try {
            if (connection.state() != State.CLOSED) {
                assembler.read(in, connection.allocator(), this);
            }
        } catch (ConditionException unframed) {
            connection.fail(unframed);
            connection.finish();
        } finally {
            reading = false;
            if (connection.state() == State.CLOSED) {
                assembler.release();
            }
        }
    }

    @Override
    public boolean accepts() {
        return connection.accepts();
    }

    @Override
    public int length(ByteBuf in) {
        if (connection.handshake().expectsHeader()) {
            return Handshake.HEADER_BYTES;
        }
        if (in.readableBytes() < Integer.BYTES) {
            return 0;
        }
        long size = in.getUnsignedInt(in.readerIndex());
        int limit =
                connection.virtualHost().isEmpty() ? FIRST_FRAME_BYTES : connection.maxFrameBytes();
        if (size < FrameWriter.HEADER_BYTES || size > limit) {
            throw new ConditionException(
                    ConnectionError.FRAMING_ERROR,
                    "the frame size %s is not between %s and %s"
                            .formatted(size, FrameWriter.HEADER_BYTES, limit));
        }
        return (int) size;
    }

    @Override
    public void frame(ByteBuf in, int length) {
        byte[] frame = new byte[length];
        in.readBytes(frame);
        try {
            if (connection.handshake().expectsHeader()) {
                connection.handshake().onHeader(frame);
            } else {
                decode(frame);
            }
        } catch (RuntimeException e) {
            connection.fail(e);
        }
    }

    private void decode(byte[] frame) {
        int bodyStart = (frame[4] & 0xFF) * Integer.BYTES;
        boolean sasl = connection.state() == State.STARTING;
        if (bodyStart < FrameWriter.HEADER_BYTES
                || bodyStart > frame.length
                || frame[5] != (sasl ? FrameWriter.SASL : FrameWriter.AMQP)) {
            throw new ConditionException(
                    ConnectionError.FRAMING_ERROR, "invalid data offset or frame type");
        }
        if (bodyStart == frame.length) {
            return; // An empty frame keeps the connection alive.
        }
        ProtonBuffer body = TypeCodec.view(frame, bodyStart, frame.length);
        if (sasl) {
            connection.handshake().onSasl(services.saslCodec().read(body));
        } else if (services.codec().read(body) instanceof Performative performative) {
            connection.onFrame(
                    (frame[6] & 0xFF) << 8 | (frame[7] & 0xFF),
                    performative,
                    frame,
                    body.getReadOffset());
        } else {
            throw new ConditionException(AmqpError.DECODE_ERROR, "the frame has no performative");
        }
    }

    @Override
    public Activity activity() {
        return ClientActivity.of(connection);
    }

    @Override
    public void disconnect(String reason) {
        connection.close(new AmqpException(ReplyCode.CONNECTION_FORCED, reason));
    }
}
