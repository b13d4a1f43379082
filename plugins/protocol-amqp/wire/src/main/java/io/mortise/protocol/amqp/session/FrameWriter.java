// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.connections.Outbox;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.method.Method;
import io.netty.buffer.ByteBuf;

/** Writes frames to one connection. Confined to its event loop. */
public final class FrameWriter {
    /** The bytes to reserve for a frame whose length is not known in advance. */
    private static final int USUAL_BYTES = 256;

    private final Outbox outbox;
    private int maxBodyBytes = AmqpSettings.MIN_FRAME_BYTES - Frames.OVERHEAD;

    FrameWriter(Outbox outbox) {
        this.outbox = outbox;
    }

    /** Sets the maximum frame size that the peer accepts. */
    void limit(int maxFrameBytes) {
        maxBodyBytes = maxFrameBytes - Frames.OVERHEAD;
    }

    /** Writes a method. */
    public void method(int number, Method method) {
        Frames.writeMethod(number, method, outbox.reserve(USUAL_BYTES));
    }

    /**
     * Writes a method with its content.
     *
     * @param properties flags and values; borrowed
     * @param body borrowed
     */
    public void content(int number, Method method, ByteBuf properties, ByteBuf body) {
        int size = body.readableBytes();
        ByteBuf out = outbox.reserve(USUAL_BYTES);
        Frames.writeMethod(number, method, out);
        Frames.writeHeader(number, size, properties, out);
        int at = body.readerIndex();
        int end = body.writerIndex();
        while (at < end) {
            int length = Math.min(end - at, maxBodyBytes);
            body(number, body, at, length);
            at += length;
        }
    }

    void heartbeat() {
        Frames.writeHeartbeat(outbox.reserve(Frames.OVERHEAD));
    }

    private void body(int number, ByteBuf body, int at, int length) {
        ByteBuf out = outbox.reserve(USUAL_BYTES);
        Frames.writeBodyStart(number, length, out);
        if (length <= Outbox.COPY_BYTES) {
            Frames.writeEnd(out.writeBytes(body, at, length));
        } else {
            outbox.append(body.retainedSlice(at, length));
            Frames.writeEnd(outbox.reserve(USUAL_BYTES));
        }
    }
}
