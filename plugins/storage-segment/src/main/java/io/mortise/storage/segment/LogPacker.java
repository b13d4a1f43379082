// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.storage.segment.Overlay.Piece;
import io.mortise.storage.segment.file.FrameFile;
import io.mortise.storage.segment.file.PackFile;
import io.mortise.storage.segment.file.PackWriter;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Moves the data of small logs from files that are to be released into packs. Runs in the
 * background, with one force for all logs in a pack. The old file remains authoritative for a range
 * until the pack is durable. Ranges that were truncated, replaced or deleted in the meantime become
 * dead data in the pack.
 */
final class LogPacker {
    /** The maximum size to which pieces are joined. A read always loads a whole piece. */
    private static final int MAX_PIECE_BYTES = 64 << 10;

    private final Packs packs;
    private final SegmentSettings settings;
    private final EngineMetrics metrics;
    private final PieceReader reader;
    private ByteBuffer buffer = ByteBuffer.allocate(MAX_PIECE_BYTES);

    LogPacker(Packs packs, SegmentSettings settings, EngineMetrics metrics, DamageLog damage) {
        this.packs = packs;
        this.settings = settings;
        this.metrics = metrics;
        this.reader = new PieceReader(damage);
    }

    /** Adjacent pieces of one log, whose files are retained. */
    private record Group(SegmentLog log, Overlay overlay, int epoch, List<Piece> pieces) {
        void release() {
            pieces.forEach(piece -> piece.file().shared().release());
        }
    }

    /** The location of a group in the new pack. */
    private record Moved(Group group, long position, int length) {}

    /**
     * Returns true if the extent's data stays in shared files, because the log is small and the
     * extent has no file. Called under the log's lock.
     */
    boolean takes(SegmentLog log, Extent extent) {
        return !extent.hasFile && log.overlaidBytes < settings.ownFileBytes();
    }

    /**
     * Moves all pieces that small logs have in the files matching {@code from} to new packs.
     *
     * @return the number of joined pieces that are now read from the new packs
     */
    int pack(Iterable<SegmentLog> logs, Predicate<FrameFile> from) throws IOException {
        var groups = new ArrayList<Group>();
        try {
            for (SegmentLog log : logs) {
                collect(log, from, groups);
            }
            int moved = 0;
            for (int next = 0; next < groups.size(); ) {
                var made = new ArrayList<Moved>();
                PackFile pack = write(groups.subList(next, groups.size()), made);
                for (Moved each : made) {
                    moved += swap(pack, each) ? 1 : 0;
                }
                next += made.size();
            }
            return moved;
        } finally {
            groups.forEach(Group::release);
        }
    }

    private void collect(SegmentLog log, Predicate<FrameFile> from, List<Group> groups) {
        log.lock.lock();
        try {
            if (log.unrecovered != null) {
                collect(log, log.unrecovered.overlay, from, groups);
            }
            if (log.failure != null || log.broken != null) {
                return;
            }
            for (Extent extent : log.extents) {
                if (takes(log, extent)) {
                    collect(log, extent.overlay, from, groups);
                }
            }
        } finally {
            log.lock.unlock();
        }
    }

    private static void collect(
            SegmentLog log, Overlay overlay, Predicate<FrameFile> from, List<Group> groups) {
        List<Piece> pieces = new ArrayList<>();
        int bytes = 0;
        for (int i = 0; i < overlay.count(); i++) {
            Piece piece = overlay.get(i);
            boolean wanted = from.test(piece.file());
            boolean joins =
                    wanted
                            && bytes + piece.length() <= MAX_PIECE_BYTES
                            && (pieces.isEmpty() || pieces.getLast().end() == piece.base());
            if (!pieces.isEmpty() && !joins) {
                groups.add(new Group(log, overlay, log.leaderEpoch, pieces));
                pieces = new ArrayList<>();
                bytes = 0;
            }
            if (wanted) {
                piece.file().shared().retain();
                pieces.add(piece);
                bytes += piece.length();
            }
        }
        if (!pieces.isEmpty()) {
            groups.add(new Group(log, overlay, log.leaderEpoch, pieces));
        }
    }

    /** Writes one pack with as many of the first groups as fit. */
    private PackFile write(List<Group> groups, List<Moved> made) throws IOException {
        PackWriter writer = packs.begin();
        boolean sealed = false;
        try {
            for (Group group : groups) {
                if (writer.size() >= packs.packBytes()) {
                    break;
                }
                add(writer, group, made);
            }
            PackFile pack = writer.seal();
            sealed = true;
            packs.add(pack);
            metrics.copiedBytes().add(pack.bytes());
            metrics.forces().add(1);
            return pack;
        } finally {
            if (!sealed) {
                writer.abandon();
            }
        }
    }

    private void add(PackWriter writer, Group group, List<Moved> made) throws IOException {
        int bytes = 0;
        for (Piece piece : group.pieces) {
            bytes += piece.length();
        }
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocate(bytes);
        }
        buffer.clear();
        for (Piece piece : group.pieces) {
            reader.read(group.log, piece, buffer);
        }
        long base = group.pieces.getFirst().base();
        long end = group.pieces.getLast().end();
        long at = writer.add(group.log.number, group.epoch, base, end, buffer.flip());
        made.add(new Moved(group, at, bytes));
    }

    /**
     * Switches the log to the copy in the pack. Returns false if the log no longer has the original
     * pieces.
     */
    private static boolean swap(PackFile pack, Moved moved) {
        SegmentLog log = moved.group.log;
        log.copyLock.lock();
        log.lock.lock();
        try {
            Overlay overlay = moved.group.overlay;
            int index = indexOf(overlay, moved.group.pieces);
            if (index < 0) {
                return false;
            }
            Piece first = moved.group.pieces.getFirst();
            Piece last = moved.group.pieces.getLast();
            var piece =
                    new Piece(
                            first.position(),
                            moved.length,
                            first.base(),
                            last.end(),
                            pack,
                            moved.position);
            overlay.replace(index, moved.group.pieces.size(), piece);
            return true;
        } finally {
            log.lock.unlock();
            log.copyLock.unlock();
        }
    }

    /**
     * Returns the index at which the overlay holds these pieces consecutively, or -1 if one was
     * truncated or removed.
     */
    private static int indexOf(Overlay overlay, List<Piece> pieces) {
        int first = overlay.firstEndingAfter(pieces.getFirst().base());
        if (first + pieces.size() > overlay.count()) {
            return -1;
        }
        for (int i = 0; i < pieces.size(); i++) {
            if (!overlay.get(first + i).equals(pieces.get(i))) {
                return -1;
            }
        }
        return first;
    }
}
