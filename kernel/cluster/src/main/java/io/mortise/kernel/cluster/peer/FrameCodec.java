// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageCodec;

import java.util.List;

/** Encodes and decodes the frames of one connection: length, version, kind and payload. */
final class FrameCodec extends ByteToMessageCodec<FrameCodec.Frame> {

    private static final int VERSION = 1;
    private static final int HEADER_BYTES = Integer.BYTES + 2;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Frame(FrameKind kind, byte[] payload) {}

    private boolean failed;

    FrameCodec() {
        super(Frame.class);
    }

    @Override
    protected void encode(ChannelHandlerContext context, Frame frame, ByteBuf out)
            throws PeerException {
        checkLength(frame.payload().length, frame.kind());
        out.writeInt(frame.payload().length).writeByte(VERSION).writeByte(frame.kind().code());
        out.writeBytes(frame.payload());
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws PeerException {
        if (failed) {
            in.skipBytes(in.readableBytes());
        } else if (in.readableBytes() >= HEADER_BYTES) {
            try {
                decodeFrame(in, out);
            } catch (PeerException invalid) {
                failed = true;
                throw invalid;
            }
        }
    }

    private static void decodeFrame(ByteBuf in, List<Object> out) throws PeerException {
        int start = in.readerIndex();
        long length = in.getUnsignedInt(start);
        int version = in.getUnsignedByte(start + Integer.BYTES);
        if (version != VERSION) {
            throw PeerException.incompatible(
                    "it sends frames of version %d, but this node reads version %d: run the same release on every node"
                            .formatted(version, VERSION));
        }
        FrameKind kind = FrameKind.of(in.getUnsignedByte(start + Integer.BYTES + 1));
        checkLength(length, kind);
        if (in.readableBytes() >= HEADER_BYTES + length) {
            byte[] payload = new byte[(int) length];
            in.skipBytes(HEADER_BYTES).readBytes(payload);
            out.add(new Frame(kind, payload));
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
