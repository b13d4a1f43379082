// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.frame.FrameReader;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder;
import io.mortise.protocol.amqp.codec.method.Method;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;

import java.util.ArrayList;
import java.util.List;

/**
 * What a client reads: {@link Method}s, content headers, lengths of bodies, and {@code heartbeat}.
 */
public final class ReceivedFrames {
    private final PayloadDecoder decoder = new PayloadDecoder();
    private final List<Object> seen = new ArrayList<>();
    private final FrameReader frames = new FrameReader(131_072, new Seen());

    private final class Seen implements FrameReader.Sink {
        @Override
        public boolean accepts() {
            return true;
        }

        @Override
        public void frame(int type, int channel, ByteBuf payload) {
            seen.add(
                    switch (type) {
                        case Frames.METHOD -> decoder.method(payload);
                        case Frames.HEADER -> decoder.header(payload);
                        case Frames.BODY -> payload.readableBytes();
                        default -> "heartbeat";
                    });
        }
    }

    /** What was written to a connection since the last call. */
    public List<Object> read(EmbeddedChannel socket) {
        socket.runPendingTasks();
        for (ByteBuf part = socket.readOutbound(); part != null; part = socket.readOutbound()) {
            frames.read(part, UnpooledByteBufAllocator.DEFAULT);
            part.release();
        }
        List<Object> received = List.copyOf(seen);
        seen.clear();
        return received;
    }
}
