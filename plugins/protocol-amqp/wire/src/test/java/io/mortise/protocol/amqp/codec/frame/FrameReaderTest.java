// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.ChannelCloseOk;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class FrameReaderTest {
    private final List<String> seen = new ArrayList<>();
    private int wanted = Integer.MAX_VALUE;

    private final FrameReader.Sink sink =
            new FrameReader.Sink() {
                @Override
                public boolean accepts() {
                    return seen.size() < wanted;
                }

                @Override
                public void frame(int type, int channel, ByteBuf payload) {
                    seen.add(type + "/" + channel + "/" + ByteBufUtil.hexDump(payload));
                }
            };

    @Test
    void cutsTheSameFramesWhereverReadsEnd() {
        ByteBuf stream = stream();
        read(new FrameReader(4096, sink), stream.duplicate());
        List<String> whole = List.copyOf(seen);
        assertThat(whole).hasSize(4).contains("8/0/").contains("3/7/0102");
        for (int first = 1; first < stream.readableBytes(); first++) {
            for (int second = first; second < stream.readableBytes(); second++) {
                seen.clear();
                FrameReader frames = new FrameReader(4096, sink);
                read(frames, stream.slice(0, first));
                read(frames, stream.slice(first, second - first));
                read(frames, stream.slice(second, stream.readableBytes() - second));
                assertThat(seen).as("cut at %d and %d", first, second).isEqualTo(whole);
            }
        }
    }

    @Test
    void keepsWhatMayNotComeYet() {
        FrameReader frames = new FrameReader(4096, sink);
        wanted = 1;
        read(frames, stream());
        assertThat(seen).hasSize(1);
        wanted = 3;
        read(frames, Unpooled.EMPTY_BUFFER);
        assertThat(seen).hasSize(3);
        wanted = 4;
        read(frames, Unpooled.EMPTY_BUFFER);
        assertThat(seen).hasSize(4);
    }

    @Test
    void refusesAWrongEndAndAFrameThatIsTooLong() {
        ByteBuf wrongEnd = Unpooled.buffer();
        Frames.writeHeartbeat(wrongEnd);
        wrongEnd.setByte(7, 0);
        refused(wrongEnd, "FRAME_ERROR - type 8, {invalid_frame_end_marker,0}");
        ByteBuf tooLong = Unpooled.buffer();
        Frames.writeBodyStart(1, 4097, tooLong);
        refused(tooLong, "FRAME_ERROR - type 3, all octets = <<>>: {frame_too_large,4097,4088}");
    }

    private void refused(ByteBuf in, String text) {
        assertThatThrownBy(() -> read(new FrameReader(4096, sink), in))
                .isInstanceOfSatisfying(
                        AmqpException.class,
                        e -> {
                            assertThat(e.code()).isEqualTo(ReplyCode.FRAME_ERROR);
                            assertThat(e.replyText()).isEqualTo(text);
                        });
    }

    private void read(FrameReader frames, ByteBuf in) {
        frames.read(in, UnpooledByteBufAllocator.DEFAULT);
    }

    private static ByteBuf stream() {
        ByteBuf stream = Unpooled.buffer();
        Frames.writeMethod(7, new BasicAck(5, true), stream);
        Frames.writeHeartbeat(stream);
        Frames.writeBodyStart(7, 2, stream);
        Frames.writeEnd(stream.writeByte(1).writeByte(2));
        Frames.writeMethod(65_535, new ChannelCloseOk(), stream);
        return stream;
    }
}
