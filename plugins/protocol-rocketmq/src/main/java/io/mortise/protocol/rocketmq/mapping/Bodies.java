// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Records;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.InflaterInputStream;

/** Decodes the bodies of remoting sends, which may be compressed or contain a batch of messages. */
public final class Bodies {
    private static final int COMPRESSED = 1;
    private static final int LZ4 = 1;
    private static final int ZSTD = 2;
    private static final int ZLIB = 3;

    /** Larger bodies are stored without their compressed form, which could double the record. */
    private static final int MAX_KEPT_BYTES = 8 << 20;

    /**
     * The size of a batch entry's header: total size, magic number, checksum, flag and body length.
     */
    private static final int BATCH_ENTRY_BYTES = 5 * Integer.BYTES;

    private Bodies() {}

    /**
     * Returns the uncompressed body, because consumers of other protocols do not support RocketMQ's
     * compression.
     *
     * @throws RefusedException CORRUPT if the body cannot be decompressed within {@code maxBytes}
     */
    public static byte[] plain(byte[] body, int systemFlag, int maxBytes, Records records) {
        if ((systemFlag & COMPRESSED) == 0) {
            return body;
        }
        byte[] plain =
                switch (systemFlag >> 8 & 7) {
                    case 0, ZLIB -> inflate(body, maxBytes);
                    case LZ4 -> records.decompress(Records.Compression.LZ4_FRAME, body, maxBytes);
                    case ZSTD -> records.decompress(Records.Compression.ZSTD, body, maxBytes);
                    default -> null;
                };
        if (plain == null) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    "the body cannot be decompressed, or exceeds "
                            + maxBytes
                            + " bytes after decompression (maxMessageSize)");
        }
        return plain;
    }

    /**
     * Returns the value of {@link RocketMessage#compressed} for the body of a send. A body that
     * compression has made much larger is not kept, because limits count uncompressed bytes.
     */
    public static byte @Nullable [] compressed(byte[] body, int systemFlag, int plainBytes) {
        if ((systemFlag & COMPRESSED) == 0
                || plainBytes > MAX_KEPT_BYTES
                || body.length > plainBytes + plainBytes / 100 + 64) {
            return null;
        }
        return ByteBuffer.allocate(1 + body.length)
                .put((byte) (systemFlag >> 8 & 7))
                .put(body)
                .array();
    }

    /** Returns the bits of the system flag that announce a compression type. */
    static int systemFlag(byte type) {
        return COMPRESSED | type << 8;
    }

    private static byte @Nullable [] inflate(byte[] body, int maxBytes) {
        try (var in = new InflaterInputStream(new ByteArrayInputStream(body))) {
            byte[] plain = in.readNBytes(maxBytes);
            return in.read() < 0 ? plain : null;
        } catch (IOException malformed) {
            return null;
        }
    }

    /**
     * Splits the body of a batch into its messages.
     *
     * @throws RefusedException CORRUPT if the batch is malformed
     */
    public static List<RocketMessage> batch(RocketMessage whole) {
        List<RocketMessage> messages = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(whole.body());
        while (in.hasRemaining()) {
            ByteBuffer head = ByteBuffer.wrap(take(in, BATCH_ENTRY_BYTES));
            byte[] body = take(in, head.getInt(16));
            byte[] properties = take(in, ByteBuffer.wrap(take(in, Short.BYTES)).getShort());
            messages.add(
                    new RocketMessage(
                            Properties.parse(new String(properties, UTF_8)),
                            body,
                            head.getInt(12),
                            whole.bornMillis(),
                            whole.bornHost(),
                            whole.reconsumeTimes()));
        }
        return messages;
    }

    private static byte[] take(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    "a field of the batch needs "
                            + length
                            + " bytes, but the remaining length is "
                            + in.remaining());
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
