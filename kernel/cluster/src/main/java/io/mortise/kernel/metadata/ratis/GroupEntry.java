// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata.ratis;

import java.nio.ByteBuffer;

/**
 * An entry in the Raft log, encoded as {@code kind 1 | first 8 | second 8 | payload}.
 *
 * @param first the index of a founding chunk, or the first half of a barrier's id
 * @param second the total number of founding chunks, or the second half of a barrier's id
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record GroupEntry(Kind kind, long first, long second, byte[] payload) {
    private static final int HEADER_BYTES = 17;

    enum Kind {
        /** A metadata entry. */
        PROPOSAL,
        /** A chunk of a new group's initial state. */
        FOUNDING,
        /** A no-op. When its sender applies it, the sender has applied all earlier entries. */
        BARRIER
    }

    byte[] bytes() {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .put((byte) kind.ordinal())
                .putLong(first)
                .putLong(second)
                .put(payload)
                .array();
    }

    /**
     * Decodes an entry.
     *
     * @throws IllegalArgumentException if its kind is unknown because a newer version wrote it
     */
    static GroupEntry parse(ByteBuffer bytes) {
        int kind = bytes.get();
        if (kind < 0 || kind >= Kind.values().length) {
            throw new IllegalArgumentException(
                    "the metadata group holds an entry of kind "
                            + kind
                            + ", this version of Mortise understands 0 to "
                            + (Kind.values().length - 1));
        }
        long first = bytes.getLong();
        long second = bytes.getLong();
        byte[] payload = new byte[bytes.remaining()];
        bytes.get(payload);
        return new GroupEntry(Kind.values()[kind], first, second, payload);
    }
}
