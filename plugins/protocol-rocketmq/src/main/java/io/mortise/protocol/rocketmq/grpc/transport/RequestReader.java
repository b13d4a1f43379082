// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.util.AsciiString;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/** Splits the request bytes of one call into messages. Confined to the connection's event loop. */
final class RequestReader {
    private static final AsciiString GRPC_ENCODING = AsciiString.cached("grpc-encoding");
    private static final byte[] NOTHING = {};

    private final Call call;
    private final CallListener listener;
    private final int mostBytes;

    /** The bytes of the message prefix received so far. */
    private long prefix;

    private int prefixBytes;

    /**
     * The buffer for the current message. It grows with the bytes received, not with the declared
     * length.
     */
    private byte[] message = NOTHING;

    private int filled;
    private int lastBytes;

    RequestReader(Call call, CallListener listener, int mostBytes) {
        this.call = call;
        this.listener = listener;
        this.mostBytes = mostBytes;
    }

    Call call() {
        return call;
    }

    /**
     * Returns the bytes received of the current message plus the size of the previous one, which
     * the service may still hold.
     */
    long heldBytes() {
        return (long) filled + lastBytes;
    }

    /** Returns the declared length of the incomplete message. */
    int declaredBytes() {
        return (int) prefix;
    }

    /** Returns how much of the incomplete message has arrived. */
    int arrivedBytes() {
        return filled;
    }

    /** Frees the incomplete message of a call that has ended. */
    void discard() {
        message = NOTHING;
        filled = 0;
    }

    /** Consumes the next bytes of the stream. The buffer is borrowed. */
    void read(ByteBuf data) {
        while (data.isReadable() && !call.ended()) {
            while (prefixBytes < Call.PREFIX_BYTES && data.isReadable()) {
                prefix = prefix << 8 | data.readUnsignedByte();
                prefixBytes++;
            }
            if (prefixBytes == Call.PREFIX_BYTES) {
                readMessage(data, prefix & 0xFFFF_FFFFL);
            }
        }
    }

    private void readMessage(ByteBuf data, long length) {
        if (length > mostBytes) {
            refuseSize();
            return;
        }
        int more = (int) Math.min(length - filled, data.readableBytes());
        if (filled + more > message.length) {
            message = Arrays.copyOf(message, (int) Math.min(length, 2L * (filled + more)));
        }
        data.readBytes(message, filled, more);
        filled += more;
        if (filled == length) {
            byte[] whole = message;
            boolean compressed = prefix >>> 32 != 0;
            message = NOTHING;
            filled = 0;
            prefix = 0;
            prefixBytes = 0;
            if (compressed) {
                inflate(whole);
            } else {
                tell(whole);
            }
        }
    }

    private void inflate(byte[] compressed) {
        if (!call.header(GRPC_ENCODING).equals("gzip")) {
            call.finish(GrpcStatus.UNIMPLEMENTED, "a compressed message needs grpc-encoding gzip");
            return;
        }
        try (var in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            byte[] whole = in.readNBytes(mostBytes + 1);
            if (whole.length > mostBytes) {
                refuseSize();
            } else {
                tell(whole);
            }
        } catch (IOException broken) {
            call.finish(GrpcStatus.INVALID_ARGUMENT, "the message is not in gzip format");
        }
    }

    private void tell(byte[] whole) {
        lastBytes = whole.length;
        listener.message(whole);
    }

    private void refuseSize() {
        call.finish(
                GrpcStatus.RESOURCE_EXHAUSTED,
                "the request exceeds the limit of " + mostBytes + " bytes");
    }

    /** Called when the client has finished sending. */
    void halfClosed() {
        if (prefixBytes > 0) {
            call.finish(
                    GrpcStatus.INVALID_ARGUMENT,
                    "the request stream ended in the middle of a message");
        } else if (!call.ended()) {
            listener.halfClosed();
        }
    }
}
