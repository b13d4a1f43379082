// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.shade.io.netty.buffer.ByteBuf;
import org.apache.pulsar.shade.io.netty.buffer.ByteBufUtil;
import org.apache.pulsar.shade.io.netty.buffer.Unpooled;
import org.apache.pulsar.shade.org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.shade.org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.shade.org.apache.pulsar.common.compression.CompressionCodecProvider;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The chunks of one message that have arrived so far. */
final class ChunkedMessage {
    /** Charged for each chunk, so that a limit on bytes also limits the number of chunks. */
    private static final int OVERHEAD_BYTES = 256;

    private static final long ABANDONED_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final List<byte[]> chunks = new ArrayList<>();
    private final @Nullable MessageId predecessor;
    private final long publishMillis;
    private long payloadBytes;
    private long lastChunkNanos;

    ChunkedMessage(@Nullable MessageId predecessor, long publishMillis) {
        this.predecessor = predecessor;
        this.publishMillis = publishMillis;
    }

    /** Returns the id before the first chunk, or null if the consumer began with that chunk. */
    @Nullable MessageId predecessor() {
        return predecessor;
    }

    /** Adds a chunk if it is the next one. A producer that reconnects may repeat chunks. */
    void add(int index, byte[] chunk, long nowNanos) {
        if (index == chunks.size()) {
            chunks.add(chunk);
            payloadBytes += chunk.length;
            lastChunkNanos = nowNanos;
        }
    }

    int chunkCount() {
        return chunks.size();
    }

    long heldBytes() {
        return payloadBytes + (long) OVERHEAD_BYTES * chunks.size();
    }

    /**
     * Returns true if the topic has moved far beyond this message, and no chunk arrived after
     * {@code idleSinceNanos}.
     */
    boolean isAbandoned(long topicPublishMillis, long idleSinceNanos) {
        return topicPublishMillis - publishMillis > ABANDONED_MILLIS
                && lastChunkNanos - idleSinceNanos <= 0;
    }

    /** Joins the chunks and decompresses the result. */
    byte[] value(MessageMetadata metadata) throws IOException {
        ByteBuffer joined = ByteBuffer.allocate(Math.toIntExact(payloadBytes));
        chunks.forEach(joined::put);
        if (metadata.getCompression() == CompressionType.NONE) {
            return joined.array();
        }
        ByteBuf decoded =
                CompressionCodecProvider.getCompressionCodec(metadata.getCompression())
                        .decode(
                                Unpooled.wrappedBuffer(joined.array()),
                                metadata.getUncompressedSize());
        try {
            return ByteBufUtil.getBytes(decoded);
        } finally {
            decoded.release();
        }
    }
}
