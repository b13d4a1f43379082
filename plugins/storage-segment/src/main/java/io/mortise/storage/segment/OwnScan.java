// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.storage.segment.file.BatchSearch;
import io.mortise.storage.segment.file.BatchWalk;
import io.mortise.storage.segment.file.ExtentFile;
import io.mortise.storage.segment.file.ExtentFile.Seal;

import java.io.IOException;

/**
 * Finds the start and end of a slice in an extent file, and verifies the bytes in it. Blocks that
 * were verified earlier are skipped. Other blocks are verified batch by batch, or by the block's
 * CRC if the extent is sealed.
 */
final class OwnScan {
    private final SegmentLog log;
    private final OwnRange range;
    private final BatchWalk walk;
    private final long offset;
    private final long limit;
    private final int maxBytes;
    private int from = -1;
    private int to;
    private long base;
    private long next;
    private boolean done;

    OwnScan(SegmentLog log, OwnRange range, BatchWalk walk, long offset, long limit, int maxBytes) {
        this.log = log;
        this.range = range;
        this.walk = walk;
        this.offset = offset;
        this.limit = limit;
        this.maxBytes = maxBytes;
    }

    int from() {
        return from;
    }

    int length() {
        return from < 0 ? 0 : to - from;
    }

    long base() {
        return base;
    }

    long next() {
        return next;
    }

    void run() throws IOException {
        walk.restart(
                range.file().file(), ExtentFile.DATA, range.positions()[0], range.offsets()[0]);
        walk.bound(range.end());
        for (int block = 0; block < range.positions().length && !done; block++) {
            block(block);
        }
        boolean atEnd = walk.position() == range.end();
        if (length() == 0 && !done && !(range.crcs() != null && atEnd)) {
            throw corrupt(walk.offset(), walk.position(), nextKnown(walk.position()));
        }
    }

    /**
     * Returns the offset at which to continue if no batch was found. Only sealed extents have
     * offset gaps.
     */
    long afterGap() {
        Seal seal = range.extent().seal;
        boolean left = done || seal == null || range.end() < seal.size();
        return left ? limit : Math.min(limit, seal.endOffset());
    }

    private void block(int block) throws IOException {
        walk.jump(range.positions()[block], range.offsets()[block]);
        int end = range.endOf(block);
        boolean checked = range.verified()[block] || passesAsWhole(block, end);
        if (checked && !done && range.offsets()[block] == offset) {
            begin(range.positions()[block], offset);
        }
        if (done || (checked && takeWhole(block, end))) {
            return;
        }
        boolean good = true;
        while (!done && walk.position() < end) {
            good &= batch(end, checked);
        }
        if (good && walk.position() == end && range.whole()[block]) {
            remember(block);
        }
    }

    /**
     * Returns true if the extent is sealed and the block passes its CRC, which also covers the
     * fields that batch CRCs omit.
     */
    private boolean passesAsWhole(int block, int end) throws IOException {
        int[] crcs = range.crcs();
        if (crcs == null || !range.whole()[block]) {
            return false;
        }
        int index = range.firstBlock() + block;
        long found = walk.crc(range.positions()[block], end);
        if (ExtentFile.salted((int) found, range.extent().name, range.positions()[block])
                == crcs[index]) {
            remember(block);
            return true;
        }
        if (length() > 0) {
            done = true;
        } else if (batchesPass(block, end)) {
            int position = range.positions()[block];
            throw corrupt(range.offsets()[block], position, nextKnown(position));
        }
        return false;
    }

    /**
     * Returns true if all batches of the block pass their CRCs, which means that any damage is in
     * fields that those CRCs omit.
     */
    private boolean batchesPass(int block, int end) throws IOException {
        boolean pass = true;
        while (pass && walk.position() < end) {
            pass = walk.peekPastGap(end) && walk.verify();
            if (pass) {
                walk.advance();
            }
        }
        walk.jump(range.positions()[block], range.offsets()[block]);
        return pass;
    }

    private Place nextKnown(int position) {
        return log.nextKnown(range.extent(), position);
    }

    /**
     * Adds a verified block without reading its batches, if the slice has started and has room for
     * it. Ends the slice if it has no room. Returns false if the block must be scanned batch by
     * batch.
     */
    private boolean takeWhole(int block, int end) {
        boolean room = end - from <= maxBytes;
        if (length() > 0 && !room) {
            done = true;
        } else if (from >= 0 && room && range.offsets()[block + 1] <= limit) {
            to = end;
            next = range.offsets()[block + 1];
        } else {
            return false;
        }
        return true;
    }

    /** Processes one batch. Returns false if it is damaged. */
    private boolean batch(int end, boolean checked) throws IOException {
        boolean sane = range.crcs() == null ? walk.peek(end) : walk.peekPastGap(end);
        if (sane && walk.lastOffset() >= offset && stopsBefore()) {
            done = true;
            return true;
        }
        if (!sane || !(checked || verify())) {
            passDamage(end);
            return false;
        }
        if (walk.lastOffset() >= offset) {
            take();
        }
        walk.advance();
        return true;
    }

    private boolean verify() throws IOException {
        return walk.verify() && range.epochs().allow(walk.position(), walk.leaderEpoch());
    }

    private boolean stopsBefore() {
        return walk.offset() >= limit
                || (length() > 0 && walk.position() + walk.size() - from > maxBytes);
    }

    /**
     * Handles damaged bytes. Ends the slice if it already has batches, throws if the requested
     * offset is in the damaged range, and otherwise skips the range.
     */
    private void passDamage(int end) throws IOException {
        done = length() > 0;
        if (done) {
            return;
        }
        long bad = walk.offset();
        int position = walk.position();
        // A valid batch beyond this place was removed by a truncation.
        Place known = nextKnown(end - 1);
        var file = range.file().file();
        long below = known.offset();
        boolean found =
                BatchSearch.find(walk, file, ExtentFile.DATA, position + 1, end, bad, below);
        Place behind = found ? new Place(walk.offset(), walk.position()) : known;
        if (!found || offset < behind.offset()) {
            throw corrupt(bad, position, behind);
        }
    }

    private void take() {
        begin(walk.position(), walk.offset());
        to = walk.position() + walk.size();
        next = walk.lastOffset() + 1;
    }

    private void begin(int position, long first) {
        if (from < 0) {
            from = position;
            to = position;
            base = first;
        }
    }

    private void remember(int block) {
        log.lock.lock();
        try {
            range.verifiedBlocks().set(range.firstBlock() + block);
        } finally {
            log.lock.unlock();
        }
    }

    private DamagedRangeException corrupt(long bad, int position, Place behind) {
        String path = range.file().file().path();
        long filePosition = (long) ExtentFile.DATA + position;
        return DamagedRangeException.batches(
                log, path, filePosition, new Place(bad, position), behind);
    }
}
