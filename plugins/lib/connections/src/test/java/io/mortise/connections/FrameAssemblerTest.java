// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

class FrameAssemblerTest {
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
    private final FrameAssembler assembler = new FrameAssembler();
    private final Shorts frames = new Shorts();

    @Test
    void bufferGrowsWithWhatArrivedNotWithWhatIsDeclared() {
        read(0x7F, 0xFF);
        for (int i = 0; i < 500; i++) {
            read(0);
        }
        assertThat(allocator.metric().usedHeapMemory()).isBetween(502L, 1024L);
        assembler.release();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
        assertThat(frames.lengths).isEmpty();
    }

    @Test
    void wholeFramesAreNotCopied() {
        read(0, 2, 0, 3, 9);
        assertThat(frames.lengths).containsExactly(2, 3);
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    @Test
    void cutsTheSameFramesWhereverReadsEnd() {
        int[] stream = {0, 2, 0, 5, 1, 2, 3, 0, 3, 9};
        for (int first = 0; first <= stream.length; first++) {
            for (int second = first; second <= stream.length; second++) {
                frames.lengths.clear();
                read(Arrays.copyOf(stream, first));
                read(Arrays.copyOfRange(stream, first, second));
                read(Arrays.copyOfRange(stream, second, stream.length));
                assertThat(frames.lengths)
                        .as("cut at %d and %d", first, second)
                        .containsExactly(2, 5, 3);
            }
        }
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    @Test
    void restWaitsWhileNothingIsAccepted() {
        frames.accepting = 1;
        read(0, 2, 0, 2, 0);
        read(3, 9);
        assertThat(frames.lengths).containsExactly(2);
        frames.accepting = 10;
        read();
        assertThat(frames.lengths).containsExactly(2, 2, 3);
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    @Test
    void refusedLengthIsNotReadOn() {
        frames.accepting = 1;
        read(0, 2, 0x80, 0, 1, 2, 3);
        frames.accepting = 10;
        read();
        assertThat(frames.refused).isEqualTo(1);
        assertThat(frames.lengths).containsExactly(2);
        assembler.release();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    private void read(int... bytes) {
        ByteBuf in = Unpooled.buffer(bytes.length + 1);
        for (int each : bytes) {
            in.writeByte(each);
        }
        assembler.read(in, allocator, frames);
    }

    /** A frame begins with its length in two bytes, which count; a negative one is refused. */
    private static final class Shorts implements FrameAssembler.Frames {
        final List<Integer> lengths = new ArrayList<>();
        int accepting = 1_000;
        int refused;

        @Override
        public boolean accepts() {
            return refused == 0 && accepting > 0;
        }

        @Override
        public int length(ByteBuf in) {
            int length = in.readableBytes() < 2 ? 0 : in.getShort(in.readerIndex());
            refused += length < 0 ? 1 : 0;
            return length;
        }

        @Override
        public void frame(ByteBuf in, int length) {
            accepting--;
            lengths.add(length);
            in.skipBytes(length);
        }
    }
}
