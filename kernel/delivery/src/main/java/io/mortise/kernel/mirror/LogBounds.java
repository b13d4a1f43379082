// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;

/**
 * The offsets of a log at one time.
 *
 * @param end the high watermark
 * @param firstPending the lowest stamp that is not below {@code end}
 * @param stampedEnd the end of the last stamped batch
 */
record LogBounds(
        int epoch,
        long start,
        long localStart,
        long stable,
        long end,
        long firstPending,
        long stampedEnd) {
    static LogBounds of(Partition log, PartitionOrder stamps) {
        // Each value is read before those that must not be behind it.
        long firstPending = stamps.firstPending(Partition.Visibility.COMMITTED);
        return new LogBounds(
                log.leaderEpoch(),
                log.logStartOffset(),
                log.localStartOffset(),
                log.lastStableOffset(),
                log.highWatermark(),
                firstPending,
                stamps.stampedEnd());
    }

    static LogBounds read(ByteBuf in) {
        return new LogBounds(
                in.readInt(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong());
    }

    void write(ByteBuf out) {
        out.writeInt(epoch)
                .writeLong(start)
                .writeLong(localStart)
                .writeLong(stable)
                .writeLong(end)
                .writeLong(firstPending)
                .writeLong(stampedEnd);
    }

    LogBounds upTo(long offset) {
        long earlier = Math.max(start, Math.min(end, offset));
        return new LogBounds(
                epoch,
                start,
                localStart,
                Math.min(stable, earlier),
                earlier,
                firstPending,
                stampedEnd);
    }
}
