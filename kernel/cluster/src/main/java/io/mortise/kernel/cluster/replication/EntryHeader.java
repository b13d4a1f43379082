// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import java.nio.ByteBuffer;

/**
 * The start of every entry. A body of {@link Operations} follows, or a part of one if the body
 * spans entries.
 *
 * @param term the term in which the proposer believed itself to be the leader
 * @param sequence the number of the entry within that term, from 0
 * @param orderStamp the append order's clock when the entry was proposed
 * @param bodyBytes the size of the whole body
 * @param bodyPosition the position of this entry's part within the body
 */
record EntryHeader(long term, long sequence, long orderStamp, int bodyBytes, int bodyPosition) {
    static final int BYTES = 1 + 3 * Long.BYTES + 2 * Integer.BYTES;

    private static final byte VERSION = 1;

    void write(ByteBuffer entry) {
        entry.put(VERSION).putLong(term).putLong(sequence).putLong(orderStamp);
        entry.putInt(bodyBytes).putInt(bodyPosition);
    }

    /** Reads the header and leaves the buffer's position at the body. */
    static EntryHeader read(ByteBuffer entry) {
        byte version = entry.get();
        if (version != VERSION) {
            throw new IllegalArgumentException(
                    "the entry has format version "
                            + version
                            + ", but this node reads version "
                            + VERSION
                            + ". Upgrade this node");
        }
        return new EntryHeader(
                entry.getLong(), entry.getLong(), entry.getLong(), entry.getInt(), entry.getInt());
    }
}
