// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageCodec;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/** Encodes and decodes the frames of one connection: length, version, kind and payload. */
final class FrameCodec extends ByteToMessageCodec<FrameCodec.Frame> {

    private static final int VERSION = 1;
    private static final int HEADER_BYTES = Integer.BYTES + 2;

    /** Netty pools no buffer of more than 1 MB, so large payloads are sent in pieces. */
    private static final int PIECE_BYTES = 128 << 10;

    /** A header alone allocates at most this much. */
    private static final int FIRST_ALLOCATION = 2 << 20;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Frame(FrameKind kind, byte[] payload) {}

    private boolean failed;

    /** The kind of the frame whose payload is arriving, or null between frames. */
    private @Nullable FrameKind kind;

    private byte[] payload = {};
    private int length;
    private int received;

    FrameCodec() {
        super(Frame.class);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
            throws Exception {
        if (!(message instanceof Frame frame) || frame.payload().length <= PIECE_BYTES) {
            super.write(context, message, promise);
            return;
        }
        super.write(context, frame, context.newPromise());
        for (int at = PIECE_BYTES; at < frame.payload().length; at += PIECE_BYTES) {
            int bytes = Math.min(PIECE_BYTES, frame.payload().length - at);
            var _ =
                    context.write(
                            context.alloc().ioBuffer(bytes).writeBytes(frame.payload(), at, bytes),
                            at + bytes == frame.payload().length ? promise : context.newPromise());
        }
    }

    /** Encodes the header and the first piece. */
    @Override
    protected void encode(ChannelHandlerContext context, Frame frame, ByteBuf out)
            throws PeerException {
        checkLength(frame.payload().length, frame.kind());
        out.writeInt(frame.payload().length).writeByte(VERSION).writeByte(frame.kind().code());
        out.writeBytes(frame.payload(), 0, Math.min(PIECE_BYTES, frame.payload().length));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws PeerException {
        if (failed) {
            in.skipBytes(in.readableBytes());
        } else if (kind != null) {
            readPayload(kind, in, out);
        } else if (in.readableBytes() >= HEADER_BYTES) {
            try {
                decodeFrame(in, out);
            } catch (PeerException invalid) {
                failed = true;
                throw invalid;
            }
        }
    }

    private void decodeFrame(ByteBuf in, List<Object> out) throws PeerException {
        int start = in.readerIndex();
        long declared = in.getUnsignedInt(start);
        int version = in.getUnsignedByte(start + Integer.BYTES);
        if (version != VERSION) {
            throw PeerException.incompatible(
                    "it sends frames of version %d, but this node reads version %d: run the same release on every node"
                            .formatted(version, VERSION));
        }
        FrameKind announced = FrameKind.of(in.getUnsignedByte(start + Integer.BYTES + 1));
        checkLength(declared, announced);
        kind = announced;
        length = (int) declared;
        received = 0;
        payload = new byte[Math.min(length, FIRST_ALLOCATION)];
        readPayload(announced, in.skipBytes(HEADER_BYTES), out);
    }

    private void readPayload(FrameKind current, ByteBuf in, List<Object> out) {
        if (received == payload.length) {
            payload = Arrays.copyOf(payload, (int) Math.min(length, 2L * received));
        }
        int bytes = Math.min(in.readableBytes(), payload.length - received);
        in.readBytes(payload, received, bytes);
        received += bytes;
        if (received == length) {
            out.add(new Frame(current, payload));
            kind = null;
            payload = new byte[0];
        }
    }

    private static void checkLength(long length, FrameKind kind) throws PeerException {
        if (length > kind.maxPayloadBytes()) {
            throw PeerException.incompatible(
                    "a frame of "
                            + length
                            + " bytes exceeds the limit of "
                            + kind.maxPayloadBytes());
        }
    }
}
