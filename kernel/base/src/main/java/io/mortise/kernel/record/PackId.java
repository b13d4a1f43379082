// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.record;

import io.netty.buffer.ByteBuf;

/**
 * Identifies a pack, which holds the records of many batches.
 *
 * @param place 0 for the object store, or the number of a journal group
 * @param epoch the epoch of the cluster's newest claim when the pack was put
 * @param token random in the store; in a group, the pack's first offset in the ledger of its epoch
 */
public record PackId(int place, long epoch, long token) {
    public static final int OBJECT_STORE = 0;

    public static PackId read(ByteBuf in) {
        return new PackId(in.readInt(), in.readLong(), in.readLong());
    }

    public boolean isInStore() {
        return place == OBJECT_STORE;
    }

    public ByteBuf write(ByteBuf out) {
        return out.writeInt(place).writeLong(epoch).writeLong(token);
    }
}
