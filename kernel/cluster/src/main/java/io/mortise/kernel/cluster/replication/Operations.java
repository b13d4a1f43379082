// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;
import io.mortise.spi.TopicId;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Encodes and decodes the body of an entry, which is a sequence of operations. Each consists of a
 * kind, a length and a payload; docs/internals/cluster-formats.md has the layout.
 */
final class Operations {
    static final int KEY_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private static final byte BATCHES = 1;
    private static final byte METADATA = 2;
    private static final byte START = 3;
    private static final byte THINNING = 4;
    private static final byte COMPACTION = 5;
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    /** Applies operations. Each method returns false if it must be called again later. */
    interface Handler {
        boolean batches(Key key, ByteBuffer batches);

        boolean metadata(byte[] entry);

        boolean start(Key key, long offset);

        boolean thinning(Key key, Range range, long[] needed);

        boolean compaction(Key key, long end);
    }

    private Operations() {}

    /** Returns the bytes that precede {@code batchBytes} of record batches. */
    static ByteBuffer batchesPrefix(Key key, int batchBytes) {
        ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES + KEY_BYTES);
        return putKey(prefix.put(BATCHES).putInt(KEY_BYTES + batchBytes), key).flip();
    }

    static ByteBuffer metadata(byte[] entry) {
        return begin(METADATA, entry.length).put(entry).flip();
    }

    static ByteBuffer start(Key key, long offset) {
        return putKey(begin(START, KEY_BYTES + Long.BYTES), key).putLong(offset).flip();
    }

    static ByteBuffer thinning(Key key, Range range, long[] needed) {
        ByteBuffer operation = begin(THINNING, KEY_BYTES + (2 + needed.length) * Long.BYTES);
        putKey(operation, key).putLong(range.start()).putLong(range.end());
        for (long offset : needed) {
            operation.putLong(offset);
        }
        return operation.flip();
    }

    static ByteBuffer compaction(Key key, long end) {
        return putKey(begin(COMPACTION, KEY_BYTES + Long.BYTES), key).putLong(end).flip();
    }

    private static ByteBuffer begin(byte kind, int payloadBytes) {
        return ByteBuffer.allocate(PREFIX_BYTES + payloadBytes).put(kind).putInt(payloadBytes);
    }

    /**
     * Passes the operation at the buffer's position to a handler, and moves past it if the handler
     * has applied it.
     */
    static boolean applyNext(ByteBuffer body, Handler handler) {
        int at = body.position();
        byte kind = body.get(at);
        ByteBuffer payload = body.slice(at + PREFIX_BYTES, body.getInt(at + 1));
        boolean applied =
                switch (kind) {
                    case BATCHES -> handler.batches(getKey(payload), payload);
                    case METADATA -> handler.metadata(remainingBytes(payload));
                    case START -> handler.start(getKey(payload), payload.getLong());
                    case THINNING ->
                            handler.thinning(
                                    getKey(payload),
                                    new Range(payload.getLong(), payload.getLong()),
                                    remainingLongs(payload));
                    case COMPACTION -> handler.compaction(getKey(payload), payload.getLong());
                    default ->
                            throw new IllegalArgumentException(
                                    "the entry has an operation of the unknown kind "
                                            + kind
                                            + ". Upgrade this node");
                };
        if (applied) {
            body.position(at + PREFIX_BYTES + payload.capacity());
        }
        return applied;
    }

    static ByteBuffer putKey(ByteBuffer target, Key key) {
        UUID topic = key.topic().uuid();
        target.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits());
        return target.putInt(key.partition());
    }

    static Key getKey(ByteBuffer source) {
        return new Key(new TopicId(new UUID(source.getLong(), source.getLong())), source.getInt());
    }

    private static byte[] remainingBytes(ByteBuffer source) {
        byte[] bytes = new byte[source.remaining()];
        source.get(bytes);
        return bytes;
    }

    private static long[] remainingLongs(ByteBuffer source) {
        long[] values = new long[source.remaining() / Long.BYTES];
        source.asLongBuffer().get(values);
        return values;
    }
}
