// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/** A partition to which a link appends batches at the offsets that they have in its source. */
public interface LinkedPartition extends Partition {
    /**
     * Returns the log end offset, or -1 unless this node leads the partition and refuses all
     * writers other than the given link.
     */
    long linkedEnd(String owner);

    /**
     * Appends one batch without a producer, as {@link Partition#append} would at the level {@code
     * DURABLE}. It keeps its timestamps, and may have gaps or no records at all. The append is
     * refused with {@code NOT_READY} unless the link owns the partition and the log ends at {@code
     * baseOffset}, so a task that has been replaced cannot repeat or misplace a record.
     *
     * @param batch borrowed
     * @param callback called on any thread
     * @return the refusal, or null if the batch has its offsets
     */
    @Nullable Refusal appendCopy(
            ByteBuf batch, String owner, long baseOffset, AppendCallback callback);

    /**
     * Sets the start offset that the partition has in the source. While a link owns the partition,
     * retention deletes only records below that offset, because the two sides delete in different
     * units and at different times.
     */
    void setSourceStart(long offset);

    /** Returns the offset of the last {@link #setSourceStart} on this node, or 0. */
    long sourceStart();

    /** Returns the start offset that retention would leave if no link owned the log. May block. */
    long startAfterRetention(long nowMillis);
}
