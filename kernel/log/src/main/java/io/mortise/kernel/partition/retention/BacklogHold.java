// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.retention;

import io.mortise.kernel.partition.core.BacklogReaders;
import io.mortise.kernel.partition.core.BacklogReaders.Need;
import io.mortise.kernel.partition.core.BacklogReaders.Request;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.Readers;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.storage.LogExtent;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps the default retention and compaction of one log away from the records that {@link
 * BacklogReaders} have pending. Thread-safe.
 *
 * <p>Records are removed only below the cleared offset. A wish to remove more becomes a request to
 * the next survey, which advances that offset to the first pending record. The result stays valid,
 * because readers move forwards and new ones begin at the end of the log.
 *
 * <p>The bytes between the cleared and the requested offset are kept only for these readers. If
 * they exceed the limit, the oldest are cleared although they are pending.
 */
public final class BacklogHold {
    /** With less free space nothing is held, so that a hold ends before writes are refused. */
    private static final long MIN_FREE_BYTES = 64 << 20;

    /** A log holds at most this fraction of the free space above that minimum. */
    private static final int FREE_SPACE_DIVISOR = 4;

    private final Partition partition;
    private final LogStateMachine log;
    private final Readers readers;
    private final Supplier<List<LogExtent>> extents;

    // Guarded by this.
    private long cleared;
    private long requested;
    private boolean pending;

    BacklogHold(
            Partition partition,
            LogStateMachine log,
            Readers readers,
            Supplier<List<LogExtent>> extents) {
        this.partition = partition;
        this.log = log;
        this.readers = readers;
        this.extents = extents;
    }

    /**
     * Returns the offset, at most {@code wanted}, below which records may be removed, and requests
     * the rest.
     */
    synchronized long allowed(long wanted) {
        if (readers.backlogs() == null || partition.topic().internal()) {
            return wanted;
        }
        requested = Math.max(requested, wanted);
        return Math.min(wanted, Math.max(cleared, log.logStartOffset()));
    }

    /**
     * Returns and forgets the range that was requested since the last call, or null if there is
     * none.
     */
    public @Nullable Request takeRequest() {
        long start = log.logStartOffset();
        synchronized (this) {
            long end = requested;
            requested = 0;
            pending &= cleared >= start;
            cleared = Math.max(cleared, start);
            return end > cleared ? new Request(partition, cleared, end) : null;
        }
    }

    /**
     * Applies the result of a survey, and then the limit.
     *
     * @param need null if no survey was made, so that the last result still applies
     * @return true if the cleared offset has advanced
     */
    public boolean settle(Request request, @Nullable Need need, BacklogReaders backlogs) {
        long limitBytes = limitBytes(backlogs);
        long floor = floor(request.end(), limitBytes);
        // Newer records count too, because the hold will have to keep them as well.
        long halfFloor = floor(Long.MAX_VALUE, limitBytes / 2);
        long from;
        boolean overtakes;
        boolean nearLimit;
        synchronized (this) {
            if (need != null) {
                cleared = Math.max(cleared, need.offset());
                pending = need.pending();
            }
            from = cleared;
            overtakes = pending && floor > from;
            pending &= !overtakes;
            nearLimit = pending && halfFloor > from;
            cleared = Math.max(from, floor);
        }
        if (overtakes) {
            backlogs.overtaken(partition, from, floor);
        } else if (nearLimit) {
            backlogs.nearLimit(partition);
        }
        return Math.max(from, floor) > request.from();
    }

    private long limitBytes(BacklogReaders backlogs) {
        long share = backlogs.limitBytes(partition.topic()) / partition.topic().partitionCount();
        return Math.clamp((log.freeDiskBytes() - MIN_FREE_BYTES) / FREE_SPACE_DIVISOR, 0, share);
    }

    /**
     * Returns the lowest offset from which the records below {@code end} fit the limit, taking
     * those of an extent to be equally large.
     */
    private long floor(long end, long limitBytes) {
        double leftBytes = limitBytes;
        for (LogExtent extent : extents.get().reversed()) {
            long to = Math.min(end, extent.endOffset());
            if (to > extent.baseOffset() && extent.sizeBytes() > 0) {
                double recordBytes =
                        (double) extent.sizeBytes() / (extent.endOffset() - extent.baseOffset());
                double bytes = recordBytes * (to - extent.baseOffset());
                if (bytes > leftBytes) {
                    return to - (long) (leftBytes / recordBytes);
                }
                leftBytes -= bytes;
            }
        }
        return 0;
    }
}
