// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class MutatedFrameTest {
    private static final int STREAMS = Boolean.getBoolean("mortise.deep") ? 100_000 : 5_000;

    @Test
    void neverEscapeTheCodec() {
        int refused = 0;
        for (long seed = 0; seed < STREAMS; seed++) {
            Random random = new Random(seed);
            ByteBuf stream = mutated(seed, random);
            try {
                refused += drain(stream, random);
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            } finally {
                assertThat(stream.release()).as("seed %d holds a reference", seed).isTrue();
            }
        }
        assertThat(refused).isBetween(STREAMS / 20, STREAMS);
    }

    /** Reads in pieces, as a connection does; 1 if it ended by a refusal. */
    private static int drain(ByteBuf stream, Random random) {
        FrameReader frames = new FrameReader(131_072, new Reader());
        try {
            while (stream.isReadable()) {
                int piece = 1 + random.nextInt(stream.readableBytes());
                frames.read(stream.readSlice(piece), PooledByteBufAllocator.DEFAULT);
            }
            return 0;
        } catch (AmqpException e) {
            assertThat(e.replyText()).startsWith(e.code() + " - ");
            assertThat(e.code().closesConnection()).isTrue();
            return 1;
        } finally {
            frames.release();
        }
    }

    /** What passed the decoder must be readable to its last value. */
    private static final class Reader implements FrameReader.Sink {
        private final PayloadDecoder decoder = new PayloadDecoder();
        private final List<String> read = new ArrayList<>();

        @Override
        public boolean accepts() {
            return true;
        }

        @Override
        public void frame(int type, int channel, ByteBuf payload) {
            if (type == Frames.METHOD) {
                read.add(decoder.method(payload).toString());
            } else if (type == Frames.HEADER) {
                BasicProperties properties = decoder.header(payload).properties();
                for (Property property : Property.values()) {
                    switch (property) {
                        case HEADERS -> read.add(properties.headers().toString());
                        case DELIVERY_MODE, PRIORITY, TIMESTAMP ->
                                read.add("" + properties.number(property, 0));
                        default -> read.add("" + properties.text(property));
                    }
                }
            }
        }
    }

    private static ByteBuf mutated(long seed, Random random) {
        Generator generator = new Generator(seed);
        ByteBuf stream = PooledByteBufAllocator.DEFAULT.buffer();
        for (int i = 0; i < 2; i++) {
            Frames.writeMethod(random.nextInt(3), generator.method(), stream);
            Frames.writeHeader(1, random.nextLong(), generator.properties().asBuffer(), stream);
        }
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            stream.setByte(random.nextInt(stream.writerIndex()), random.nextInt(256));
        }
        if (random.nextInt(4) == 0) {
            stream.writerIndex(1 + random.nextInt(stream.writerIndex() - 1));
        }
        return stream;
    }
}
