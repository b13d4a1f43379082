// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes what a copying node and its source send each other. The source keeps no
 * session, so any request may be repeated. docs/internals/cluster-formats.md has the layout.
 */
final class CopyProtocol {
    static final byte CHECKPOINT = 1;
    static final byte METADATA = 2;
    static final byte STATE = 3;
    static final byte BATCHES = 4;

    /** The reasons of a refusal. The code of each is its position plus one, and 0 is success. */
    private static final List<Reason> REFUSALS =
            List.of(Reason.BUSY, Reason.OFFSET_OUT_OF_RANGE, Reason.UNKNOWN_TOPIC, Reason.CORRUPT);

    /**
     * A successful response.
     *
     * @param version changes whenever the source compacts or thins the log, or is reopened
     * @param offset the version of the metadata, the start offset of the log whose state was
     *     requested, or the offset after the batches
     */
    record Response(long version, long offset, ByteBuffer bytes) {
        byte[] encode() {
            return ByteBuffer.allocate(1 + 2 * Long.BYTES + bytes.remaining())
                    .put((byte) 0)
                    .putLong(version)
                    .putLong(offset)
                    .put(bytes.duplicate())
                    .array();
        }

        /**
         * Decodes a response.
         *
         * @throws RefusedException if it is a refusal
         */
        static Response decode(byte[] encoded) {
            if (encoded[0] != 0) {
                throw new RefusedException(
                        REFUSALS.get(encoded[0] - 1),
                        new String(encoded, 1, encoded.length - 1, UTF_8));
            }
            ByteBuffer source = ByteBuffer.wrap(encoded).position(1);
            return new Response(source.getLong(), source.getLong(), source.slice());
        }
    }

    private CopyProtocol() {}

    static byte[] request(byte kind) {
        return new byte[] {kind};
    }

    static byte[] stateRequest(Key key) {
        return Operations.putKey(ByteBuffer.allocate(1 + Operations.KEY_BYTES).put(STATE), key)
                .array();
    }

    static byte[] batchesRequest(Key key, long offset, long end) {
        ByteBuffer request = ByteBuffer.allocate(1 + Operations.KEY_BYTES + 2 * Long.BYTES);
        return Operations.putKey(request.put(BATCHES), key).putLong(offset).putLong(end).array();
    }

    /** Encodes a refusal. A reason without a code is sent as {@code BUSY}. */
    static byte[] refusal(Refusal refusal) {
        byte[] message = refusal.message().getBytes(UTF_8);
        int code = 1 + Math.max(0, REFUSALS.indexOf(refusal.reason()));
        return ByteBuffer.allocate(1 + message.length).put((byte) code).put(message).array();
    }

    static ByteBuffer join(List<byte[]> chunks) {
        int bytes = chunks.stream().mapToInt(it -> Integer.BYTES + it.length).sum();
        ByteBuffer target = ByteBuffer.allocate(bytes);
        chunks.forEach(it -> target.putInt(it.length).put(it));
        return target.flip();
    }

    static List<byte[]> split(ByteBuffer joined) {
        List<byte[]> chunks = new ArrayList<>();
        while (joined.hasRemaining()) {
            byte[] chunk = new byte[joined.getInt()];
            joined.get(chunk);
            chunks.add(chunk);
        }
        return chunks;
    }
}
