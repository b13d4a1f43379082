// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.store;

import io.mortise.kernel.queue.offset.OffsetTable;
import io.mortise.kernel.queue.offset.Offsets;
import io.netty.buffer.ByteBuf;

import java.util.Map;

/** A lease as it is stored in the state log. */
public record StoredLease(long token, long untilMillis) {
    /** Applies the lease changes of an event to the stored leases of a partition. */
    static void read(ByteBuf in, Map<Long, StoredLease> leases) {
        Offsets.read(in).each(leases::remove);
        var tokens = new OffsetTable();
        OffsetTable.read(in, tokens::put);
        OffsetTable.read(
                in,
                (offset, millis) ->
                        leases.put(offset, new StoredLease(tokens.get(offset), millis)));
    }
}
