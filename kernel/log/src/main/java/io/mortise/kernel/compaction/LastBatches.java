// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.compaction;

import io.mortise.kernel.record.BatchFormat;
import io.netty.buffer.ByteBuf;

import java.util.HashMap;
import java.util.Map;

/**
 * Identifies the last batch of each known producer. Compaction keeps these batches so that the
 * producer's sequence number and epoch can be recovered from the log.
 */
public final class LastBatches {
    /** A value for a producer's last offset that makes compaction keep all of its batches. */
    public static final long ANY = Long.MAX_VALUE;

    private final Map<Long, Last> producers = new HashMap<>();

    private record Last(long offset, short epoch) {}

    /**
     * Adds a producer.
     *
     * @param lastOffset the last offset of the producer's last data batch, -1 if only its markers
     *     are known, or {@link #ANY} if its last batch cannot be identified
     */
    public void add(long producerId, short epoch, long lastOffset) {
        producers.put(producerId, new Last(lastOffset, epoch));
    }

    boolean holds(ByteBuf batch, int index) {
        long producer = BatchFormat.producerId(batch, index);
        Last last = producer < 0 ? null : producers.get(producer);
        if (last == null) {
            return false;
        }
        if (last.offset() == ANY) {
            return true;
        }
        if (last.offset() >= 0) {
            return BatchFormat.nextOffset(batch, index) - 1 == last.offset();
        }
        return BatchFormat.control(batch, index)
                && BatchFormat.producerEpoch(batch, index) == last.epoch();
    }
}
