// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.OffsetOutOfRangeException;
import io.mortise.storage.segment.Overlay.Piece;
import io.mortise.storage.segment.file.BatchWalk;
import io.mortise.storage.segment.file.EpochRuns;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.Frame;
import io.mortise.storage.segment.file.SharedFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Reads batches from logs. Staged data and data in shared files is copied; data in an extent file
 * is returned as a file region. The bytes are located under the log's lock, and read outside it.
 * Thread-safe.
 */
final class LogReader {
    private final FileLayer files;
    private final DamageLog damage;
    private final ArrayBlockingQueue<BatchWalk> walks = new ArrayBlockingQueue<>(16);

    LogReader(FileLayer files, DamageLog damage) {
        this.files = files;
        this.damage = damage;
    }

    LogSlice read(SegmentLog log, long offset, long limit, int maxBytes) throws IOException {
        log.requireHealthy();
        if (offset > log.endOffset()) {
            throw outOfRange(log, offset);
        }
        try {
            return read(log, offset, limit, maxBytes, true);
        } catch (DamagedRangeException damaged) {
            throw damaged.refusal();
        }
    }

    private static OffsetOutOfRangeException outOfRange(SegmentLog log, long offset) {
        return new OffsetOutOfRangeException(
                "log "
                        + log.name()
                        + ": offset "
                        + offset
                        + " is outside the log's range of "
                        + log.startOffset()
                        + " to "
                        + log.endOffset());
    }

    /**
     * Like {@link #read}, but also reads from a failed log, below the start offset, and beyond a
     * truncation in progress. Blocks that were verified earlier are checked again.
     */
    LogSlice readAny(SegmentLog log, long offset, long limit, int maxBytes) throws IOException {
        try {
            return readRaw(log, offset, limit, maxBytes);
        } catch (DamagedRangeException damaged) {
            throw damaged.refusal();
        }
    }

    /**
     * Like {@link #readAny}, for callers that handle damaged ranges themselves.
     *
     * @throws DamagedRangeException if a batch fails its check
     */
    LogSlice readRaw(SegmentLog log, long offset, long limit, int maxBytes) throws IOException {
        return read(log, offset, limit, maxBytes, false);
    }

    private LogSlice read(
            SegmentLog log, long offset, long limit, int maxBytes, boolean withinBounds)
            throws IOException {
        long next = offset;
        while (true) {
            LogSlice slice = readExtent(log, next, limit, maxBytes, withinBounds);
            boolean gap = slice.parts().isEmpty() && slice.nextOffset() > next;
            if (!gap) {
                return slice.parts().isEmpty() ? SegmentSlice.empty(offset, next) : slice;
            }
            next = slice.nextOffset();
        }
    }

    /**
     * Reads from the extent that holds {@code offset}. If it has no more batches, returns an empty
     * slice that reaches to its end.
     */
    private LogSlice readExtent(
            SegmentLog log, long offset, long limit, int maxBytes, boolean withinBounds)
            throws IOException {
        List<Piece> pieces;
        EpochRuns epochs;
        OwnRange own;
        log.lock.lock();
        try {
            log.requireNotDeleted();
            // Check the bounds under the lock: extents outside them may be deleted, and their files
            // must not be reopened.
            if (withinBounds && offset < log.startOffset) {
                throw outOfRange(log, offset);
            }
            long end = withinBounds ? Math.min(log.endOffset, log.voidFrom) : log.endOffset;
            if (offset >= Math.min(limit, end)) {
                return SegmentSlice.empty(offset, offset);
            }
            Extent extent = log.extentOf(offset);
            if (extent.size == 0) {
                return SegmentSlice.empty(offset, Math.min(limit, extent.endOffset));
            }
            IndexBuilder.refine(files, extent, offset);
            LogSlice staged = staged(log, extent, offset, limit, maxBytes);
            if (staged != null) {
                return staged;
            }
            epochs = extent.epochs;
            int first = extent.overlay.firstEndingAfter(offset);
            boolean overlaid =
                    first < extent.overlay.count() && extent.overlay.get(first).base() <= offset;
            pieces = overlaid ? pieces(extent, first, limit, maxBytes) : List.of();
            own = overlaid ? null : OwnRange.of(log, extent, first, offset, limit, maxBytes, files);
            if (own != null && !withinBounds) {
                // A copy gets new checksums, which would hide damage.
                own.trustNothing();
            }
        } finally {
            log.lock.unlock();
        }
        try {
            return own != null
                    ? own(log, own, offset, limit, maxBytes)
                    : overlaid(log, pieces, epochs, offset, limit, maxBytes);
        } catch (DamagedRangeException damaged) {
            damage.refused(log.id, damaged);
            throw damaged;
        }
    }

    private static @Nullable LogSlice staged(
            SegmentLog log, Extent extent, long offset, long limit, int maxBytes) {
        for (Chunk chunk : log.staged) {
            if (chunk.extent == extent && chunk.base <= offset && offset < chunk.end) {
                ByteBuffer bytes = ByteBuffer.allocate(chunk.length);
                bytes.put(0, chunk.buffer, Frame.SIZE, chunk.length);
                return within(bytes, offset, limit, maxBytes);
            }
        }
        return null;
    }

    /**
     * Returns the valid batches in {@code bytes} that are within the read's limits, starting with
     * the one that holds {@code offset}.
     */
    private static LogSlice within(ByteBuffer bytes, long offset, long limit, int maxBytes) {
        int from = 0;
        while (BatchHeader.lastOffset(bytes, from) < offset) {
            from += BatchHeader.sizeInBytes(bytes, from);
        }
        int to = from;
        long next = BatchHeader.baseOffset(bytes, from);
        long base = next;
        while (to < bytes.limit() && next < limit) {
            int size = BatchHeader.sizeInBytes(bytes, to);
            if (to > from && to + size - from > maxBytes) {
                break;
            }
            next = BatchHeader.lastOffset(bytes, to) + 1;
            to += size;
        }
        return to == from
                ? SegmentSlice.empty(offset, offset)
                : SegmentSlice.memory(base, next, bytes.slice(from, to - from));
    }

    /** Returns adjacent pieces from index {@code first} on, and retains their files. */
    private static List<Piece> pieces(Extent extent, int first, long limit, int maxBytes) {
        var pieces = new ArrayList<Piece>();
        int bytes = 0;
        for (int i = first; i < extent.overlay.count(); i++) {
            Piece piece = extent.overlay.get(i);
            Piece before = pieces.isEmpty() ? null : pieces.getLast();
            boolean follows =
                    before == null || before.position() + before.length() == piece.position();
            if (!follows || (before != null && (bytes >= maxBytes || piece.base() >= limit))) {
                break;
            }
            piece.file().shared().retain();
            pieces.add(piece);
            bytes += piece.length();
        }
        return pieces;
    }

    private static LogSlice overlaid(
            SegmentLog log,
            List<Piece> pieces,
            EpochRuns epochs,
            long offset,
            long limit,
            int maxBytes)
            throws IOException {
        try {
            var scan = new PieceScan(log, epochs, offset, limit, maxBytes);
            return scan.run(pieces);
        } finally {
            pieces.forEach(piece -> piece.file().shared().release());
        }
    }

    private LogSlice own(SegmentLog log, OwnRange range, long offset, long limit, int maxBytes)
            throws IOException {
        SharedFile file = range.file();
        BatchWalk walk = walks.poll();
        if (walk == null) {
            walk = BatchWalk.kept(file.file());
        }
        boolean lent = false;
        try {
            var scan = new OwnScan(log, range, walk, offset, limit, maxBytes);
            scan.run();
            lent = scan.length() > 0;
            if (lent) {
                long at = (long) ExtentFile.DATA + scan.from();
                return SegmentSlice.region(scan.base(), scan.next(), file, at, scan.length());
            }
            return SegmentSlice.empty(offset, scan.afterGap());
        } finally {
            if (!lent) {
                file.release();
            }
            var ignored = walks.offer(walk);
        }
    }
}
