// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Netty's own codec is the other side. */
final class WebSocketFramesTest {
    private static final int[] SIZES = {0, 1, 3, 8, 13, 125, 126, 127, 65_535, 65_536};

    private final EmbeddedChannel server = new EmbeddedChannel(new WebSocketFrames());

    @ParameterizedTest
    @ValueSource(ints = {3, 50, 3_000, 1_000_000})
    void framesAreAStreamWhereverReadsEnd(int largestRead) {
        var random = new Random(largestRead);
        var client = new EmbeddedChannel(new WebSocket13FrameEncoder(true));
        var sent = new ByteArrayOutputStream();
        boolean first = true;
        for (int i = 0; i < 40; i++) {
            int size = SIZES[i % SIZES.length];
            byte[] payload = new byte[Math.min(size, largestRead * 100)];
            random.nextBytes(payload);
            sent.writeBytes(payload);
            boolean last = random.nextBoolean();
            ByteBuf bytes = Unpooled.copiedBuffer(payload);
            client.writeOutbound(
                    first
                            ? new BinaryWebSocketFrame(last, 0, bytes)
                            : new ContinuationWebSocketFrame(last, 0, bytes),
                    new PingWebSocketFrame(Unpooled.buffer().writeZero(i % 7)));
            first = last;
        }
        byte[] wire = drain(client.outboundMessages());
        for (int from = 0, to; from < wire.length; from = to) {
            to = Math.min(wire.length, from + 1 + random.nextInt(largestRead));
            server.writeInbound(Unpooled.wrappedBuffer(Arrays.copyOfRange(wire, from, to)));
        }
        assertThat(drain(server.inboundMessages())).isEqualTo(sent.toByteArray());
        assertThat(written()).endsWith("8a04" + "00000000");
    }

    @Test
    void eachWriteIsAFrame() {
        var client = new EmbeddedChannel(new WebSocket13FrameDecoder(false, false, 1 << 20));
        for (int size : Arrays.copyOfRange(SIZES, 1, SIZES.length)) {
            server.writeOutbound(Unpooled.buffer().writeZero(size));
            client.writeInbound(Unpooled.wrappedBuffer(drain(server.outboundMessages())));
            WebSocketFrame frame = client.readInbound();
            assertThat(frame).isInstanceOf(BinaryWebSocketFrame.class);
            assertThat(frame.content().readableBytes()).isEqualTo(size);
            frame.release();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "text, 8181, 1003",
        "not masked, 8201, 1002",
        "reserved bit, c281, 1002",
        "unknown opcode, 8381, 1002",
        "continuation of nothing, 8081, 1002",
        "message within a message, 0280000000008280, 1002",
        "fragment of a ping, 0980, 1002",
        "long ping, 89fe, 1002",
        "half a status, 88810000000003, 1002",
        "a gigabyte, 82ff000000004000000000000000, 1009",
        "negative length, 82ff800000000000000000000000, 1009",
        "goodbye, 888000000000, 1000"
    })
    void closesWithAStatus(String what, String frames, int status) {
        read(frames);
        assertThat(written()).as(what).isEqualTo("8802%04x".formatted(status));
        assertThat(server.isOpen()).isFalse();
    }

    @Test
    void keepsNothingOfAFrameThatIsNotWhole() {
        read("82ff0000000001000000" + "00000000" + "2a");
        assertThat(drain(server.inboundMessages())).containsExactly(0x2a);
    }

    @Test
    void whoDoesNotReadGetsOnePongLater() {
        server.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        read("89810000000001");
        read("89810000000002");
        assertThat(written()).isEmpty();
        server.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        server.runPendingTasks();
        assertThat(written()).isEqualTo("8a01" + "02");
    }

    @Test
    void pressureIsFeltInBothDirections() {
        var reads = new AtomicInteger();
        server.pipeline()
                .addFirst(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void read(ChannelHandlerContext ctx) {
                                reads.incrementAndGet();
                            }
                        });
        server.config().setAutoRead(false);
        read("82"); // Netty's decoders ask for the rest of a frame by themselves
        assertThat(reads).hasValue(0);

        server.write(Unpooled.buffer().writeZero(100_000));
        assertThat(server.isWritable()).isFalse();
        server.finishAndReleaseAll();
    }

    @Test
    void aGoodbyeWaitsUntilTheProtocolReadsOn() {
        server.config().setAutoRead(false);
        read("8281000000002a" + "888000000000");
        assertThat(drain(server.inboundMessages())).containsExactly(0x2a);
        assertThat(server.isOpen()).isTrue();
        server.config().setAutoRead(true);
        server.runPendingTasks();
        assertThat(server.isOpen()).isFalse();
    }

    private void read(String hex) {
        server.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
    }

    private String written() {
        return HexFormat.of().formatHex(drain(server.outboundMessages()));
    }

    private static byte[] drain(Queue<Object> buffers) {
        var all = new ByteArrayOutputStream();
        while (buffers.poll() instanceof ByteBuf next) {
            all.writeBytes(ByteBufUtil.getBytes(next));
            next.release();
        }
        return all.toByteArray();
    }
}
